package central

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central/core"
	"meridian/central/office"
	"meridian/central/office/kit/feature"
	"meridian/ops/apicert"
	"meridian/replication/identity"
)

// The API is served by the certificate that lies in the files: one that ends soon is an
// alarm, and new files are served to the next connection without a restart.
func TestAPICertificateIsTakenAnew(t *testing.T) {
	ca, err := identity.NewCA("test", time.Now(), 365*24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	s := &Server{log: slog.New(slog.DiscardHandler), services: &core.Services{}, failed: make(chan error, 1), office: &office.Office{Env: &feature.Env{}}}
	s.cfg = DefaultConfig()
	s.openAPI()
	s.cfg.HTTPListen = "127.0.0.1:0"
	s.cfg.HTTPCertFile, s.cfg.HTTPKeyFile = filepath.Join(dir, "api.crt"), filepath.Join(dir, "api.key")
	place := func(life time.Duration, at time.Time) {
		b, err := ca.Issue(identity.Centre(), time.Now(), life)
		if err != nil {
			t.Fatal(err)
		}
		for path, data := range map[string][]byte{s.cfg.HTTPCertFile: b.CertPEM, s.cfg.HTTPKeyFile: b.KeyPEM} {
			if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
			if err := os.Chtimes(path, at, at); err != nil {
				t.Fatal(err)
			}
		}
	}
	problem := func() error {
		for _, w := range s.watched() {
			if w.Name == "api_certificate_expiring" {
				return w.find(t.Context())
			}
		}
		t.Fatal("there is no such alarm")
		return nil
	}
	served := func() *x509.Certificate {
		c, err := tls.Dial("tcp", s.HTTPAddr(), &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // which one is looked at
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		return c.ConnectionState().PeerCertificates[0]
	}
	place(time.Hour, time.Now().Add(-time.Hour))
	if err := s.serveHTTP(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := problem(); err == nil || !strings.Contains(err.Error(), "no restart is needed") {
		t.Errorf("an hour before its end: %v", err)
	}
	if left := time.Until(served().NotAfter); left > time.Hour {
		t.Fatalf("one is served that ends in %s", left)
	}
	place(apicert.Warning+time.Hour, time.Now())
	for deadline := time.Now().Add(20 * time.Second); problem() != nil || time.Until(served().NotAfter) < apicert.Warning; <-time.After(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the new one is not taken: %v", problem())
		}
	}
	if ends := s.apiCert.Ends(); ends != served().NotAfter.Unix() {
		t.Errorf("told to end at %d", ends)
	}
}
