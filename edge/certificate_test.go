package edge

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/replication/identity"
)

func TestTheCAAndTheCertificateOfSelfCareRaiseAlarms(t *testing.T) {
	const day = 24 * time.Hour
	cfg, began := testConfig(t), time.Now().Add(-336*day)
	ca, err := identity.NewCA("old", began, 365*day)
	if err == nil {
		cfg.Identity, err = ca.Issue(identity.Node(cfg.Region, cfg.Node), began, 365*day)
	}
	if err != nil {
		t.Fatal(err)
	}
	both := filepath.Join(t.TempDir(), "self-care.pem")
	if err := os.WriteFile(both, append(cfg.Identity.CertPEM, cfg.Identity.KeyPEM...), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg.SelfCare.HTTPCertFile, cfg.SelfCare.HTTPKeyFile = both, both
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	for name, want := range map[string]string{"certificate_expiring": `the CA "CN=old`, "api_certificate_expiring": both} {
		if got := fmt.Sprint(look(n, name)); !strings.Contains(got, want) {
			t.Errorf("%s, 29 days ahead: got %q, want %q", name, got, want)
		}
	}
}

func TestANodeStartsWithANewCertificateAfterItsOldOneExpired(t *testing.T) {
	r := bareRegion(t, 1)
	short, err := r.ca.Issue(identity.Node("north", "north-1"), time.Now(), time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	r.cfgs[0].Identity = short
	r.begin()
	r.until("it signs after the expiry", func() bool {
		n := r.leader()
		own, _ := n.heads.book.Newest("north-1")
		return time.UnixMicro(own.At).After(n.certificateEnds().Add(time.Second))
	})
	r.stop(0)
	r.cfgs[0].Identity = r.issue("north-1")
	r.start(0)
	if a, bad := raised(r.leader(), "heads_differ"); bad {
		t.Errorf("it raises %+v", a)
	}
}
