package integration_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/replication/identity"
)

func parse(certificate []byte) *x509.Certificate {
	block, _ := pem.Decode(certificate)
	return must(x509.ParseCertificate(block.Bytes))
}

func TestRevokedCertificates(t *testing.T) {
	for _, name := range []string{"north-1", identity.AllNodes} {
		t.Run(name, func(t *testing.T) {
			c, ctx, at := newCentre(t), t.Context(), addresses("192.0.2.1")
			revoked := identity.Revocations{}
			c.Revocations = func(context.Context, store.Tx, string) (identity.Revocations, error) { return revoked, nil }
			c.members = []string{"north-1", "north-2"}
			in := request(must(c.invite("north", "")), "192.0.2.1")
			first := parse(must(c.Join(ctx, "", in)).Certificate)
			other := parse(must(c.join("192.0.2.2", "")).Certificate)
			c.now = c.now.Add(time.Minute)
			second := parse(must(c.RenewCertificate(ctx, first, at)).Certificate)

			revoked[name] = &identity.Revocation{Until: c.now}
			c.now = c.now.Add(time.Second)
			_, err := c.Join(ctx, "", in)
			c.refused(err, fault.Forbidden, "revoked")
			if err := c.CheckCertificate(ctx, other); (err != nil) != (name == identity.AllNodes) {
				t.Errorf("another node: %v", err)
			}

			key := must(identity.PublicKey(must(identity.NewKey())))
			fresh := parse(must(c.CA.CertifyAt(identity.Node("north", "north-1"), key, c.now, c.now.Add(time.Hour))))
			renewed := parse(must(c.RenewCertificate(ctx, fresh, at)).Certificate)
			if err := c.CheckCertificate(ctx, renewed); err != nil || string(renewed.RawSubjectPublicKeyInfo) != string(key) {
				t.Errorf("the new certificate was renewed for another key, or is refused: %v", err)
			}
			older := *second // as an earlier version issued it
			older.Subject.OrganizationalUnit = nil
			for _, old := range []*x509.Certificate{first, second, &older} {
				c.refused(c.CheckCertificate(ctx, old), fault.Forbidden, "revoked")
				_, err := c.RenewCertificate(ctx, old, at)
				c.refused(err, fault.Forbidden, "revoked")
			}
		})
	}
}
