package throttle

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// BehindProxies makes a request's RemoteAddr that of the client, if it came through trusted proxies.
// Otherwise all clients of a proxy would share one address, and so one limit.
func BehindProxies(trusted []netip.Prefix, next http.Handler) http.Handler {
	if len(trusted) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if peer, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
			r = r.WithContext(r.Context())
			r.RemoteAddr = net.JoinHostPort(client(trusted, peer.Addr(), r.Header.Values("X-Forwarded-For")).String(), "0")
		}
		next.ServeHTTP(w, r)
	})
}

// client walks X-Forwarded-For from the right, while trusted proxies wrote it. The rest is the
// client's own claim.
func client(trusted []netip.Prefix, addr netip.Addr, forwarded []string) netip.Addr {
	addr = addr.Unmap().WithZone("")
	for _, hop := range slices.Backward(strings.Split(strings.Join(forwarded, ","), ",")) {
		if !slices.ContainsFunc(trusted, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			break
		}
		hop = strings.TrimSpace(hop)
		next, err := netip.ParseAddr(hop)
		if err != nil {
			withPort, err := netip.ParseAddrPort(hop)
			if err != nil {
				break
			}
			next = withPort.Addr()
		}
		addr = next.Unmap().WithZone("")
	}
	return addr
}
