package realms

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"regexp"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
)

const (
	generatedYears = 10
	rsaBits        = 2048 // every supplicant supports it
	maxPins        = 2    // while one certificate replaces the other
)

var dnsName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

// CertificateUpload is a server certificate with its key.
type CertificateUpload struct {
	InRegion
	Chain string `doc:"PEM: the server's certificate, then any intermediate ones." json:"chain" maxLength:"16384" minLength:"1"`
	Key   string `doc:"PEM, not encrypted. No route returns it." json:"key" maxLength:"16384" minLength:"1"`
}

// CertificateOrder asks for a new CA and a server certificate.
type CertificateOrder struct {
	InRegion
	ServerName string `doc:"The name that devices will expect, such as radius.example.net." json:"server_name" maxLength:"60" minLength:"1"`
}

// TLSOptionsChange replaces a region's options.
type TLSOptionsChange struct {
	InRegion
	realm.TLSOptions
}

// RadSecClientChange replaces the certificates of a NAS.
type RadSecClientChange struct {
	InRegion
	NAS          string `json:"nas" minLength:"1"`
	Certificates string `doc:"PEM: one client certificate, or two while one replaces the other. Empty ends the NAS's RadSec access." json:"certificates,omitempty" maxLength:"16384"`
}

func (s *service) upload(ctx context.Context, tx store.Tx, in CertificateUpload) error {
	chain, err := parseCertificates("chain", in.Chain)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair([]byte(in.Chain), []byte(in.Key))
	if err != nil {
		return fault.Bad("key", "", "this is not the private key of the first certificate", "give that key in PEM, without a passphrase")
	}
	if key, ok := pair.PrivateKey.(*rsa.PrivateKey); ok && key.N.BitLen() < rsaBits {
		return fault.Bad("key", "", "the RSA key is too short", "use a key of 2048 bits or more")
	}
	if now := s.env.Now(); now.Before(chain[0].NotBefore) || now.After(chain[0].NotAfter) {
		return fault.Bad("chain", "", "the certificate has expired or is not valid yet", "give one that is valid today")
	}
	return s.putCertificate(ctx, tx, in.InRegion, realm.Certificate{Chain: pair.Certificate}, pair.PrivateKey)
}

// generate discards the CA's key, so that a device which trusts the CA trusts this one certificate only.
func (s *service) generate(ctx context.Context, tx store.Tx, in CertificateOrder) error {
	if !dnsName.MatchString(in.ServerName) {
		return fault.Bad("server_name", in.ServerName, "this is not a DNS name in lower case", "write it as radius.example.net")
	}
	caKey, err := rsa.GenerateKey(rand.Reader, rsaBits)
	if err != nil {
		return fmt.Errorf("generate the CA's key: %w", err)
	}
	key, err := rsa.GenerateKey(rand.Reader, rsaBits)
	if err != nil {
		return fmt.Errorf("generate the server's key: %w", err)
	}
	from, until := s.env.Now().Add(-24*time.Hour), s.env.Now().AddDate(generatedYears, 0, 0)
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: in.ServerName + " CA"}, NotBefore: from, NotAfter: until,
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign}
	caDER, err := x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey)
	if err == nil {
		ca, err = x509.ParseCertificate(caDER) // with its key identifier
	}
	if err != nil {
		return fmt.Errorf("create the CA: %w", err)
	}
	leaf, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject: pkix.Name{CommonName: in.ServerName}, DNSNames: []string{in.ServerName}, NotBefore: from, NotAfter: until, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}, ca, key.Public(), caKey)
	if err != nil {
		return fmt.Errorf("create the server certificate: %w", err)
	}
	return s.putCertificate(ctx, tx, in.InRegion, realm.Certificate{Chain: [][]byte{leaf, caDER}, CA: caDER}, key)
}

func (s *service) putCertificate(ctx context.Context, tx store.Tx, in InRegion, c realm.Certificate, key any) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err == nil {
		c.Key, err = s.env.Core.Accounts.Sealer.Seal(in.Region, der, []byte(realm.KeyAAD))
	}
	if err != nil {
		return fmt.Errorf("seal the server's key: %w", err)
	}
	return regionsettings.Put(ctx, s.env, tx, in.ref(realm.KindCertificate, realm.Single), c)
}

func (s *service) setOptions(ctx context.Context, tx store.Tx, in TLSOptionsChange) error {
	now, err := s.read(ctx, tx, in.Region)
	if err != nil {
		return err
	}
	if in.RadSecPort != 0 && now.Certificate == nil {
		return fault.Bad("radsec_port", fmt.Sprint(in.RadSecPort), "RadSec needs a server certificate", "create or upload one first")
	}
	return regionsettings.Put(ctx, s.env, tx, in.ref(realm.KindOptions, realm.Single), in.TLSOptions)
}

func (s *service) setClient(ctx context.Context, tx store.Tx, in RadSecClientChange) error {
	if in.Certificates == "" {
		return regionsettings.Delete(ctx, s.env, tx, in.ref(realm.KindClient, in.NAS))
	}
	nas, err := s.env.Core.Accounts.Stores(tx).RegisteredNAS(ctx, in.NAS)
	if err != nil {
		return err
	}
	if len(nas) == 0 || nas[0].Region != in.Region {
		return fault.Bad("nas", in.NAS, "the region has no such NAS", "register the NAS first")
	}
	certs, err := parseCertificates("certificates", in.Certificates)
	if err != nil {
		return err
	}
	if len(certs) > maxPins {
		return fault.Bad("certificates", "", "a NAS has at most two certificates", "give the NAS's own certificate, without its CA")
	}
	now, err := s.read(ctx, tx, in.Region)
	if err != nil {
		return err
	}
	var client realm.Client
	for _, cert := range certs {
		pin := pinOf(cert)
		for _, other := range now.Clients {
			if other.NAS != in.NAS && slices.ContainsFunc(other.Certificates, func(p realm.CertificatePin) bool { return p.Fingerprint == pin.Fingerprint }) {
				return fault.Bad("certificates", pin.Subject, "NAS "+other.NAS+" has this certificate", "give each NAS its own")
			}
		}
		client.Certificates = append(client.Certificates, pin)
	}
	return regionsettings.Put(ctx, s.env, tx, in.ref(realm.KindClient, in.NAS), client)
}

// parseCertificates returns at least one certificate. Other PEM blocks are skipped.
func parseCertificates(field, text string) (certs []*x509.Certificate, err error) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fault.Bad(field, "", "a certificate cannot be read: "+err.Error(), "export it again in PEM")
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, fault.Bad(field, "", "there is no certificate in this text", "paste PEM, which begins with -----BEGIN CERTIFICATE-----")
	}
	return certs, nil
}
