package aaa

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/internal/setting/realm"
	"meridian/radius/vendor"
)

// eapSite is a node with a server certificate, and a directory with its CA in REGION-CA.pem.
type eapSite struct {
	*node
	t   *testing.T
	dir string
	ca  *identity
}

type identity struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

func newEAPSite(t *testing.T) *eapSite {
	s, cfg := &eapSite{t: t, dir: t.TempDir()}, testConfig()
	cfg.CRLFile = filepath.Join(s.dir, "eap.crl")
	s.node = newNodeWith(t, cfg, vendor.Generic, flat("flat", 1000))
	s.feed(s.region.nas("local", "127.0.0.1", vendor.Generic, ""), s.subscriberWith("alice", "alicepw", "flat"))
	s.ca = s.issue("REGION-CA", nil, asCA)
	s.setCertificate(nil)
	return s
}

func (s *eapSite) must(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *eapSite) write(name string, content []byte) {
	path := filepath.Join(s.dir, name)
	s.must(os.WriteFile(path+".new", content, 0o600))
	s.must(os.Rename(path+".new", path))
}

func asCA(c *x509.Certificate) {
	c.IsCA, c.BasicConstraintsValid, c.KeyUsage, c.ExtKeyUsage = true, true, x509.KeyUsageCertSign|x509.KeyUsageCRLSign, nil
}

func expired(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }

func named(name string) func(*x509.Certificate) {
	return func(c *x509.Certificate) { c.Subject.CommonName = name }
}

// issue writes a client certificate for a name to NAME.pem, and its key to NAME.key. Without an issuer it is self-signed.
func (s *eapSite) issue(name string, issuer *identity, edits ...func(*x509.Certificate)) *identity {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.must(err)
	cert := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	for _, edit := range edits {
		if edit != nil {
			edit(cert)
		}
	}
	if issuer == nil {
		issuer = &identity{cert, key}
	}
	der, err := x509.CreateCertificate(rand.Reader, cert, issuer.cert, key.Public(), issuer.key)
	s.must(err)
	cert, err = x509.ParseCertificate(der)
	s.must(err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	s.must(err)
	chain := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if issuer.cert.Issuer.CommonName != issuer.cert.Subject.CommonName && issuer.key != key {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.cert.Raw})...)
	}
	s.write(name+".pem", chain)
	s.write(name+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
	return &identity{cert, key}
}

func (s *eapSite) issueServer(name string, edit func(*x509.Certificate)) *identity {
	return s.issue(name, s.ca, edit, func(c *x509.Certificate) {
		c.DNSNames, c.ExtKeyUsage = []string{name}, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	})
}

func (s *eapSite) setCertificate(edit func(*x509.Certificate)) {
	server := s.issueServer("radius.noc.test", edit)
	key, err := x509.MarshalPKCS8PrivateKey(server.key)
	s.must(err)
	s.putSetting(realm.KindCertificate, realm.Single, show(realm.Certificate{Chain: [][]byte{server.cert.Raw}, Key: s.seal(string(key), realm.KeyAAD)}))
}

func (s *eapSite) trust(ca *identity, skipRevocation bool) {
	s.putSetting(realm.KindClientCA, realm.Single, show(realm.ClientCA{Certificates: [][]byte{ca.cert.Raw}, SkipRevocation: skipRevocation}))
}

// crl returns a list in PEM that was issued a day ago.
func (s *eapSite) crl(ca *identity, lasts time.Duration, revoked ...*identity) []byte {
	list := &x509.RevocationList{Number: ca.cert.SerialNumber, ThisUpdate: time.Now().Add(-24 * time.Hour), NextUpdate: time.Now().Add(lasts)}
	for _, r := range revoked {
		list.RevokedCertificateEntries = append(list.RevokedCertificateEntries,
			x509.RevocationListEntry{SerialNumber: r.cert.SerialNumber, RevocationTime: time.Now()})
	}
	der, err := x509.CreateRevocationList(rand.Reader, list, ca.cert, ca.key)
	s.must(err)
	return pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der})
}
