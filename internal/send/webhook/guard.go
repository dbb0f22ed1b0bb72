package webhook

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"
)

// MaxURL is the longest address, in bytes.
const MaxURL = 2000

// ErrPrivate is wrapped by each refusal of an address that is not public.
var ErrPrivate = errors.New("not a public address, and the configuration does not allow it")

// ErrSandbox is the refusal of every connection in a sandbox.
var ErrSandbox = errors.New("a sandbox connects to no outside service: its outbox has what would have been sent")

// Guard decides which addresses may be called: the public ones, and those in Allowed.
type Guard struct {
	Allowed []netip.Prefix
	// Sandbox makes Client and Dialer refuse every address. Check and CheckURL judge as in production.
	Sandbox bool
}

// Blocks of IANA's special-purpose registries that package netip counts as global unicast.
var (
	special = []netip.Prefix{
		netip.MustParsePrefix("0.0.0.0/8"),
		netip.MustParsePrefix("100.64.0.0/10"), // carrier-grade NAT
		netip.MustParsePrefix("192.0.0.0/24"),
		netip.MustParsePrefix("198.18.0.0/15"),
		netip.MustParsePrefix("240.0.0.0/4"),
		netip.MustParsePrefix("2001::/23"), // with Teredo, which embeds an IPv4 address
		netip.MustParsePrefix("2002::/16"), // 6to4, likewise
	}
	globalIPv6 = netip.MustParsePrefix("2000::/3")
	nat64      = netip.MustParsePrefix("64:ff9b::/96")
)

// Check returns an error unless addr may be called.
func (g Guard) Check(addr netip.Addr) error {
	addr = addr.Unmap().WithZone("")
	if nat64.Contains(addr) {
		addr = netip.AddrFrom4([4]byte(addr.AsSlice()[12:]))
	}
	contains := func(p netip.Prefix) bool { return p.Contains(addr) }
	public := addr.IsGlobalUnicast() && !addr.IsPrivate() && (addr.Is4() || globalIPv6.Contains(addr)) && !slices.ContainsFunc(special, contains)
	if public || slices.ContainsFunc(g.Allowed, contains) {
		return nil
	}
	return fmt.Errorf("%s is %w", addr, ErrPrivate)
}

// CheckURL checks an address when a user enters it. It resolves no name: Client checks what a name resolves to.
func (g Guard) CheckURL(text string) error {
	u, err := url.Parse(text)
	switch {
	case len(text) > MaxURL:
		return fmt.Errorf("the address is longer than %d bytes", MaxURL)
	case err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http":
		return errors.New("the address must begin with https:// or http:// and a host")
	case u.User != nil:
		return errors.New("the address must not hold a user name or password")
	}
	if addr, err := netip.ParseAddr(u.Hostname()); err == nil {
		return g.Check(addr)
	}
	if strings.EqualFold(strings.TrimSuffix(u.Hostname(), "."), "localhost") {
		return g.Check(netip.AddrFrom4([4]byte{127, 0, 0, 1}))
	}
	return nil
}

// Client returns a client that checks each address just before it connects, so a name that later resolves to a
// private address is refused too. It follows no redirect, and uses no proxy, which would hide the target.
func (g Guard) Client(timeout time.Duration) *http.Client {
	return &http.Client{
		Timeout: timeout,
		Transport: &http.Transport{
			DialContext: g.Dialer(timeout).DialContext, ForceAttemptHTTP2: true, TLSHandshakeTimeout: timeout,
			MaxIdleConns: 64, MaxIdleConnsPerHost: 8, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 64 << 10,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// Dialer returns a dialer that checks each address just before it connects.
func (g Guard) Dialer(timeout time.Duration) *net.Dialer {
	if g.Sandbox { // not even a name is looked up
		return &net.Dialer{
			Control: func(string, string, syscall.RawConn) error { return ErrSandbox },
			Resolver: &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
				return nil, ErrSandbox
			}},
		}
	}
	return &net.Dialer{Timeout: timeout, Control: func(_, address string, _ syscall.RawConn) error {
		target, err := netip.ParseAddrPort(address)
		if err != nil {
			return err
		}
		return g.Check(target.Addr())
	}}
}
