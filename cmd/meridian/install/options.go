package install

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"strings"
	"syscall"

	"meridian/central/api"
	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/internal/pure/money"
	"meridian/replication/identity"
)

// The default ports.
const (
	portAuth      = 1812
	portLink      = 7000
	portRaft      = 7001
	portForward   = 7002
	portEnrolment = 7010
	portGossip    = 7946
	portAPI       = 8080
	portNodeAPI   = 8090
)

const loopback = "127.0.0.1"

// Options are the flags that a directory remembers. An empty field keeps the
// remembered value, or takes the default on the first run.
type Options struct {
	Currency  string `json:"currency,omitempty"`
	Zone      string `json:"zone,omitempty"`
	Host      string `json:"host,omitempty"`      // this machine's IP for other Meridian machines
	Advertise string `json:"advertise,omitempty"` // the centre's name or address as nodes see it
	API       string `json:"api,omitempty"`       // IP:port
	RADIUS    string `json:"radius,omitempty"`    // IP:port of authentication; accounting is the next port

	Site        string `json:"site,omitempty"`
	SiteAddress string `json:"site_address,omitempty"`

	// PortShift is added to the ports on Host. It lets a sandbox run the nodes of several regions on one address.
	PortShift int `json:"port_shift,omitempty"`
}

// Normalise checks the given fields and completes addresses with their default ports.
func (o Options) Normalise() (Options, error) {
	var faults []error
	check := func(ok bool, flag, value, remedy string) {
		if value != "" && !ok {
			faults = append(faults, fmt.Errorf("--%s is %q: %s", flag, value, remedy))
		}
	}
	o.Currency = strings.ToUpper(o.Currency)
	check(api.Installation{Currency: money.Currency(o.Currency)}.Validate() == nil, "currency", o.Currency, "use an ISO 4217 code, such as EUR")
	check(api.Installation{Zone: o.Zone}.Validate() == nil, "zone", o.Zone, "use an IANA time zone, such as Europe/Berlin")
	host, err := netip.ParseAddr(o.Host)
	check(err == nil && !host.IsUnspecified(), "host", o.Host, "give one IP address of this machine that the other machines can reach")
	check(net.ParseIP(o.Advertise) != nil || isHostName(o.Advertise), "advertise", o.Advertise, "give a host name or an IP address, without a port")
	check(identity.ValidName(o.Site), "site", o.Site, "use 1 to 63 lower-case letters, digits and hyphens")
	var ok bool
	o.API, ok = withPort(o.API, portAPI)
	check(ok, "api", o.API, "write IP or IP:port, such as 0.0.0.0:8080")
	o.RADIUS, ok = withPort(o.RADIUS, portAuth)
	check(ok, "radius", o.RADIUS, "write IP or IP:port, such as 0.0.0.0:1812")
	if len(faults) > 0 {
		return o, exitcode.Misuse("%w", errors.Join(faults...))
	}
	return o, nil
}

func (o Options) hasNodeFlags() bool { return o.RADIUS != "" || o.Site != "" || o.SiteAddress != "" }

// checkSite is for complete options, because the site's address depends on --radius.
func (o Options) checkSite() error {
	if _, err := config.ParseSiteAddress(o.SiteAddress, o.RADIUS); err != nil {
		return exitcode.Misuse("--site-address is %q, with --radius %s: %w", o.SiteAddress, o.RADIUS, err)
	}
	return nil
}

func isHostName(s string) bool {
	return len(s) <= 253 && strings.Trim(strings.ToLower(s), "abcdefghijklmnopqrstuvwxyz0123456789-.") == ""
}

func withPort(s string, port uint16) (string, bool) {
	if ip, err := netip.ParseAddr(s); err == nil {
		return netip.AddrPortFrom(ip, port).String(), true
	}
	at, err := netip.ParseAddrPort(s)
	return s, err == nil && at.Port() > 0 && at.Port() < math.MaxUint16
}

