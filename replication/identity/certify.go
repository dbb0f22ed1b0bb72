package identity

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"
)

// NewKey generates a private key in PEM. A process keeps its key for life; only
// the certificate is renewed.
func NewKey() ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("identity: generate a key: %w", err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("identity: encode a key: %w", err)
	}
	return encodePEM("PRIVATE KEY", der), nil
}

// PublicKey returns the public half of a PEM private key as PKIX DER.
func PublicKey(keyPEM []byte) ([]byte, error) {
	block, _ := pem.Decode(keyPEM)
	if block == nil {
		return nil, errors.New("identity: the private key is not PEM")
	}
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("identity: private key: %w", err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("identity: a %T cannot sign", key)
	}
	return x509.MarshalPKIXPublicKey(signer.Public())
}

// ParsePublicKey reads a PKIX DER key and requires ECDSA P-256.
func ParsePublicKey(der []byte) (*ecdsa.PublicKey, error) {
	parsed, err := x509.ParsePKIXPublicKey(der)
	if key, ok := parsed.(*ecdsa.PublicKey); err == nil && ok && key.Curve == elliptic.P256() {
		return key, nil
	}
	return nil, errors.New("identity: the public key is not ECDSA P-256 in PKIX DER")
}

// Certify issues a PEM certificate for a key that stays with its owner. hosts are
// the names and addresses that HTTPS clients check.
//
// The certificate is valid from the authority's own start, because a node that
// catches up signs checkpoints of earlier times with it.
func (ca *CA) Certify(id ID, publicDER []byte, until time.Time, hosts ...string) ([]byte, error) {
	return ca.CertifyAt(id, publicDER, time.Now(), until, hosts...)
}

// CertifyAt is Certify with the time of issue, which a Revocation is compared with.
func (ca *CA) CertifyAt(id ID, publicDER []byte, issued, until time.Time, hosts ...string) ([]byte, error) {
	uri, err := id.uri()
	if err != nil {
		return nil, err
	}
	key, err := ParsePublicKey(publicDER)
	if err != nil {
		return nil, err
	}
	tmpl, err := template(id.String(), until, 0)
	if err != nil {
		return nil, err
	}
	tmpl.NotBefore = ca.cert.NotBefore
	if until.After(ca.cert.NotAfter) {
		tmpl.NotAfter = ca.cert.NotAfter
	}
	tmpl.URIs, tmpl.Subject.OrganizationalUnit = []*url.URL{uri}, issuedUnit(issued)
	tmpl.KeyUsage = x509.KeyUsageDigitalSignature
	tmpl.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			tmpl.IPAddresses = append(tmpl.IPAddresses, ip)
		} else {
			tmpl.DNSNames = append(tmpl.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, ca.cert, key, ca.key)
	if err != nil {
		return nil, fmt.Errorf("identity: sign the certificate of %s: %w", id, err)
	}
	return encodePEM("CERTIFICATE", der), nil
}

// DER returns the authority's own certificate in DER.
func (ca *CA) DER() []byte { return ca.cert.Raw }

// Fingerprint returns the SHA-256 of a DER certificate in hexadecimal.
func Fingerprint(der []byte) string {
	sum := sha256.Sum256(der)
	return hex.EncodeToString(sum[:])
}
