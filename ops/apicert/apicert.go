// Package apicert serves an HTTP API by a certificate whose files may change while
// it is served, and tells when it ends.
//
// It owns the look at the two files. It raises no alarm and exports no metric: a
// composition root asks it.
package apicert

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"meridian/internal/process/expiry"
)

// Warning is the least notice of a certificate's end. One that lasts over 100 days gets a month.
const Warning = 14 * 24 * time.Hour

// lookEach bounds how often the files are looked at, whoever connects.
const lookEach = time.Second

// Certificate is the certificate by which an API is served. New files are taken
// without a restart; ones that cannot be used change nothing and are told by
// Problem. Its methods may be called from several goroutines; those of a nil one
// tell of an API in clear text.
type Certificate struct {
	certFile, keyFile string

	mu     sync.Mutex
	looked time.Time // when the files were last looked at
	stamp  [2]time.Time
	pair   *tls.Certificate
	term   expiry.Term
	fault  error // why the newest files are not used
}

// Open loads a certificate and its key, both PEM; nil without a name.
func Open(certFile, keyFile string) (*Certificate, error) {
	if certFile == "" {
		return nil, nil
	}
	c := &Certificate{certFile: certFile, keyFile: keyFile}
	c.look(time.Now())
	if c.fault != nil {
		return nil, c.fault
	}
	return c, nil
}

// look loads the files when they changed. The lock is held, or nobody else has c.
func (c *Certificate) look(now time.Time) {
	if now.Sub(c.looked) < lookEach {
		return
	}
	c.looked = now
	var stamp [2]time.Time
	for i, path := range []string{c.certFile, c.keyFile} {
		info, err := os.Stat(path)
		if err != nil {
			c.fault = fmt.Errorf("the API's certificate: %w: put it back", err)
			return
		}
		stamp[i] = info.ModTime()
	}
	if stamp == c.stamp { // also when the files that are in use were put back
		c.fault = nil
		return
	}
	pair, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err == nil && pair.Leaf == nil {
		pair.Leaf, err = x509.ParseCertificate(pair.Certificate[0])
	}
	if err != nil { // perhaps only one of the two is written yet: the next look tries again
		c.fault = fmt.Errorf("the API's certificate: http_cert_file %s, http_key_file %s: %w: give a certificate and the key that belongs to it, both PEM", c.certFile, c.keyFile, err)
		return
	}
	c.stamp, c.pair, c.term, c.fault = stamp, &pair, expiry.Of("the certificate", pair.Leaf), nil
}

// TLS is the configuration of a server with the certificate: TLS 1.2 and above; nil
// without one.
func (c *Certificate) TLS() *tls.Config {
	if c == nil {
		return nil
	}
	return &tls.Config{GetCertificate: c.get, MinVersion: tls.VersionTLS12}
}

func (c *Certificate) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.look(time.Now())
	return c.pair, nil
}

func (c *Certificate) state() (term expiry.Term, fault error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.look(time.Now())
	return c.term, c.fault
}

// Ends is when the certificate that is served ends, in Unix seconds; 0 without one.
func (c *Certificate) Ends() int64 {
	if c == nil {
		return 0
	}
	term, _ := c.state()
	return term.Until.Unix()
}

// Problem says that the certificate ends soon, or why newer files are not
// used, with the remedy; nil when all is well.
func (c *Certificate) Problem() error {
	if c == nil {
		return nil
	}
	term, fault := c.state()
	if term.Due(time.Now()) {
		fault = errors.Join(fault, fmt.Errorf("the API's certificate ends at %s: put a new one and its key into %s and %s, no restart is needed",
			term.Until.UTC().Format(time.RFC3339), c.certFile, c.keyFile))
	}
	return fault
}
