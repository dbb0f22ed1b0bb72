package expiry

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/replication/identity"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestNotice(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		life, left int // days
		due        bool
	}{
		{0, 31, false}, {0, 29, true}, {365, 31, false}, {365, 29, true}, {365, -1, true},
		{90, 29, false}, {90, 15, false}, {90, 13, true},
	} {
		term := Term{Until: now.Add(time.Duration(c.left) * day), Life: time.Duration(c.life) * day}
		if term.Due(now) != c.due {
			t.Errorf("%d of %d days are left: due is %t", c.left, c.life, !c.due)
		}
	}
}

func TestProblemNamesTheEarliest(t *testing.T) {
	now := time.Date(2030, time.March, 2, 12, 0, 0, 0, time.UTC)
	var terms []Term
	for _, n := range []int{7, 6, 5, 4, 3, 2, 1, 90} {
		terms = append(terms, Term{What: fmt.Sprint("c", n), Until: time.Date(2030, time.March, n, 0, 0, 0, 0, time.UTC)})
	}
	const want = "c1 expired at 2030-03-01T00:00:00Z; c2 expired at 2030-03-02T00:00:00Z; " +
		"c3 expires at 2030-03-03T00:00:00Z; c4 expires at 2030-03-04T00:00:00Z; " +
		"c5 expires at 2030-03-05T00:00:00Z; and 2 more"
	if got := fmt.Sprint(Problem(now, terms...)); got != want {
		t.Errorf("got %s", got)
	}
}

func TestOnlyTheSigningCACounts(t *testing.T) {
	now := time.Now()
	own, other := must(identity.NewCA("own", now, 400*day)), must(identity.NewCA("other", now, day))
	node := must(own.Issue(identity.Node("north", "north-1"), now, 365*day))
	id := ReadIdentity(node.CertPEM, slices.Concat(other.Certificate(), []byte("a comment\n"), node.CAPEM))
	if err := id.CAProblem(now.Add(369 * day)); err != nil {
		t.Errorf("31 days before its end: %v", err)
	}
	if err := id.CAProblem(now.Add(371 * day)); !strings.Contains(fmt.Sprint(err), `the CA "CN=own`) {
		t.Errorf("29 days before its end: %v", err)
	}
}

// The runbook's commands revive a CA that has expired, and what was signed before still verifies.
//
//meridian:deep
func TestTheRunbookExtendsAnExpiredCA(t *testing.T) {
	now, dir, who := time.Now(), t.TempDir(), identity.Node("north", "north-1")
	then, caDir, trusted := now.Add(-400*day), filepath.Join(dir, "keys", "ca"), filepath.Join(dir, "keys", "ca.crt")
	ca := must(identity.NewCA("Meridian CA", then, 399*day))
	old := must(ca.Issue(who, then, 365*day))
	if err := ca.Save(caDir); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(trusted, old.CAPEM, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := ReadIdentity(old.CertPEM, old.CAPEM).CAProblem(now); !strings.Contains(fmt.Sprint(err), "expired at") {
		t.Fatalf("before: %v", err)
	}

	_, block, _ := strings.Cut(string(must(os.ReadFile("../../../ops/runbooks/centre_certificate_expiring.md"))), "```sh")
	block, _, _ = strings.Cut(block, "```")
	cure := exec.Command("sh", "-ec", block)
	cure.Dir = dir
	if out, err := cure.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	renewed := must(must(identity.LoadCA(caDir)).Issue(who, time.Now(), 365*day))
	cas := must(os.ReadFile(trusted))
	if err := ReadIdentity(renewed.CertPEM, cas).CAProblem(now); err != nil {
		t.Errorf("after: %v", err)
	}
	verifier, message := must(identity.NewVerifier(cas)), []byte("a checkpoint")
	for at, bundle := range map[time.Time]*identity.Bundle{then: old, time.Now(): renewed} {
		signer := must(bundle.Signer())
		if err := verifier.Verify(signer.Certificate(), message, must(signer.Sign(message)), who, at); err != nil {
			t.Errorf("signed at %s: %v", at, err)
		}
	}
}
