package pool

import (
	"net/netip"
	"strings"
)

// Fixed is an IPv6 prefix or address that a subscription's own reply attributes give it. No pool may give it out.
type Fixed struct {
	Prefix netip.Prefix
	Family Family
	Always bool // every login gets it, in place of the pool's prefix of that family
}

// FixedIn finds them in lines such as `Delegated-IPv6-Prefix = 2001:db8:100::/56`.
func FixedIn(lines []string) (list []Fixed) {
	for _, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		name, value = strings.ToLower(strings.TrimSpace(strings.TrimRight(name, "+:"))), strings.Trim(value, " \t\",")
		f := Fixed{Family: IPv6, Always: true}
		if condition, rest, found := strings.Cut(name, ":"); found && strings.HasPrefix(condition, "if ") {
			name, f.Always = strings.TrimSpace(rest), false
		}
		switch name {
		case "delegated-ipv6-prefix":
			f.Family = Delegated
		case "framed-ipv6-address":
			value, f.Always = value+"/128", false
		case "framed-ipv6-prefix":
		default:
			continue
		}
		if p, err := netip.ParsePrefix(value); err == nil && p.Addr().Is6() {
			f.Prefix = p.Masked()
			list = append(list, f)
		}
	}
	return list
}

// PrefixesIn lists the IPv6 prefixes and the routes in such lines.
func PrefixesIn(lines []string) (list []netip.Prefix) {
	for _, f := range FixedIn(lines) {
		list = append(list, f.Prefix)
	}
	for _, line := range lines {
		name, route, _ := strings.Cut(line, "=")
		if name = strings.ToLower(strings.Trim(name, " \t+:")); name != "framed-route" && name != "framed-ipv6-route" {
			continue
		}
		route, _, _ = strings.Cut(strings.Trim(route, " \t\","), " ")
		if p, err := netip.ParsePrefix(route); err == nil && p.Bits() > 0 {
			list = append(list, p.Masked())
		}
	}
	return list
}
