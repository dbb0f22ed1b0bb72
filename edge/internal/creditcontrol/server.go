// Package creditcontrol is a node's Diameter server for online charging (RFC 6733 and RFC 8506; 3GPP Gy and Ro).
//
// It owns the ports and the peers' connections. It turns each request into one command.Credit and the result into an
// answer, and it sends the aborts and re-authorisations that the state machine has queued. It keeps no session.
package creditcontrol

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/format/bounded"
	"meridian/internal/format/diameter"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/diameter/peer"
)

// Limits of a node. A connection beyond them is closed at once.
const (
	maxConnections = 1024 // from the addresses of peers
	maxStrangers   = 64   // from other addresses, until they have shown a peer's certificate
	maxPerStranger = 16   // of those, from one address
)

// Log is the region's replicated log; see aaa.Log.
type Log interface {
	Propose(c command.Command, done func(command.Result, error))
	View(fn func(*fsm.State))
}

// Registry knows the NAS, and keeps their counters and the login log. *aaa.Handler is one.
type Registry interface {
	NASAt(source netip.Addr) string
	NASWith(cert *x509.Certificate) string
	ServerCertificate() *tls.Certificate
	NotePeer(e aaa.PeerEvent)
}

// Config is what a Server is built from.
type Config struct {
	peer.Listener
	Addr     netip.Addr
	Watchdog time.Duration       // silence after which a peer is asked; after as much again it is disconnected
	Meta     func() command.Meta // of a command that is proposed now
	Ready    func() bool         // false: a request could not be committed
	Full     func() bool         // true: no new session is taken
	Logger   *slog.Logger
}

// Server serves the peers that are registered. It has no port open while there is none.
type Server struct {
	cfg      Config
	log      Log
	registry Registry
	settings *settings.Cache[peer.Peer]
	peers    atomic.Pointer[map[string]*served]
	stats    counters
	ids      atomic.Uint32 // of this node's requests
	level    atomic.Uint64 // the region's feature level
	effects  effects
	wait     sync.WaitGroup

	mu            sync.Mutex
	life          context.Context // nil before Start
	stop          context.CancelFunc
	version       uint64 // of the NAS registry
	plain, secure net.Listener
	problem       error
	conns         map[*conn]bool // true: it counts as a stranger's
	strangers     int
}

// served is a peer's setting, prepared for requests.
type served struct {
	*peer.Peer
	services map[uint32]string // by rating group
	apns     map[string]string // services by APN
	calls    string
}

// New returns a server that is not started.
func New(cfg Config, log Log, registry Registry) *Server {
	s := &Server{cfg: cfg, log: log, registry: registry, settings: settings.NewCache[peer.Peer](peer.Kind), conns: map[*conn]bool{}}
	s.peers.Store(&map[string]*served{})
	s.stats.answers = map[Answered]uint64{{"initial", diameter.Success}: 0} // so that the metric exists
	s.ids.Store(uint32(time.Now().Unix()) << 20)                            // RFC 6733, section 3 //meridian:wallclock
	s.effects.items, s.effects.byHop = map[uint64]*effect{}, map[uint32]*effect{}
	return s
}

// Start begins to follow the registry. A port that cannot be opened is no error, but a Problem.
func (s *Server) Start(ctx context.Context) error {
	s.mu.Lock()
	s.life, s.stop = context.WithCancel(ctx)
	s.mu.Unlock()
	s.Refresh()
	s.wait.Go(s.run)
	return nil
}

// Close gives the requests in progress a moment, says goodbye to the peers and waits for its goroutines.
func (s *Server) Close() {
	s.mu.Lock()
	if s.stop != nil {
		s.stop()
	}
	s.mu.Unlock()
	s.wait.Wait()
}

func (s *Server) run() {
	const idle = time.Second
	tick := time.NewTicker(idle)
	defer tick.Stop()
	for {
		select {
		case <-s.life.Done():
			s.Refresh()
			return
		case now := <-tick.C:
			s.Refresh()
			if s.sendEffects(now) {
				tick.Reset(effectsEvery)
			} else {
				tick.Reset(idle)
			}
		}
	}
}

// Refresh opens or closes the ports, and disconnects peers that are registered no more. Call it after the registry's.
func (s *Server) Refresh() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.life == nil {
		return
	}
	s.log.View(s.readPeers)
	on := len(*s.peers.Load()) > 0 && s.life.Err() == nil
	s.problem = errors.Join(s.listen(&s.plain, s.cfg.Port, on, false), s.listen(&s.secure, s.cfg.TLSPort, on && s.registry.ServerCertificate() != nil, true))
	for c := range s.conns {
		if who := c.who.Load(); s.life.Err() != nil || who != nil && s.outdated(c, who) {
			c.leave()
		}
	}
}

