package enrolment

import (
	"context"
	"crypto/x509"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/replication/identity"
)

// IssuedAt returns when the centre issued the node's newest certificate.
func (n Node) IssuedAt() time.Time {
	if n.RenewedAt != nil {
		return *n.RenewedAt
	}
	return n.EnrolledAt
}

func (s *Service) revocations(ctx context.Context, tx store.Tx, region string) (identity.Revocations, error) {
	if s.Revocations == nil {
		return nil, nil
	}
	return s.Revocations(ctx, tx, region)
}

// refuseRevoked returns a fault if the node's certificate that was issued at that time is revoked.
func (s *Service) refuseRevoked(ctx context.Context, tx store.Tx, who identity.ID, issued time.Time) error {
	revoked, err := s.revocations(ctx, tx, who.Region)
	if err != nil || revoked.Of(who.Node, issued) == nil {
		return err
	}
	return fault.New(fault.Forbidden, "node", who.Node, "the node's certificate is revoked",
		"replace the node, or give it a new certificate with meridian certify")
}

// CheckCertificate returns a fault if a node's verified certificate is revoked.
func (s *Service) CheckCertificate(ctx context.Context, c *x509.Certificate) error {
	who, err := identity.FromCertificate(c)
	if err != nil {
		return err
	}
	_, err = store.Read(ctx, s.Runner, "enrolment.check", func(ctx context.Context, tx store.Tx) (struct{}, error) {
		return struct{}{}, s.refuseRevoked(ctx, tx, who, identity.IssuedAt(c))
	})
	return err
}

// RenewCertificate is Renew for a node that has presented a verified certificate. It certifies that
// certificate's key, which is a new one after `meridian certify`.
func (s *Service) RenewCertificate(ctx context.Context, c *x509.Certificate, at Addresses) (Renewed, error) {
	who, err := identity.FromCertificate(c)
	if err != nil {
		return Renewed{}, err
	}
	return s.renew(ctx, who, c, at)
}
