package expiry

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"
)

// Of returns a certificate's term. The certificate's subject is appended to what.
func Of(what string, c *x509.Certificate) Term {
	return Term{What: fmt.Sprintf("%s %.100q", what, c.Subject), Until: c.NotAfter, Life: c.NotAfter.Sub(c.NotBefore)}
}

// OfChain returns the terms of a certificate and of the CAs that follow it.
func OfChain(what string, chain []*x509.Certificate) (terms []Term) {
	for i, c := range chain {
		if i == 0 {
			terms = append(terms, Of(what, c))
		} else {
			terms = append(terms, Of(what+"'s CA", c))
		}
	}
	return terms
}

// Identity is the certificate by which a node or the centre proves who it is, with the CAs on which it depends.
// The zero Identity has the usual notice and no CA.
type Identity struct {
	life time.Duration
	cas  []Term
}

// ReadIdentity takes a certificate that may be followed by intermediate ones, and the trusted CAs. A trusted CA counts
// only if it signed that chain. If several did, as after a CA was extended, the one that ends last counts.
func ReadIdentity(certPEM, caPEM []byte) (id Identity) {
	chain := parse(certPEM)
	if len(chain) == 0 {
		return id
	}
	id.life = chain[0].NotAfter.Sub(chain[0].NotBefore)
	for _, c := range chain[1:] {
		id.cas = append(id.cas, Of("the CA", c))
	}
	var roots []Term
	for _, ca := range parse(caPEM) {
		if chain[len(chain)-1].CheckSignatureFrom(ca) == nil {
			roots = append(roots, Of("the CA", ca))
		}
	}
	if len(roots) > 0 {
		id.cas = append(id.cas, slices.MaxFunc(roots, byEnd))
	}
	return id
}

// Due is Term.Due for the certificate. The caller gives its end, because each renewal moves it.
func (id Identity) Due(now, until time.Time) bool { return Term{Until: until, Life: id.life}.Due(now) }

// CAProblem names the CAs that are due, and the remedy.
func (id Identity) CAProblem(now time.Time) error {
	if err := Problem(now, id.cas...); err != nil {
		return fmt.Errorf("%w: a new certificate does not help, extend the CA", err)
	}
	return nil
}

// parse skips what is no certificate, as TLS does.
func parse(text []byte) (certs []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			certs = append(certs, c)
		}
	}
	return certs
}
