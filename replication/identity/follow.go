package identity

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"os"
	"sync"
	"time"
)

// rereadEach bounds how often a followed certificate file is read.
const rereadEach = time.Second

// followed is a certificate whose file may be replaced while it is in use.
type followed struct {
	file   string
	keyPEM []byte
	id     ID
	loaded *tls.Certificate

	mu      sync.Mutex
	readAt  time.Time
	certPEM []byte
	pair    *tls.Certificate
}

// Follow makes TLS and Signer use a renewed certificate as soon as it
// appears in certFile, without a restart. A file with another key, name or
// authority is ignored. Call Follow before those methods.
func (b *Bundle) Follow(certFile string) error {
	pair, err := tls.X509KeyPair(b.CertPEM, b.KeyPEM)
	if err != nil {
		return fmt.Errorf("identity: certificate and key of %s: %w", b.ID, err)
	}
	b.followed = &followed{file: certFile, keyPEM: b.KeyPEM, id: b.ID, certPEM: b.CertPEM, pair: &pair, loaded: &pair}
	return nil
}

// RenewedUntil returns the expiry of the certificate in use, and false if that is
// still the one that was loaded.
func (b *Bundle) RenewedUntil() (time.Time, bool) {
	if b == nil || b.followed == nil {
		return time.Time{}, false
	}
	current := b.followed.current()
	return current.Leaf.NotAfter, current != b.followed.loaded
}

// current returns the newest usable certificate.
func (f *followed) current() *tls.Certificate {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.readAt) >= rereadEach {
		f.readAt = time.Now()
		f.reread()
	}
	return f.pair
}

func (f *followed) reread() {
	certPEM, err := os.ReadFile(f.file)
	if err != nil || bytes.Equal(certPEM, f.certPEM) {
		return
	}
	pair, err := tls.X509KeyPair(certPEM, f.keyPEM)
	if err != nil || !bytes.Equal(pair.Leaf.AuthorityKeyId, f.pair.Leaf.AuthorityKeyId) {
		return
	}
	if id, err := FromCertificate(pair.Leaf); err == nil && id == f.id {
		f.certPEM, f.pair = certPEM, &pair
	}
}

// present makes config present the current certificate in both roles. A nil
// receiver leaves config as it is.
func (f *followed) present(config *tls.Config) *tls.Config {
	if f != nil {
		config.Certificates = nil // a server would prefer these
		config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.current(), nil }
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return f.current(), nil }
	}
	return config
}
