package aaa

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"

	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/radsec"
)

// listenRadSec moves the listener to a port; 0 closes it. The caller holds the lock.
func (r *realms) listenRadSec(port int) error {
	if port == r.radsecPort {
		return nil
	}
	r.stopRadSec()
	if port == 0 {
		return nil
	}
	cfg := radsec.DefaultConfig()
	cfg.Addr = netip.AddrPortFrom(r.h.cfg.Addr, uint16(port)) //nolint:gosec // the centre has checked the range
	cfg.Identify, cfg.Ready, cfg.OnDrop = r.nasOf, r.h.Ready, r.h.NoteDrop
	cfg.Certificate = func() (*tls.Certificate, error) {
		if c := r.snap.Load().certificate; c != nil {
			return c, nil
		}
		return nil, errors.New("the region has no server certificate")
	}
	cfg.OnRefuse = func(from netip.AddrPort, err error) {
		if r.radsecFaults.allow() {
			r.h.logger.Warn("RadSec connection refused", slog.String("source", from.String()), slog.String("error", err.Error()))
		}
	}
	server, err := radsec.New(cfg, r.h)
	if err == nil {
		err = server.Start(r.life)
	}
	if err != nil {
		return err
	}
	r.radsec, r.radsecPort = server, port
	return nil
}

func (r *realms) stopRadSec() {
	if r.radsec != nil {
		r.radsec.Close()
	}
	r.radsec, r.radsecPort = nil, 0
}

// nasOf finds the NAS of a client certificate.
func (r *realms) nasOf(cert *x509.Certificate) (*radius.Client, error) {
	pin := realm.Fingerprint(cert.Raw)
	if id, pinned := r.snap.Load().nasByPin[pin]; pinned {
		if nas := r.h.registry.nas(id); nas != nil && nas.client != nil {
			return nas.client, nil
		}
	}
	return nil, fmt.Errorf("no NAS of this region has the certificate of %q with the fingerprint %s", cert.Subject.CommonName, pin)
}
