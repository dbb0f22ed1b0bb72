package identity

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"
)

// ErrRevoked means that a certificate was issued before its name was revoked.
var ErrRevoked = errors.New("the certificate is revoked")

const (
	// RevocationKind is the kind of the region settings that hold a Revocation. Their key is a node's name or AllNodes.
	RevocationKind = "certificate-revocation"
	// AllNodes in place of a node's name stands for every certificate of a region.
	AllNodes = "all"

	issuedPrefix = "issued "
)

// Revocation revokes every certificate of a name that was issued up to a time. A node renews daily, so
// it has many valid certificates, and the centre does not know those of a manually configured node.
type Revocation struct {
	Until time.Time `json:"until"`
}

// Revocations are those of one region, by node name or AllNodes.
type Revocations map[string]*Revocation

// Of returns the revocation that covers a certificate of a node, or nil. The node is empty for the
// certificate of a region as a whole.
func (r Revocations) Of(node string, issued time.Time) *Revocation {
	for _, name := range [...]string{node, AllNodes} {
		if found := r[name]; found != nil && !issued.After(found.Until) {
			return found
		}
	}
	return nil
}

// Check returns an error that wraps ErrRevoked if a certificate of the region is revoked.
func (r Revocations) Check(c *x509.Certificate) error {
	id, err := FromCertificate(c)
	if err == nil && r.Of(id.Node, IssuedAt(c)) != nil {
		return fmt.Errorf("%w: %s", ErrRevoked, id)
	}
	return err
}

// IssuedAt returns when a certificate was issued. For one that does not say, because an older version or
// another tool made it, that is the start of its validity.
func IssuedAt(c *x509.Certificate) time.Time {
	for _, unit := range c.Subject.OrganizationalUnit {
		text, ok := strings.CutPrefix(unit, issuedPrefix)
		if at, err := time.Parse(time.RFC3339Nano, text); ok && err == nil {
			return at
		}
	}
	return c.NotBefore
}

// issuedUnit is the part of a subject that IssuedAt reads. It has the database's precision.
func issuedUnit(at time.Time) []string {
	return []string{issuedPrefix + at.UTC().Truncate(time.Microsecond).Format(time.RFC3339Nano)}
}

// Issued returns when the certificate that the bundle was loaded with was issued.
func (b *Bundle) Issued() (time.Time, error) {
	pair, err := tls.X509KeyPair(b.CertPEM, b.KeyPEM)
	if err != nil {
		return time.Time{}, fmt.Errorf("identity: certificate and key of %s: %w", b.ID, err)
	}
	return IssuedAt(pair.Leaf), nil
}
