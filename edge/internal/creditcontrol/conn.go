package creditcontrol

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
)

const (
	maxInFlight  = 2048             // requests of a connection without an answer; at the limit it is not read
	greetingTime = 10 * time.Second // for the TLS handshake and the capabilities exchange
	writeTime    = 10 * time.Second // a peer that takes nothing for so long is disconnected
	partingTime  = time.Second      // for the last answers
	flushSize    = 32 << 10
)

// conn is a connection. One goroutine reads and proposes; another writes the answers in the order of their results.
type conn struct {
	origin netip.Prefix // see bounded.Source

	s      *Server
	tcp    net.Conn
	socket net.Conn // tcp, or TLS over it
	source netip.Addr
	local  netip.Addr
	cert   *x509.Certificate // nil without TLS
	node   peer.Listener     // as this peer sees it; fixed by the capabilities exchange

	who     atomic.Pointer[identity] // set by the capabilities exchange
	relays  atomic.Bool              // it carries the messages of other hosts
	heard   atomic.Bool              // since the watchdog looked
	leaving atomic.Bool              // it gets no more requests

	slots    chan struct{} // one for each request in progress
	answers  chan *request // has room for all of them
	requests chan []byte   // of this node
	quit     chan struct{} // closed by leave
	once     sync.Once
}

type identity struct {
	nas, host string
	realm     string
	state     uint32 // Origin-State-Id
}

func newConn(s *Server, socket net.Conn) *conn {
	return &conn{s: s, tcp: socket, socket: socket, source: addressOf(socket.RemoteAddr()), local: addressOf(socket.LocalAddr()), quit: make(chan struct{}),
		slots: make(chan struct{}, maxInFlight), answers: make(chan *request, maxInFlight), requests: make(chan []byte, effectsPerConnection)}
}

// leave makes the connection end soon. It does not block.
func (c *conn) leave() {
	c.once.Do(func() {
		c.leaving.Store(true)
		close(c.quit)
		if c.who.Load() == nil {
			_ = c.tcp.Close() // nothing is owed to it
		} else {
			time.AfterFunc(2*partingTime, func() { _ = c.tcp.Close() }) // in case a write is stuck
		}
	})
}

func (c *conn) serve(secure bool) {
	defer func() { _ = c.tcp.Close() }()
	_ = c.tcp.SetDeadline(time.Now().Add(greetingTime)) // a closed socket fails the next read //meridian:wallclock
	if secure && !c.handshake() {
		return
	}
	in := diameter.NewReader(c.socket)
	if !c.greet(in) {
		c.s.stats.refused.Add(1)
		return
	}
	c.s.settle(c, false)
	_ = c.tcp.SetDeadline(time.Time{}) // as above
	var writer sync.WaitGroup
	writer.Go(func() {
		c.write()
		_ = c.socket.Close() // it ends read
		c.leave()
	})
	c.read(in)
	c.leave()
	writer.Wait()
}

// handshake accepts any certificate that the client has the key of. greet refuses one that is not a peer's.
func (c *conn) handshake() bool {
	socket := tls.Server(c.tcp, &tls.Config{
		MinVersion: tls.VersionTLS12, ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			if cert := c.s.registry.ServerCertificate(); cert != nil {
				return cert, nil
			}
			return nil, errors.New("the region has no server certificate")
		},
	})
	if err := socket.HandshakeContext(context.WithoutCancel(c.s.life)); err != nil {
		c.s.stats.refused.Add(1)
		c.note(aaa.PeerEvent{Kind: aaa.PeerBadTLS})
		return false
	}
	c.socket, c.cert = socket, socket.ConnectionState().PeerCertificates[0]
	return true
}

func (c *conn) note(e aaa.PeerEvent) {
	if e.Source = c.source; e.NAS == "" {
		if who := c.who.Load(); who != nil {
			e.NAS = who.nas
		}
	}
	c.s.registry.NotePeer(e)
}

// greet answers the Capabilities-Exchange-Request, which must be the first message.
func (c *conn) greet(in *diameter.Reader) bool {
	m, err := in.Next()
	if err != nil || m.Flags&diameter.FlagRequest == 0 || m.Command != diameter.CapabilitiesExchange {
		return false
	}
	r, nas := readRequest(&m), c.s.identify(c)
	switch {
	case nas == "":
		r.code, r.why, r.failed = diameter.UnknownPeer, "this address or certificate is not that of a registered Diameter peer", nil
		c.note(aaa.PeerEvent{Kind: aaa.PeerUnknown})
	case r.code != 0:
		c.note(aaa.PeerEvent{Kind: aaa.PeerMalformed, NAS: nas})
	default:
		if r.capabilities(m.Body, c.cert != nil); r.code != diameter.Success {
			c.note(aaa.PeerEvent{Kind: aaa.PeerUnfit, NAS: nas})
		}
	}
	c.node = c.s.listenerFor(nas, r.realm)
	var w diameter.Writer
	c.answer(&w, r)
	if _, err := c.socket.Write(w.B); err != nil || r.code != diameter.Success {
		return false
	}
	c.relays.Store(r.relay)
	c.who.Store(&identity{nas, r.host, r.realm, r.credit.OriginState})
	c.note(aaa.PeerEvent{Kind: aaa.PeerHeard})
	c.s.cfg.Logger.Info("Diameter peer connected", "nas", nas, "host", r.host, "source", c.source, "tls", c.cert != nil)
	return true
}

