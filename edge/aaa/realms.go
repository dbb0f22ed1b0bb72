package aaa

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/realm"
	"meridian/radius/eap"
	"meridian/radius/proxy"
	"meridian/radius/radsec"
)

// realms follows the region's settings for EAP, proxying and RadSec. Requests read an immutable snapshot.
type realms struct {
	h      *Handler
	opener Opener
	eap    *eap.Server
	crl    *eap.CRLFile
	snap   atomic.Pointer[realmSnapshot]

	redirected redirectedDevices

	certificates *settings.Cache[realm.Certificate]
	options      *settings.Cache[realm.TLSOptions]
	clientCAs    *settings.Cache[realm.ClientCA]
	clients      *settings.Cache[realm.Client]
	routes       *settings.Cache[realm.Route]
	copies       *settings.Cache[realm.Copy]

	settingFaults, eapFaults, proxyFaults, radsecFaults limiter

	mu         sync.Mutex      // one refresh at a time
	life       context.Context // of the Handler; nil before Start
	retry      bool            // the last refresh had a fault
	radsec     *radsec.Server
	radsecPort int
}

// realmSnapshot is the settings with their secrets opened.
type realmSnapshot struct {
	life            context.Context
	certificate     *tls.Certificate // nil if there is none, or it does not open
	offer, vpnOffer eapOffer
	needsCRL        bool
	nasByPin        map[string]string // by fingerprint
	routes          map[string]*route // by name
	byRealm, byNAS  map[string]*route
	unknown         *route // for logins that are neither here nor in a realm
	copies          []*copyTarget
}

// route is a realm.Route at work.
type route struct {
	name    string
	setting *realm.Route
	pool    *proxy.Pool // nil in a sandbox, or if a secret does not open
}

func newRealms(h *Handler, opener Opener) (*realms, error) {
	server, err := eap.NewServer(eap.DefaultConfig())
	r := &realms{
		h: h, opener: opener, eap: server, crl: eap.NewCRLFile(h.cfg.CRLFile), clientCAs: settings.NewCache[realm.ClientCA](realm.KindClientCA),
		certificates: settings.NewCache[realm.Certificate](realm.KindCertificate), options: settings.NewCache[realm.TLSOptions](realm.KindOptions),
		clients: settings.NewCache[realm.Client](realm.KindClient), routes: settings.NewCache[realm.Route](realm.KindRoute),
		copies: settings.NewCache[realm.Copy](realm.KindCopy),
	}
	for _, l := range []*limiter{&r.settingFaults, &r.eapFaults, &r.proxyFaults, &r.radsecFaults} {
		l.every = h.cfg.LogEvery
	}
	r.snap.Store(&realmSnapshot{})
	return r, err
}

func (r *realms) start(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.life = ctx
}

// close is called after the Handler's context has ended.
func (r *realms) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopRadSec()
	r.eap.Close()
	for _, to := range r.snap.Load().copies {
		to.copier.Close()
	}
}

// refresh makes a new snapshot if a setting has changed, or the last one had a fault.
func (r *realms) refresh() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.life == nil || r.life.Err() != nil {
		return
	}
	changed := r.retry
	r.h.log.View(func(s *fsm.State) {
		for _, c := range [...]bool{r.certificates.Refresh(s), r.options.Refresh(s), r.clientCAs.Refresh(s), r.clients.Refresh(s), r.routes.Refresh(s)} {
			changed = changed || c
		}
		changed = r.copies.Refresh(s) || changed
	})
	if !changed {
		return
	}
	options := realm.DefaultOptions()
	if own := r.options.Get(realm.Single); own != nil {
		options = *own
	}
	next := &realmSnapshot{life: r.life, nasByPin: map[string]string{}}
	for nas, client := range r.clients.All() {
		for _, pin := range client.Certificates {
			next.nasByPin[pin.Fingerprint] = nas
		}
	}
	err := errors.Join(r.openCertificate(next), r.openEAP(next, options), r.openRoutes(next), r.openCopies(next))
	r.snap.Store(next)
	if next.certificate == nil {
		options.RadSecPort = 0
	}
	err = errors.Join(err, r.listenRadSec(options.RadSecPort))
	if r.retry = err != nil; r.retry && r.settingFaults.allow() {
		r.h.logger.Error("a setting of EAP, RadSec or proxying cannot be used", slog.String("error", err.Error()))
	}
}

func (r *realms) openCertificate(next *realmSnapshot) error {
	stored := r.certificates.Get(realm.Single)
	if stored == nil {
		return nil
	}
	der, err := r.opener.Open(stored.Key, realm.KeyAAD)
	if err != nil {
		return fmt.Errorf("open the key of the server certificate: %w", err)
	}
	key, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return fmt.Errorf("read the key of the server certificate: %w", err)
	}
	next.certificate = &tls.Certificate{Certificate: stored.Chain, PrivateKey: key}
	return nil
}

// openRoutes keeps the pool of an unchanged route, which knows the servers that are down.
func (r *realms) openRoutes(next *realmSnapshot) error {
	var faults []error
	next.routes, next.byRealm, next.byNAS = map[string]*route{}, map[string]*route{}, map[string]*route{}
	for name, stored := range r.routes.All() {
		to := r.snap.Load().routes[name]
		if r.h.cfg.Sandbox {
			to = &route{name: name, setting: stored}
		} else if to == nil || to.setting != stored || to.pool == nil {
			pool, err := r.openPool(name, stored)
			if err != nil {
				faults = append(faults, fmt.Errorf("proxy route %s: %w", name, err))
			}
			to = &route{name: name, setting: stored, pool: pool}
		}
		next.routes[name] = to
		for _, suffix := range stored.Realms {
			next.byRealm[suffix] = to
		}
		for _, nas := range stored.NAS {
			next.byNAS[nas] = to
		}
		if stored.Unknown {
			next.unknown = to
		}
	}
	return errors.Join(faults...)
}

func (r *realms) openPool(name string, stored *realm.Route) (*proxy.Pool, error) {
	cfg := proxy.Config{
		Name: stored.Region, Local: r.h.cfg.Addr, Timeout: time.Duration(stored.TimeoutMS) * time.Millisecond,
		AllowUnsigned: stored.AllowUnsigned,
	}
	for _, server := range stored.Servers {
		auth, authErr := netip.ParseAddrPort(server.Auth)
		acct, acctErr := netip.ParseAddrPort(server.Acct)
		secret, err := r.opener.Open(server.Secret, realm.SecretAAD(name))
		if err := errors.Join(authErr, acctErr, err); err != nil {
			return nil, err
		}
		cfg.Homes = append(cfg.Homes, proxy.Home{Auth: auth, Acct: acct, Secret: secret})
	}
	return proxy.New(cfg)
}
