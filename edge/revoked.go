package edge

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/replication/identity"
)

// revokedHandoverEach bounds how often a node gives up leadership because its certificate is revoked.
const revokedHandoverEach = 10 * time.Second

// peerGuard keeps nodes with a revoked certificate away from Raft and forwarding.
type peerGuard struct {
	mu      sync.Mutex
	revoked identity.Revocations
	oldest  map[string]time.Time // by node, when the oldest certificate that it has shown was issued
	open    map[*peerConn]struct{}
}

func newPeerGuard() *peerGuard {
	return &peerGuard{oldest: map[string]time.Time{}, open: map[*peerConn]struct{}{}}
}

// protect makes handshakes fail for a revoked certificate.
func (g *peerGuard) protect(config *tls.Config) {
	trusted := config.VerifyConnection
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if err := trusted(s); err != nil {
			return err
		}
		return g.admit(s.PeerCertificates[0])
	}
}

func (g *peerGuard) admit(c *x509.Certificate) error {
	id, err := identity.FromCertificate(c)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.revoked.Check(c); err != nil {
		return err
	}
	if before, ok := g.oldest[id.Node]; !ok || identity.IssuedAt(c).Before(before) {
		g.oldest[id.Node] = identity.IssuedAt(c)
	}
	return nil
}

// enforce takes new revocations. If one covers a certificate that was admitted, it ends all connections
// to other nodes. Those with a valid certificate connect again at once.
func (g *peerGuard) enforce(revoked identity.Revocations) {
	g.mu.Lock()
	g.revoked = revoked
	admitted := len(g.oldest)
	maps.DeleteFunc(g.oldest, func(node string, issued time.Time) bool { return revoked.Of(node, issued) != nil })
	var ending []*peerConn
	if len(g.oldest) < admitted {
		ending = slices.Collect(maps.Keys(g.open))
	}
	g.mu.Unlock()
	for _, c := range ending {
		_ = c.Close() // its user may have closed it first
	}
}

// peerConn is a connection that enforce can end.
type peerConn struct {
	net.Conn
	guard *peerGuard
}

// Close implements net.Conn.
func (c *peerConn) Close() error {
	c.guard.mu.Lock()
	delete(c.guard.open, c)
	c.guard.mu.Unlock()
	return c.Conn.Close()
}

func (g *peerGuard) track(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	c := &peerConn{conn, g}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open[c] = struct{}{}
	return c, nil
}

func (g *peerGuard) dial(ctx context.Context, addr string) (net.Conn, error) {
	return g.track(new(net.Dialer).DialContext(ctx, "tcp", addr))
}

func (g *peerGuard) listen(addr string) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, err
	}
	return peerListener{l, g}, nil
}

type peerListener struct {
	net.Listener
	guard *peerGuard
}

// Accept implements net.Listener.
func (l peerListener) Accept() (net.Conn, error) { return l.guard.track(l.Listener.Accept()) }

// followRevocations applies the revocations that the centre has sent to the region.
func (n *Node) followRevocations(ctx context.Context) {
	cache := settings.NewCache[identity.Revocation](identity.RevocationKind)
	var handed time.Time
	for ; ctx.Err() == nil; n.pause(ctx, n.cfg.TickEach) {
		n.store.View(func(s *fsm.State) { cache.Refresh(s) })
		revoked := identity.Revocations(cache.All())
		// A node that is revoked itself refuses nobody. A region whose certificates are all revoked then
		// keeps its majority and serves offline, whether or not the news arrived before its link ended.
		if revoked.Of(n.cfg.Node, n.issued) != nil {
			revoked = nil
		}
		n.peers.enforce(revoked)
		if n.uplink.Refusal().OnlyThisNode() && n.store.IsLeader() && time.Since(handed) > revokedHandoverEach {
			handed = time.Now()
			n.handOverRevoked(ctx)
		}
	}
}

// handOverRevoked lets another node lead. Only the leader has a link, so the others would never learn
// of its revocation.
func (n *Node) handOverRevoked(ctx context.Context) {
	if voters, err := n.store.Raft().Peers(); err != nil || len(voters) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, beforeRemoval)
	defer cancel()
	n.logger.Warn("this node gave up leadership, because its certificate is revoked", "error", n.Transfer(ctx, ""))
}
