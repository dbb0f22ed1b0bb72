package eap

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"sync"
	"time"

	"meridian/radius/attr"
)

// Config has the limits of a [Server]. Start from [DefaultConfig].
type Config struct {
	MaxConversations int           // beyond it, new ones get no reply
	MaxPerNAS        int           // the same for one NAS
	MaxRounds        int           // requests of one conversation
	IdleTimeout      time.Duration // between two requests; a user may be looking at the certificate
	Timeout          time.Duration // of a whole conversation
}

// DefaultConfig returns the documented limits.
func DefaultConfig() Config {
	return Config{MaxConversations: 8192, MaxPerNAS: 4096, MaxRounds: 100, IdleTimeout: time.Minute, Timeout: 3 * time.Minute}
}

// Validate reports limits that cannot work.
func (c Config) Validate() error {
	if min(c.MaxConversations, c.MaxPerNAS, c.MaxRounds) < 1 || min(c.IdleTimeout, c.Timeout) <= 0 {
		return fmt.Errorf("eap: the limits are %+v: each must be above 0", c)
	}
	return nil
}

// Policy is what peers are offered. A conversation keeps the one that it began with.
type Policy struct {
	methods []Method
	tls     *tls.Config
	clients *Clients
}

// NewPolicy offers the methods in the given order, on TLS from 1.2 to maxVersion. Sessions are not resumed, so that
// every login is checked against the present password and balance. MSCHAPv2 alone needs no certificate.
func NewPolicy(cert tls.Certificate, maxVersion uint16, methods ...Method) *Policy {
	return &Policy{methods: methods, tls: &tls.Config{
		Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS12, MaxVersion: maxVersion,
		SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
	}}
}

// WithClients returns a copy of the policy whose method TLS admits these clients. Without them it admits nobody.
func (p *Policy) WithClients(clients *Clients) *Policy {
	return &Policy{methods: p.methods, tls: p.tls, clients: clients}
}

// Credential is what a peer has shown: a password, an MS-CHAPv2 response or a certificate.
type Credential struct {
	User      string
	Password  []byte
	MSCHAP2   *attr.MSCHAP2
	Certified bool      // User is the name in a verified certificate whose key the peer holds
	Issued    time.Time // when that certificate became valid
}

// Verdict is the caller's decision on a Credential.
type Verdict struct {
	Accepted bool
	// MSCHAP2 is the text for an MS-CHAPv2 peer: "S=…" if it is accepted, otherwise "E=…".
	MSCHAP2 []byte
	// SendKey and ReceiveKey are the NAS's MPPE keys (RFC 3079), if an MS-CHAPv2 response is accepted.
	SendKey, ReceiveKey [16]byte
	// Why may explain a refusal. Reply.Err wraps it together with ErrRefused.
	Why error
	// Attributes come back in the Reply that ends the conversation.
	Attributes attr.List
}

// Request is the EAP part of an Access-Request.
type Request struct {
	NAS     string
	State   []byte // empty in the first request
	Message []byte // empty asks for an Identity request (RFC 3579 §2.1)
	MTU     int    // Framed-MTU, 0 if absent
	At      time.Time
	Policy  *Policy
	// Check is called if this request completes the credential. It may block. After an error the conversation gets no
	// more replies, so that the NAS turns to another server.
	Check func(Credential) (Verdict, error)
	// Abandoned, if set, is called when the conversation times out after this request. It gets the user, if known, and
	// the refusal that the peer has been told of, or else ErrAbandoned. It must not block or call the Server.
	Abandoned func(user string, why error)
}

// Outcome says how a request is to be answered.
type Outcome uint8

// Outcomes of a request.
const (
	Ignore Outcome = iota // no reply
	Challenge
	Accept
	Reject
)

// Reply is the EAP part of the reply to a Request.
type Reply struct {
	Outcome    Outcome
	Message    []byte
	State      []byte    // with Challenge
	Method     Method    // with Accept
	MSK        [64]byte  // with Accept; for MSCHAPv2 it is the receive key, the send key and zeros
	User       string    // the inner identity or the certificate's name, once it is known
	Attributes attr.List // with Accept: those of the Verdict
	Err        error     // with Reject, and with Ignore unless the request was a repetition
}

// Stats is a snapshot of a Server's counters.
type Stats struct {
	Open                             int // gauge
	Accepted, Failed, TimedOut, Busy uint64
}

// Server keeps conversations in memory. It is safe for concurrent use.
type Server struct {
	cfg Config

	mu     sync.Mutex
	open   map[string]*conversation // by State
	perNAS map[string]int
	stats  Stats
	closed bool
}

// NewServer returns a server without conversations. Call Sweep now and then, and Close at the end.
func NewServer(cfg Config) (*Server, error) {
	return &Server{cfg: cfg, open: map[string]*conversation{}, perNAS: map[string]int{}}, cfg.Validate()
}

// Step takes a conversation one request further. It blocks for the TLS handshake's arithmetic and for Request.Check.
func (s *Server) Step(req Request) Reply {
	c, err := s.take(&req)
	switch {
	case errors.Is(err, ErrState):
		return Reply{Outcome: Reject, Message: Failure(req.Message), Err: err}
	case c == nil:
		return Reply{Err: err}
	}
	reply := c.step(req)
	s.mu.Lock()
	defer s.mu.Unlock()
	c.busy, c.heard = false, req.At
	switch reply.Outcome {
	case Accept:
		s.stats.Accepted++
	case Reject:
		s.stats.Failed++
	}
	if reply.Outcome == Accept || reply.Outcome == Reject || s.closed {
		s.end(c)
	}
	return reply
}

// take finds or begins the conversation of a request and marks it busy. It returns nil and no error if the
// conversation is busy with an earlier copy of the request.
func (s *Server) take(req *Request) (*conversation, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(req.State) > 0 {
		switch c := s.open[string(req.State)]; {
		case c == nil || c.nas != req.NAS:
			return nil, ErrState
		case c.busy:
			return nil, nil
		case s.expire(c, req.At):
			return nil, ErrState
		default:
			c.busy = true
			return c, nil
		}
	}
	if s.closed || len(s.open) >= s.cfg.MaxConversations || s.perNAS[req.NAS] >= s.cfg.MaxPerNAS {
		s.stats.Busy++
		return nil, ErrBusy
	}
	c := &conversation{state: rand.Text(), nas: req.NAS, policy: req.Policy, began: req.At, busy: true, roundsLeft: s.cfg.MaxRounds}
	c.resume, c.stop = iter.Pull(c.run)
	s.open[c.state] = c
	s.perNAS[c.nas]++
	return c, nil
}

// expire ends a conversation whose time is up. The caller holds the lock.
func (s *Server) expire(c *conversation, now time.Time) bool {
	if c.busy || now.Sub(c.heard) <= s.cfg.IdleTimeout && now.Sub(c.began) <= s.cfg.Timeout {
		return false
	}
	s.stats.TimedOut++
	c.reportAbandoned()
	s.end(c)
	return true
}

func (s *Server) end(c *conversation) {
	c.stop()
	delete(s.open, c.state)
	if s.perNAS[c.nas]--; s.perNAS[c.nas] == 0 {
		delete(s.perNAS, c.nas)
	}
}

// Sweep ends the conversations that peers have abandoned.
func (s *Server) Sweep(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.open {
		s.expire(c, now)
	}
}

// Close ends all conversations; those in a Step end when it returns.
func (s *Server) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for _, c := range s.open {
		if !c.busy {
			s.end(c)
		}
	}
}

// Stats returns the counters.
func (s *Server) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.stats
	stats.Open = len(s.open)
	return stats
}
