package aaa

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/eap"
)

// portVirtual is the NAS-Port-Type of VPN gateways (RFC 2865 section 5.41).
const portVirtual = 5

// eapOffer is the EAP that a kind of NAS is offered.
type eapOffer struct {
	methods []string    // by the settings; none if EAP is off
	policy  *eap.Policy // nil unless EAP is offered and its certificates open
}

func (s *realmSnapshot) offerFor(req *radius.Request) eapOffer {
	if port, _ := req.Attributes.Uint32(attr.NASPortType); port == portVirtual {
		return s.vpnOffer
	}
	return s.offer
}

// openEAP makes the offers. It is called after openCertificate.
func (r *realms) openEAP(next *realmSnapshot, options realm.TLSOptions) error {
	hasCertificate, stored := r.certificates.Get(realm.Single) != nil, r.clientCAs.Get(realm.Single)
	next.offer.methods = options.Methods(hasCertificate, stored != nil, false)
	next.vpnOffer.methods = options.Methods(hasCertificate, stored != nil, true)
	if hasCertificate && next.certificate == nil {
		return nil // openCertificate has reported it
	}
	var clients *eap.Clients
	if slices.Contains(next.offer.methods, realm.TLS) {
		cas, err := x509.ParseCertificates(slices.Concat(stored.Certificates...))
		if err != nil {
			return fmt.Errorf("read the CA of client certificates: %w", err)
		}
		var crl *eap.CRLFile
		if next.needsCRL = !stored.SkipRevocation; next.needsCRL {
			crl = r.crl
		}
		clients = eap.NewClients(cas, crl)
	}
	version := uint16(tls.VersionTLS13)
	if options.TLS12Only {
		version = tls.VersionTLS12
	}
	types := map[string]eap.Method{realm.PEAP: eap.PEAP, realm.TTLS: eap.TTLS, realm.TLS: eap.TLS, realm.MSCHAPv2: eap.MSCHAPv2}
	for _, offer := range []*eapOffer{&next.offer, &next.vpnOffer} {
		var methods []eap.Method
		for _, name := range offer.methods {
			methods = append(methods, types[name])
		}
		if len(methods) > 0 {
			offer.policy = eap.NewPolicy(*cmp.Or(next.certificate, &tls.Certificate{}), version, methods...).WithClients(clients)
		}
	}
	return nil
}

// CRLProblem tells why this node refuses logins by EAP-TLS for lack of a revocation list, or soon will.
func (h *Handler) CRLProblem() error {
	if !h.realms.snap.Load().needsCRL {
		return nil
	}
	return h.realms.crl.Problem(time.Now()) //meridian:wallclock
}