func (c *conn) read(in *diameter.Reader) {
	for {
		m, err := in.Next()
		if err != nil {
			return
		}
		c.heard.Store(true)
		if m.Flags&diameter.FlagRequest != 0 {
			select {
			case c.slots <- struct{}{}:
			case <-c.quit:
				return
			}
			c.handle(&m)
		} else if m.Command == diameter.AbortSession || m.Command == diameter.ReAuth {
			c.s.answered(c, m.HopByHop, diameter.Uint32(diameter.Find(m.Body, avp.ResultCode)))
		}
		if m.Last {
			return
		}
	}
}

// handle sees to it that a request comes to c.answers once.
func (c *conn) handle(m *diameter.Message) {
	r, who := readRequest(m), c.who.Load()
	if r.code == 0 && m.Command == diameter.CreditControl {
		r.readCredit(m.Body, c.s.peer(who.nas))
	}
	switch {
	case r.code != 0:
		c.note(aaa.PeerEvent{Kind: aaa.PeerMalformed})
	case m.Command != diameter.CreditControl:
		r.code = diameter.Success
		if m.Command == diameter.DisconnectPeer { // the peer closes when it has the answer
			c.leaving.Store(true)
		}
		c.note(aaa.PeerEvent{Kind: aaa.PeerHeard})
	case r.exempt:
		r.grantExempt()
	case !r.awaitsLeader() && (c.leaving.Load() || !c.s.cfg.Ready()),
		r.credit.Kind == command.CreditInitial && c.s.cfg.Full():
		r.code = diameter.TooBusy
	default:
		if r.host != who.host {
			c.relays.Store(true)
		} else if r.credit.OriginState == 0 {
			r.credit.OriginState = who.state
		}
		if c.s.level.Load() < command.LevelBearers {
			r.dropBearer()
			r.credit.OriginState = 0
		}
		r.credit.Meta, r.credit.NAS = c.s.cfg.Meta(), who.nas
		c.s.log.Propose(&r.credit, func(res command.Result, err error) {
			if r.result = res; err != nil {
				r.code = diameter.TooBusy
			}
			c.answers <- r
		})
		return
	}
	c.answers <- r
}

// write returns when the connection is to be closed.
func (c *conn) write() {
	var w diameter.Writer
	watchdog := time.NewTicker(c.s.cfg.Watchdog)
	defer watchdog.Stop()
	for asked := false; ; {
		select {
		case r := <-c.answers:
			c.finish(&w, r)
			if len(c.answers) > 0 && len(w.B) < flushSize {
				continue
			}
		case message := <-c.requests:
			w.B = append(w.B, message...)
		case <-watchdog.C:
			silent := !c.heard.Swap(false) && len(c.slots) < maxInFlight
			if silent && asked {
				return
			}
			if asked = silent; asked {
				w.End(c.begin(&w, diameter.DeviceWatchdog))
			}
		case <-c.quit:
			c.part(&w)
			return
		}
		if !c.flush(&w) {
			return
		}
	}
}

func (c *conn) finish(w *diameter.Writer, r *request) {
	c.answer(w, r)
	<-c.slots
}

func (c *conn) flush(w *diameter.Writer) bool {
	if len(w.B) == 0 {
		return true
	}
	_ = c.tcp.SetWriteDeadline(time.Now().Add(writeTime)) // a closed socket fails the write //meridian:wallclock
	_, err := c.socket.Write(w.B)
	w.B = w.B[:0]
	return err == nil
}

// part sends the answers that come in time, and a Disconnect-Peer-Request.
func (c *conn) part(w *diameter.Writer) {
	const rebooting = 0 // the peer may connect again
	timeout := time.After(partingTime)
	for waiting := true; waiting && len(c.slots) > 0; {
		select {
		case r := <-c.answers:
			c.finish(w, r)
		case <-timeout:
			waiting = false
		}
	}
	at := c.begin(w, diameter.DisconnectPeer)
	w.Uint32(avp.DisconnectCause, rebooting)
	w.End(at)
	c.flush(w)
}

// begin starts a request of the base protocol.
func (c *conn) begin(w *diameter.Writer, code uint32) (at int) {
	id := c.s.ids.Add(1)
	at = w.Begin(diameter.Header{Flags: diameter.FlagRequest, Command: code, HopByHop: id, EndToEnd: id})
	origin(w, &c.node)
	return at
}

func origin(w *diameter.Writer, node *peer.Listener) {
	w.Text(avp.OriginHost, node.Host)
	w.Text(avp.OriginRealm, node.Realm)
}
