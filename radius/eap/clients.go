package eap

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/radius/attr"
)

// Clients says whose certificates EAP-TLS admits.
type Clients struct {
	roots *x509.CertPool
	crl   *CRLFile
}

// NewClients trusts the certificates that these CAs have issued for client authentication. With a nil crl, revocation
// is not checked.
func NewClients(cas []*x509.Certificate, crl *CRLFile) *Clients {
	c := &Clients{roots: x509.NewCertPool(), crl: crl}
	for _, ca := range cas {
		c.roots.AddCert(ca)
	}
	return c
}

// verify judges a certificate, which is followed by the intermediate ones that the peer sent.
func (c *Clients) verify(certs []*x509.Certificate, now time.Time) error {
	options := x509.VerifyOptions{
		Roots: c.roots, Intermediates: x509.NewCertPool(), CurrentTime: now,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	for _, cert := range certs[1:] {
		options.Intermediates.AddCert(cert)
	}
	chains, err := certs[0].Verify(options)
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return fmt.Errorf("%w: %w", ErrExpired, err)
	}
	weak := slices.Contains([]x509.SignatureAlgorithm{x509.MD5WithRSA, x509.SHA1WithRSA, x509.ECDSAWithSHA1}, certs[0].SignatureAlgorithm)
	if _, unknown := errors.AsType[x509.UnknownAuthorityError](err); unknown && !weak {
		return fmt.Errorf("%w: %w", ErrUnknownCA, err)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnfitCertificate, err)
	}
	if c.crl == nil {
		return nil
	}
	return c.crl.check(chains, now)
}

// nameOf returns the user that a certificate names, or "": its common name or, without one, its first e-mail address
// or DNS name.
func nameOf(cert *x509.Certificate) string {
	for _, name := range slices.Concat([]string{cert.Subject.CommonName}, cert.EmailAddresses, cert.DNSNames) {
		if len(name) > attr.MaxValue {
			break
		}
		if name != "" {
			return name
		}
	}
	return ""
}

// certified ends EAP-TLS after the handshake. The certificate decides the user, and the outer identity is ignored.
func (c *conversation) certified(t *tunnel) error {
	state := t.tls.ConnectionState()
	if len(state.PeerCertificates) == 0 {
		return fmt.Errorf("%w: %w", ErrTLS, ErrNoCertificate)
	}
	c.user = nameOf(state.PeerCertificates[0])
	if err := c.policy.clients.verify(state.PeerCertificates, c.req.At); err != nil {
		return fmt.Errorf("%w: %w", ErrTLS, err)
	}
	if c.user == "" {
		return fmt.Errorf("%w: %w: it names nobody", ErrTLS, ErrUnfitCertificate)
	}
	if err := c.check(Credential{User: c.user, Certified: true, Issued: state.PeerCertificates[0].NotBefore}); err != nil {
		return err
	}
	if state.Version >= tls.VersionTLS13 {
		return t.tell([]byte{0}) // the protected success indication of RFC 9190 §2.5
	}
	return t.tell(nil) // the server's Finished is still to be sent
}
