//meridian:norace

package enrolment

import (
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	"meridian/replication/identity"
)

func sampleToken() Token {
	secret, _ := NewSecret()
	return Token{Region: "north", Address: "[2001:db8::1]:7010", Authority: strings.Repeat("ab", 32), Secret: secret}
}

func TestTokenSurvivesPastingButNotTruncation(t *testing.T) {
	token := sampleToken()
	text := token.String()
	if got, err := ParseToken("  " + text + "\r\n"); err != nil || got != token {
		t.Fatalf("got %+v, %v", got, err)
	}
	for n := range len(text) {
		if _, err := ParseToken(text[:n]); err == nil {
			t.Errorf("the first %d of %d bytes were accepted", n, len(text))
		}
	}
}

func FuzzParseToken(f *testing.F) {
	f.Add(sampleToken().String())
	f.Add(tokenPrefix + "...")
	f.Fuzz(func(t *testing.T, text string) {
		token, err := ParseToken(text)
		if err != nil {
			return
		}
		if again, err := ParseToken(token.String()); err != nil || again != token {
			t.Errorf("%+v came back as %+v, %v", token, again, err)
		}
	})
}

func TestOnlyThePinnedCentreIsTrusted(t *testing.T) {
	newCA := func() *identity.CA {
		ca, err := identity.NewCA("test", time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return ca
	}
	chain := func(issuer, shown *identity.CA, id identity.ID) []*x509.Certificate {
		bundle, err := issuer.Issue(id, time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(bundle.CertPEM)
		certs, err := x509.ParseCertificates(append(block.Bytes, shown.DER()...))
		if err != nil {
			t.Fatal(err)
		}
		return certs
	}
	ours, theirs := newCA(), newCA()
	for name, c := range map[string]struct {
		chain   []*x509.Certificate
		trusted bool
	}{
		"the centre":                  {chain(ours, ours, identity.Centre()), true},
		"another installation":        {chain(theirs, theirs, identity.Centre()), false},
		"a stranger showing our CA":   {chain(theirs, ours, identity.Centre()), false},
		"a node of this installation": {chain(ours, ours, identity.Node("north", "north-1")), false},
		"no CA":                       {chain(ours, ours, identity.Centre())[:1], false},
	} {
		if err := verifyPinned(c.chain, identity.Fingerprint(ours.DER())); (err == nil) != c.trusted {
			t.Errorf("%s: %v", name, err)
		}
	}
}
