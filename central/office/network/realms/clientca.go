package realms

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
)

// ClientCA describes the CAs whose certificates may log in by EAP-TLS.
type ClientCA struct {
	Certificates   []realm.CertificatePin `json:"certificates" nullable:"false"`
	PEM            string                 `json:"pem"`
	SkipRevocation bool                   `json:"skip_revocation,omitempty"`
}

// ClientCAChange replaces a region's CAs for EAP-TLS.
type ClientCAChange struct {
	InRegion
	Certificates   string `doc:"PEM: one or more CA certificates. Empty turns EAP-TLS off." json:"certificates,omitempty" maxLength:"16384"`
	SkipRevocation bool   `doc:"Admit certificates without a revocation list. By default, each node needs a current one in its eap_crl_file." json:"skip_revocation,omitempty"`
}

func (s *service) setClientCA(ctx context.Context, tx store.Tx, in ClientCAChange) error {
	ref := in.ref(realm.KindClientCA, realm.Single)
	if strings.TrimSpace(in.Certificates) == "" {
		return regionsettings.Delete(ctx, s.env, tx, ref)
	}
	certs, err := parseCertificates("certificates", in.Certificates)
	if err != nil {
		return err
	}
	stored := realm.ClientCA{SkipRevocation: in.SkipRevocation}
	for _, cert := range certs {
		switch {
		case !cert.IsCA:
			return fault.Bad("certificates", cert.Subject.String(), "this is not a CA's certificate", "give the CA that issues the devices' certificates")
		case s.env.Now().After(cert.NotAfter):
			return fault.Bad("certificates", cert.Subject.String(), "the certificate has expired", "remove it, or give its successor")
		}
		stored.Certificates = append(stored.Certificates, cert.Raw)
	}
	now, err := s.read(ctx, tx, in.Region)
	if err != nil {
		return err
	}
	if now.Certificate == nil {
		return fault.Bad("certificates", "", "EAP-TLS needs a server certificate", "create or upload one first")
	}
	return regionsettings.Put(ctx, s.env, tx, ref, stored)
}

// readClientCA returns nil if the region has none.
func readClientCA(ctx context.Context, tx store.Tx, in InRegion) (*ClientCA, error) {
	stored, err := regionsettings.Get[realm.ClientCA](ctx, tx, in.ref(realm.KindClientCA, realm.Single))
	if err != nil || stored == nil {
		return nil, err
	}
	out := &ClientCA{Certificates: []realm.CertificatePin{}, SkipRevocation: stored.SkipRevocation}
	for _, der := range stored.Certificates {
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, fmt.Errorf("read the stored CA for EAP-TLS: %w", err)
		}
		out.Certificates = append(out.Certificates, pinOf(cert))
		out.PEM += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return out, nil
}
