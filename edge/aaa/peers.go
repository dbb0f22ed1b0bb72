package aaa

import (
	"crypto/tls"
	"crypto/x509"
	"net/netip"
	"time"

	"meridian/edge/command"
	"meridian/internal/setting/realm"
)

// A Diameter peer is a NAS. Its server shares the registry, the certificates, the counters and the login log.

// NASAt returns the id of the NAS that has a source address, or "".
func (h *Handler) NASAt(source netip.Addr) string {
	if c, ok := h.registry.client(source); ok {
		return c.ID
	}
	return ""
}

// NASWith returns the id of the NAS that is known by a certificate, or "".
func (h *Handler) NASWith(cert *x509.Certificate) string {
	return h.realms.snap.Load().nasByPin[realm.Fingerprint(cert.Raw)]
}

// ServerCertificate returns the region's certificate, or nil.
func (h *Handler) ServerCertificate() *tls.Certificate { return h.realms.snap.Load().certificate }

// PeerEventKind says what a Diameter peer has sent.
type PeerEventKind uint8

// Kinds of events.
const (
	PeerHeard     PeerEventKind = iota // a message of the base protocol
	PeerReport                         // a credit-control request that is no login
	PeerLogin                          // the start of a session, or a debit
	PeerBusy                           // a request that could not be committed
	PeerMalformed                      // a request with a fault
	PeerUnknown                        // a connection of a stranger
	PeerBadTLS                         // a handshake that failed
	PeerUnfit                          // a capabilities exchange that failed
)

// PeerEvent is something that a Diameter peer has sent.
type PeerEvent struct {
	Kind           PeerEventKind
	NAS            string // "" if it is not known
	Source         netip.Addr
	Login, Station string
	Reason         command.Reason // why a login was refused
}

var (
	peerCauses = [...]cause{
		PeerBusy:      {LoginDropped, "unavailable", "Diameter result 3004: the region has no leader, or this node is overloaded or stopping."},
		PeerMalformed: {LoginDropped, "bad_packet", "The Diameter request is malformed or not supported: its answer has the result code."},
		PeerUnknown:   {LoginDropped, "unknown_nas", "No Diameter peer of this region has this address or certificate, or the peer must use TLS."},
		PeerBadTLS: {LoginDropped, "bad_packet",
			"The TLS handshake on the Diameter port failed: the peer needs a certificate, and must trust the region's."},
		PeerUnfit: {LoginDropped, "bad_packet", "The Diameter peer does not offer credit control (application 4), or wants TLS on the plain port."},
	}
	causeNoIdentity = rejection(RejectUnknown, "No subscription in this region has this IMSI, MSISDN or SIP address.")
	causeNoUnit     = rejection(RejectService, "The offering has no price for the rating group's service in the unit that was asked for.")
)

// NotePeer counts an event for its NAS, and records logins and faults in the login log.
func (h *Handler) NotePeer(e PeerEvent) {
	c, now := &h.unregistered, time.Now() //meridian:wallclock
	if nas := h.registry.nas(e.NAS); nas != nil {
		c = nas.counters
	}
	if at := now.Unix(); e.Kind <= PeerBusy && at > c.heard.Load() {
		c.heard.Store(at)
	}
	key := loginKey{login: e.Login, nas: e.NAS, station: e.Station, source: e.Source, cause: &causeAccepted}
	switch {
	case e.Kind == PeerHeard:
		return
	case e.Kind == PeerReport:
		c.accounting.Add(1)
		return
	case e.Kind != PeerLogin:
		c.dropped.Add(1)
		key.cause = &peerCauses[e.Kind]
	case e.Reason != command.ReasonNone:
		c.rejected.Add(1)
		key.cause = &rejectCauses[rejectOf(e.Reason)]
		switch e.Reason {
		case command.ReasonUnknown:
			key.cause = &causeNoIdentity
		case command.ReasonService, command.ReasonUnit, command.ReasonOneByOne:
			key.cause = &causeNoUnit
		}
		fallthrough
	default:
		c.logins.Add(1)
	}
	h.noteWithoutPacket(key, h.logins.date(now))
}