// outdated reports whether a connection's peer is gone, or must learn another realm.
func (s *Server) outdated(c *conn, who *identity) bool {
	return s.identify(c) != who.nas || s.listenerFor(who.nas, who.realm) != c.node
}

// listenerFor returns this node's names towards a peer of some realm.
func (s *Server) listenerFor(nas, realm string) peer.Listener {
	l := s.cfg.Listener
	if p := s.peer(nas); p != nil {
		if p.Realm != peer.OwnRealm {
			realm = p.Realm
		}
		l.Realm = cmp.Or(realm, l.Realm)
	}
	return l
}

func (s *Server) readPeers(state *fsm.State) {
	s.level.Store(state.Level)
	if !s.settings.Refresh(state) && s.version == state.RegistryVersion() {
		return
	}
	s.version = state.RegistryVersion()
	peers := map[string]*served{}
	state.EachNAS(func(n feed.NAS) {
		if setting := s.settings.Get(n.ID); setting != nil {
			p := &served{Peer: setting, services: make(map[uint32]string, len(setting.RatingGroups)), calls: n.Calls}
			for _, g := range setting.RatingGroups {
				p.services[g.Group] = g.Service
			}
			p.apns = map[string]string{}
			for _, rule := range setting.APNs {
				p.apns[peer.APN(rule.APN)] = rule.Service
			}
			peers[n.ID] = p
		}
	})
	s.peers.Store(&peers)
}

func (s *Server) peer(nas string) *served { return (*s.peers.Load())[nas] }

// identify returns the peer that a connection belongs to, or "". Origin-Host proves nothing, so it is not used.
func (s *Server) identify(c *conn) string {
	var nas string
	if c.cert != nil {
		nas = s.registry.NASWith(c.cert)
	} else {
		nas = s.registry.NASAt(c.source)
	}
	if p := s.peer(nas); p == nil || p.TLSOnly && c.cert == nil {
		return ""
	}
	return nas
}

func (s *Server) listen(l *net.Listener, port uint16, on, secure bool) error {
	switch {
	case on && *l == nil:
		opened, err := new(net.ListenConfig).Listen(s.life, "tcp", netip.AddrPortFrom(s.cfg.Addr, port).String())
		if err != nil {
			return fmt.Errorf("open a Diameter port: %w", err)
		}
		*l = opened
		s.wait.Go(func() { s.accept(opened, secure) })
	case !on && *l != nil:
		_ = (*l).Close() // it ends accept
		*l = nil
	}
	return nil
}

func (s *Server) accept(l net.Listener, secure bool) {
	for {
		socket, err := l.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // out of descriptors
			time.Sleep(100 * time.Millisecond)
		case !s.admit(socket, secure):
			s.stats.refused.Add(1)
			_ = socket.Close() // nothing was written
		}
	}
}

func (s *Server) admit(socket net.Conn, secure bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	stranger := s.peer(s.registry.NASAt(addressOf(socket.RemoteAddr()))) == nil
	if s.life.Err() != nil || stranger && s.crowded(socket) || len(s.conns)-s.strangers >= maxConnections {
		return false
	}
	c := newConn(s, socket)
	c.origin = bounded.Source(socket.RemoteAddr())
	if s.conns[c] = stranger; stranger {
		s.strangers++
	}
	s.wait.Go(func() {
		c.serve(secure)
		s.settle(c, true)
	})
	return true
}

// crowded reports whether a stranger's connection is one too many, in all or from its address.
func (s *Server) crowded(socket net.Conn) bool {
	source, same := bounded.Source(socket.RemoteAddr()), 0
	for c, stranger := range s.conns {
		if stranger && c.origin == source {
			same++
		}
	}
	return s.strangers >= maxStrangers || same >= maxPerStranger
}

// settle stops counting a connection as a stranger's, and forgets one that is gone.
func (s *Server) settle(c *conn, gone bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conns[c] {
		s.strangers--
	}
	if s.conns[c] = false; gone {
		delete(s.conns, c)
	}
}

// open returns the connections that have exchanged capabilities, by NAS.
func (s *Server) open() map[string][]*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	byNAS := map[string][]*conn{}
	for c := range s.conns {
		if who := c.who.Load(); who != nil && !c.leaving.Load() {
			byNAS[who.nas] = append(byNAS[who.nas], c)
		}
	}
	return byNAS
}

// Problem says why a port that is needed is not open, or is nil.
func (s *Server) Problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.problem
}

// Listener says how peers reach this node.
func (s *Server) Listener() peer.Listener {
	l := s.cfg.Listener
	if err := s.Problem(); err != nil {
		l.Problem = err.Error()
	}
	return l
}

func addressOf(a net.Addr) netip.Addr {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap().WithZone("")
	}
	return netip.Addr{}
}