// over returns o with its empty fields taken from base.
func (o Options) over(base Options) Options {
	return Options{
		Currency: cmp.Or(o.Currency, base.Currency), Zone: cmp.Or(o.Zone, base.Zone), Host: cmp.Or(o.Host, base.Host),
		Advertise: cmp.Or(o.Advertise, base.Advertise), API: cmp.Or(o.API, base.API), RADIUS: cmp.Or(o.RADIUS, base.RADIUS),
		PortShift: cmp.Or(o.PortShift, base.PortShift), Site: cmp.Or(o.Site, base.Site),
		SiteAddress: cmp.Or(o.SiteAddress, base.SiteAddress),
	}
}

// withDefaults completes the options of a new directory.
func (o Options) withDefaults(kind Kind) Options {
	o.Host = cmp.Or(o.Host, loopback)
	if kind != Node {
		o = o.over(Options{Currency: "EUR", Zone: "UTC", API: hostPort(loopback, portAPI)})
	}
	if kind != Centre {
		o = o.over(Options{RADIUS: o.at(portAuth)})
	}
	return o
}

func hostPort(host string, port int) string { return net.JoinHostPort(host, fmt.Sprint(port)) }

func (o Options) at(port int) string { return hostPort(o.Host, port+o.PortShift) }

func (o Options) accounting() string {
	auth := netip.MustParseAddrPort(o.RADIUS)
	return netip.AddrPortFrom(auth.Addr(), auth.Port()+1).String()
}

func (o Options) nodeAddresses() enrolment.Addresses {
	return enrolment.Addresses{Raft: o.at(portRaft), Forward: o.at(portForward), Gossip: o.at(portGossip),
		API: o.at(portNodeAPI), APITLS: !net.ParseIP(o.Host).IsLoopback()}
}

// localURL returns the URL by which this machine reaches a listener.
func localURL(listen string, tls bool) string {
	if host, port, err := net.SplitHostPort(listen); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		listen = net.JoinHostPort(loopback, port)
	}
	if tls {
		return "https://" + listen
	}
	return "http://" + listen
}

// listener is an address that a part will bind, and the flag that moves it.
type listener struct{ network, address, flag string }

func nodeListeners(a enrolment.Addresses, auth, acct string) []listener {
	return []listener{
		{"udp", auth, "--radius"}, {"udp", acct, "--radius"},
		{"tcp", a.Raft, "--host"}, {"tcp", a.Forward, "--host"}, {"tcp", a.Gossip, "--host"}, {"udp", a.Gossip, "--host"}, {"tcp", a.API, "--host"},
	}
}

// checkFree reports, before anything starts, the first address of each flag that
// cannot be bound.
func checkFree(ctx context.Context, listeners []listener) error {
	var faults []error
	reported := map[string]bool{}
	for _, l := range listeners {
		if l.address == "" || reported[l.flag] {
			continue
		}
		err := l.try(ctx)
		switch {
		case err == nil:
			continue
		case errors.Is(err, syscall.EADDRINUSE):
			err = fmt.Errorf("%s address %s is in use: stop the program that uses it, or choose another address with %s", l.network, l.address, l.flag)
		case errors.Is(err, syscall.EADDRNOTAVAIL):
			err = fmt.Errorf("%s is not an address of this machine: correct %s", l.address, l.flag)
		default:
			err = fmt.Errorf("%w: correct %s", err, l.flag)
		}
		faults, reported[l.flag] = append(faults, err), true
	}
	if len(faults) > 0 {
		return exitcode.Missing("%w", errors.Join(faults...))
	}
	return nil
}

func (l listener) try(ctx context.Context) error {
	var lc net.ListenConfig
	if l.network == "udp" {
		conn, err := lc.ListenPacket(ctx, l.network, l.address)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	bound, err := lc.Listen(ctx, l.network, l.address)
	if err != nil {
		return err
	}
	return bound.Close()
}

// listeners returns what a directory of this kind binds with these options.
func (o Options) listeners(kind Kind) (all []listener) {
	if kind != Node {
		all = []listener{{"tcp", o.API, "--api"}, {"tcp", o.at(portLink), "--host"}, {"tcp", o.at(portEnrolment), "--host"}}
	}
	if kind != Centre {
		all = append(all, nodeListeners(o.nodeAddresses(), o.RADIUS, o.accounting())...)
	}
	return all
}
