package realms

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/process/expiry"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/realm"
	"meridian/ops/alarm"
)

// watchCertificates adds the alarm for the certificates of EAP and RadSec. It reads them again when a probe says so.
func (s *service) watchCertificates() {
	var current atomic.Bool
	for _, kind := range []feed.SettingKind{realm.KindCertificate, realm.KindOptions, realm.KindClientCA, realm.KindClient} {
		probe := regionsettings.Changed(kind)
		probe.Every = time.Second
		s.env.When(probe, func() { current.Store(false) })
	}
	var mu sync.Mutex
	var terms []expiry.Term
	s.env.Alarm(alarm.Definition{Name: "radius_certificate_expiring", Severity: alarm.Warning,
		Means: "A certificate for EAP or RadSec expires soon. The logins that depend on it will then fail."},
		func(ctx context.Context) error {
			mu.Lock()
			defer mu.Unlock()
			if !current.Swap(true) {
				if read, err := store.Read(ctx, s.env.DB, "realms.terms", s.terms); err == nil {
					terms = read
				} else {
					current.Store(false) // the database has its own alarms
				}
			}
			return expiry.Problem(s.env.Now(), terms...)
		})
}

// terms returns the certificates that the regions use. All of them need a server certificate.
func (s *service) terms(ctx context.Context, tx store.Tx) (terms []expiry.Term, _ error) {
	servers, err := regionsettings.List[realm.Certificate](ctx, tx, realm.KindCertificate)
	if err != nil {
		return nil, err
	}
	for _, server := range servers {
		a, err := s.read(ctx, tx, server.Region)
		if err != nil {
			return nil, err
		}
		chain, err := x509.ParseCertificates(slices.Concat(server.Value.Chain...))
		if err != nil {
			return nil, fmt.Errorf("read the stored server certificate of %s: %w", a.Region, err)
		}
		terms = append(terms, a.terms(chain)...)
	}
	return terms, nil
}

// terms leaves out what is turned off, because a server certificate cannot be removed.
func (a RadiusAccess) terms(chain []*x509.Certificate) (terms []expiry.Term) {
	add := func(what string, pins []realm.CertificatePin) {
		for _, pin := range pins {
			terms = append(terms, expiry.Term{What: fmt.Sprintf("%s: %s %.100q", a.Region, what, pin.Subject), Until: pin.ExpiresAt})
		}
	}
	radSec := a.Options.RadSecPort != 0
	if a.Options.PEAP || a.Options.TTLS || a.ClientCA != nil || radSec {
		terms = expiry.OfChain(a.Region+": the server certificate", chain)
	}
	if a.ClientCA != nil {
		add("the EAP-TLS CA", a.ClientCA.Certificates)
	}
	if radSec {
		for _, c := range a.Clients {
			add("the RadSec certificate of NAS "+c.NAS, c.Certificates)
		}
	}
	return terms
}
