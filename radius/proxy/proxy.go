// Package proxy forwards RADIUS requests to home servers.
//
// It owns what changes from one hop to the next (authenticators, encrypted attributes, Proxy-State), the choice of a
// home server, and the detection of loops. It does not decide which requests are forwarded.
package proxy

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
)

// Limits of a Pool.
const (
	// MaxInFlight is how many requests may wait for one pool's servers. Each holds a socket.
	MaxInFlight = 1024
	// MaxHops is how many proxies a request may have passed.
	MaxHops = 8
	// DownFor is how long a server that did not reply is asked only after the others.
	DownFor = 30 * time.Second
)

// Errors of Forward.
var (
	ErrLoop    = errors.New("the request has passed this proxy before, or too many others")
	ErrBusy    = errors.New("too many requests wait for the home servers")
	ErrNoReply = errors.New("no home server replied")
)

// Home is a home server.
type Home struct {
	Auth, Acct netip.AddrPort
	Secret     []byte
}

// Config describes a Pool.
type Config struct {
	// Name identifies this proxy in Proxy-State. All servers that forward by the same rules have the same.
	Name string
	// Local is the source address of the requests, where it can reach the server. It may be invalid.
	Local netip.Addr
	// Homes are asked in this order.
	Homes []Home
	// Timeout is how long one server may take. The request is repeated once, after half of it.
	Timeout time.Duration
	// AllowUnsigned accepts replies to logins that have no Message-Authenticator, except with EAP.
	AllowUnsigned bool
}

// Validate reports what cannot work.
func (c Config) Validate() error {
	var faults []error
	if len(c.Homes) == 0 || len(c.Homes) > 255 || c.Timeout <= 0 {
		faults = append(faults, fmt.Errorf("proxy: %d home servers and a timeout of %v: give 1 to 255, and a timeout above 0", len(c.Homes), c.Timeout))
	}
	for i, h := range c.Homes {
		if !h.Auth.IsValid() || !h.Acct.IsValid() || len(h.Secret) == 0 {
			faults = append(faults, fmt.Errorf("proxy: home server %d: give both addresses and a secret", i+1))
		}
	}
	return errors.Join(faults...)
}

// Request is a copy of a radius.Request, which stays valid after that one is answered.
type Request struct {
	Code          radius.Code
	Authenticator [16]byte
	Attributes    attr.List
	Secret        []byte
	Source        netip.Addr
}

// RequestOf copies a request.
func RequestOf(r *radius.Request) Request {
	return Request{Code: r.Code, Authenticator: r.Authenticator, Attributes: slices.Clone(r.Attributes), Secret: r.Secret(), Source: r.Source.Addr()}
}

// Reply is a home server's reply, ready for radius.Responder.Reply.
type Reply struct {
	Code       radius.Code
	Attributes attr.List
}

// PortStats describes one port of a home server.
type PortStats struct {
	Address           netip.AddrPort
	Accounting        bool
	Replies, Failures uint64
	LastReply         time.Time // zero if never
	Problem           string    // of the last request; empty if it got a reply
}

// port is the authentication or accounting port of a home server. They fail independently.
type port struct {
	index  byte
	secret []byte

	mu     sync.Mutex
	stats  PortStats
	failed time.Time
}

// due reports whether the port is to be asked in its turn. After DownFor, one request tries it again.
func (p *port) due(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stats.Problem == "" {
		return true
	}
	if now.Sub(p.failed) < DownFor {
		return false
	}
	p.failed = now
	return true
}

func (p *port) record(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil {
		p.stats.Failures++
		p.stats.Problem, p.failed = err.Error(), time.Now()
		return
	}
	p.stats.Replies++
	p.stats.Problem, p.stats.LastReply = "", time.Now()
}

// Pool is a list of home servers that can stand in for each other. It is safe for concurrent use.
type Pool struct {
	cfg        Config
	mark       []byte // this proxy's Proxy-State
	auth, acct []*port
	inFlight   atomic.Int64
}

// New returns a pool. It holds no resources between requests.
func New(cfg Config) (*Pool, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(cfg.Name))
	p := &Pool{cfg: cfg, mark: sum[:12]}
	for i, h := range cfg.Homes {
		p.auth = append(p.auth, &port{index: byte(i), secret: h.Secret, stats: PortStats{Address: h.Auth}})
		p.acct = append(p.acct, &port{index: byte(i), secret: h.Secret, stats: PortStats{Address: h.Acct, Accounting: true}})
	}
	return p, nil
}

// Stats describes the authentication ports, then the accounting ports.
func (p *Pool) Stats() []PortStats {
	var all []PortStats
	for _, to := range slices.Concat(p.auth, p.acct) {
		to.mu.Lock()
		all = append(all, to.stats)
		to.mu.Unlock()
	}
	return all
}

// Forward asks the home servers in turn until one replies. Errors: ErrLoop, ErrBusy, ErrNoReply, the context's, or
// one that wraps attr.ErrValue or radius.ErrAttributesLong for a request that cannot be forwarded.
func (p *Pool) Forward(ctx context.Context, req Request) (Reply, error) {
	if p.looped(req.Attributes) {
		return Reply{}, ErrLoop
	}
	defer p.inFlight.Add(-1)
	if p.inFlight.Add(1) > MaxInFlight {
		return Reply{}, ErrBusy
	}
	for _, to := range p.order(req) {
		packet, err := p.outgoing(req, to)
		if err != nil {
			return Reply{}, err
		}
		reply, err := p.exchange(ctx, to, packet)
		if ctx.Err() != nil {
			return Reply{}, ctx.Err()
		}
		var out Reply
		if err == nil {
			out, err = p.incoming(req, to, packet, reply)
		}
		if to.record(err); err == nil {
			return out, nil
		}
	}
	return Reply{}, ErrNoReply
}

func (p *Pool) looped(l attr.List) bool {
	for state := range l.Values(attr.ProxyState) {
		if bytes.Equal(state, p.mark) {
			return true
		}
	}
	return l.Count(attr.ProxyState) >= MaxHops
}

// order lists the ports to ask. The answer to a challenge goes only to the server that sent it.
func (p *Pool) order(req Request) []*port {
	ports := p.acct
	if req.Code == radius.CodeAccessRequest {
		ports = p.auth
		if index, _, ok := p.unwrapState(req.Attributes.Bytes(attr.State)); ok && index < len(ports) {
			return ports[index : index+1]
		}
	}
	var first, last []*port
	for _, to := range ports {
		if to.due(time.Now()) {
			first = append(first, to)
		} else {
			last = append(last, to)
		}
	}
	return append(first, last...)
}
