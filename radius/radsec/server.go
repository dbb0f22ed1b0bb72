// Package radsec serves RADIUS over TLS (RFC 6614): authentication, accounting and Status-Server on one TCP port.
//
// It owns the connections and their limits. A client is identified by its certificate, never by its address. Requests
// go to the same radius.Handler as those of the UDP server.
package radsec

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"meridian/radius"
)

// secret is the shared secret of every RadSec connection (RFC 6614 §2.3).
const secret = "radsec"

// acceptPause is the wait after a failed accept, as when file descriptors have run out.
const acceptPause = 100 * time.Millisecond

// Config is what a [Server] is built from. Start from [DefaultConfig].
type Config struct {
	Addr netip.AddrPort
	// Certificate returns the server's present certificate.
	Certificate func() (*tls.Certificate, error)
	// Identify returns the client that a certificate belongs to, or why there is none. The peer has proven that it
	// holds the key, and the dates are checked; nothing else is. It is called for every packet, so a client that is
	// removed is cut off at once. The client's secrets are not used.
	Identify func(*x509.Certificate) (*radius.Client, error)
	// Ready says whether Status-Server is answered.
	Ready func() bool
	// OnDrop is told about requests that get no reply, and OnRefuse about connections that fail the handshake.
	OnDrop   func(radius.Dropped)
	OnRefuse func(from netip.AddrPort, err error)

	MaxHandshakes int // connections that have not shown a certificate yet; further ones are closed
	MaxPerAddress int // the same for one source address
	MaxPerClient  int // connections of one client; a further one replaces the oldest

	HandshakeTimeout, IdleTimeout, WriteTimeout time.Duration
}

// DefaultConfig returns the limits; the address and the functions are the caller's.
func DefaultConfig() Config {
	return Config{
		MaxHandshakes: 512, MaxPerAddress: 32, MaxPerClient: 32,
		HandshakeTimeout: 10 * time.Second, IdleTimeout: time.Hour, WriteTimeout: 10 * time.Second,
	}
}

// Validate reports every fault at once.
func (c Config) Validate() error {
	var faults []error
	if !c.Addr.IsValid() {
		faults = append(faults, errors.New("radsec: Addr is empty: give one, as 0.0.0.0:2083"))
	}
	if c.Certificate == nil || c.Identify == nil || c.Ready == nil || c.OnDrop == nil || c.OnRefuse == nil {
		faults = append(faults, errors.New("radsec: Certificate, Identify, Ready, OnDrop and OnRefuse must all be set"))
	}
	if min(c.MaxHandshakes, c.MaxPerAddress, c.MaxPerClient) < 1 || min(c.HandshakeTimeout, c.IdleTimeout, c.WriteTimeout) <= 0 {
		faults = append(faults, errors.New("radsec: every limit and timeout must be above 0"))
	}
	return errors.Join(faults...)
}

// Stats is a snapshot of a Server's counters.
type Stats struct {
	Connections                map[string]int // gauge, by client
	Refused, Requests, Dropped uint64
}

// Server is a RadSec server. New → Start → Close.
type Server struct {
	cfg      Config
	handler  radius.Handler
	tls      *tls.Config
	listener net.Listener
	cancel   context.CancelFunc
	wait     sync.WaitGroup

	refused, requests, dropped atomic.Uint64

	mu         sync.Mutex
	handshakes int
	byAddress  map[netip.Addr]int
	byClient   map[string][]*connection // oldest first
}

// New builds a server that listens on nothing yet.
func New(cfg Config, h radius.Handler) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, handler: h, byAddress: map[netip.Addr]int{}, byClient: map[string][]*connection{}}
	s.tls = &tls.Config{
		MinVersion: tls.VersionTLS12, ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return cfg.Certificate() },
		VerifyConnection: func(state tls.ConnectionState) error {
			_, err := s.identify(state.PeerCertificates[0], time.Now())
			return err
		},
	}
	return s, nil
}

// identify returns the client of a certificate, with RadSec's secret.
func (s *Server) identify(cert *x509.Certificate, now time.Time) (*radius.Client, error) {
	if now.Before(cert.NotBefore) || now.After(cert.NotAfter) {
		return nil, fmt.Errorf("the certificate of %q is valid only from %v to %v", cert.Subject.CommonName, cert.NotBefore, cert.NotAfter)
	}
	known, err := s.cfg.Identify(cert)
	if err != nil {
		return nil, err
	}
	client := *known
	client.Secret, client.OldSecret = []byte(secret), nil
	client.MA, client.LimitProxyState = radius.MAOptional, false // TLS protects the packets
	return &client, nil
}

// Start listens and serves until Close or the end of ctx.
func (s *Server) Start(ctx context.Context) (err error) {
	if s.listener, err = new(net.ListenConfig).Listen(ctx, "tcp", s.cfg.Addr.String()); err != nil {
		return fmt.Errorf("listen for RadSec: %w", err)
	}
	ctx, s.cancel = context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { _ = s.listener.Close() })
	s.wait.Go(func() {
		for ctx.Err() == nil {
			if conn, err := s.listener.Accept(); err == nil {
				s.wait.Go(func() { s.serve(ctx, conn) })
			} else if ctx.Err() == nil {
				time.Sleep(acceptPause)
			}
		}
	})
	return nil
}

// Addr is where a started server listens.
func (s *Server) Addr() netip.AddrPort { return addrOf(s.listener.Addr()) }

func addrOf(a net.Addr) netip.AddrPort {
	at := a.(*net.TCPAddr).AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}

// Close closes the connections of a started server and waits for its goroutines. Clients repeat what was not answered.
func (s *Server) Close() {
	s.cancel()
	_ = s.listener.Close() // so that the port is free on return
	s.wait.Wait()
}

// Stats returns the counters.
func (s *Server) Stats() Stats {
	stats := Stats{Connections: map[string]int{}, Refused: s.refused.Load(), Requests: s.requests.Load(), Dropped: s.dropped.Load()}
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, list := range s.byClient {
		stats.Connections[id] = len(list)
	}
	return stats
}
