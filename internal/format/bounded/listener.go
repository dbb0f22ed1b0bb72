package bounded

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
)

// Source returns what counts as one address: an IPv4 address, or an IPv6 /64, which one customer usually has whole.
func Source(remote net.Addr) netip.Prefix {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return netip.Prefix{}
	}
	ip := tcp.AddrPort().Addr().Unmap().WithZone("")
	return netip.PrefixFrom(ip, min(ip.BitLen(), 64)).Masked()
}

// PerAddress returns a listener that closes a new connection at once if its Source already has most open ones, and
// counts it in refused. Connections from the exempt networks, such as reverse proxies, are not limited.
func PerAddress(l net.Listener, most int, refused *atomic.Uint64, exempt ...netip.Prefix) net.Listener {
	return &addressLimit{Listener: l, most: most, refused: refused, exempt: exempt, open: map[netip.Prefix]int{}}
}

type addressLimit struct {
	net.Listener
	most    int
	refused *atomic.Uint64
	exempt  []netip.Prefix

	mu   sync.Mutex
	open map[netip.Prefix]int
}

func (l *addressLimit) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		tcp, ok := c.(*net.TCPConn)
		if !ok || l.isExempt(tcp) {
			return c, nil
		}
		if source := Source(c.RemoteAddr()); l.enter(source) {
			return &countedConn{tcp, sync.OnceFunc(func() { l.leave(source) })}, nil
		}
		l.refused.Add(1)
		_ = c.Close() // nothing was written
	}
}

func (l *addressLimit) isExempt(c *net.TCPConn) bool {
	remote, ok := c.RemoteAddr().(*net.TCPAddr)
	return ok && slices.ContainsFunc(l.exempt, func(p netip.Prefix) bool {
		return p.Contains(remote.AddrPort().Addr().Unmap().WithZone(""))
	})
}

func (l *addressLimit) enter(source netip.Prefix) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[source] >= l.most {
		return false
	}
	l.open[source]++
	return true
}

func (l *addressLimit) leave(source netip.Prefix) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[source]--; l.open[source] == 0 {
		delete(l.open, source)
	}
}

// countedConn keeps the methods of a TCP connection, such as CloseWrite, which net/http looks for.
type countedConn struct {
	*net.TCPConn
	leave func()
}

func (c *countedConn) Close() error {
	defer c.leave()
	return c.TCPConn.Close()
}
