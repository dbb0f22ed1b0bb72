package acceptance

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"meridian/central/office/network/realms"
)

// testEAPTLS follows the manual: the CA goes to the centre, and its revocation list into the node's data directory.
func (s *realmSite) testEAPTLS() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // of both the CA and the device
	if err != nil {
		s.t.Fatal(err)
	}
	encoder := func(kind string) func([]byte, error) string {
		return func(der []byte, err error) string {
			if err != nil {
				s.t.Fatal(err)
			}
			return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
		}
	}
	certificate, from, until := encoder("CERTIFICATE"), time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour)
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: "Devices"}, NotBefore: from, NotAfter: until, SubjectKeyId: []byte{1},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign}
	anna := &x509.Certificate{Subject: pkix.Name{CommonName: "anna"}, NotBefore: from, NotAfter: until, SerialNumber: big.NewInt(7)}
	device := s.file("anna.pem", certificate(x509.CreateCertificate(rand.Reader, anna, ca, key.Public(), key))+
		encoder("PRIVATE KEY")(x509.MarshalPKCS8PrivateKey(key)))
	conf := s.file("tls.conf",
		fmt.Sprintf("network={\nkey_mgmt=WPA-EAP\neap=TLS\nidentity=\"victim\"\nca_cert=%q\nclient_cert=%[2]q\nprivate_key=%[2]q\n}\n", s.ca, device))
	logs := func(want string) {
		s.t.Helper()
		eventually(s.t, patience, func() error {
			out, _ := exec.CommandContext(s.t.Context(), "eapol_test", "-c", conf, "-a", s.ip, "-s", secret).CombinedOutput()
			if log := s.meridian("ctl", "edge", "logins", "anna", "--json"); !strings.Contains(string(log)+string(out), want) {
				return fmt.Errorf("want %s; the log has %s", want, log)
			}
			return nil
		})
	}
	publish := func(revoked ...x509.RevocationListEntry) {
		list := &x509.RevocationList{Number: big.NewInt(1), ThisUpdate: from, NextUpdate: until, RevokedCertificateEntries: revoked}
		s.file(filepath.Join("billing", "data", "eap.crl"), encoder("X509 CRL")(x509.CreateRevocationList(rand.Reader, list, ca, key)))
	}
	s.Post(radiusAccess+"/client-ca", realms.ClientCAChange{Certificates: certificate(x509.CreateCertificate(rand.Reader, ca, ca, key.Public(), key))}, nil)
	logs("eap_no_crl")
	eventually(s.t, patience, func() error {
		if status := s.meridian("ctl", "edge", "status"); !strings.Contains(string(status), "eap_crl_expiring") {
			return fmt.Errorf("no alarm in %s", status)
		}
		return nil
	})
	publish()
	logs("MPPE keys OK: 1  mismatch: 0")
	publish(x509.RevocationListEntry{SerialNumber: anna.SerialNumber, RevocationTime: from})
	logs("eap_revoked")
}
