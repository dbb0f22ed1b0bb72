package pool

import (
	"math/bits"
	"net/netip"
	"slices"
	"strings"
)

// ShortestRoute is the length of the largest block that one subscriber is taken to hold.
const ShortestRoute = 8

// ParseRoute reads the destination of a route, such as "192.0.2.0/29 0.0.0.0 1" (RFC 2865 section 5.22) or
// "192.0.2.0 255.255.255.248". Without a length or a mask it is one address. A default route has no destination.
func ParseRoute(text string) (netip.Prefix, bool) {
	destination, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	p, err := netip.ParsePrefix(destination)
	if err == nil {
		return p.Masked(), p.Bits() >= ShortestRoute
	}
	addr, err := netip.ParseAddr(destination)
	if err != nil || addr.IsUnspecified() {
		return netip.Prefix{}, false
	}
	length := addr.BitLen()
	next, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	mask, _ := netip.ParseAddr(next)
	if addr.Is4() && mask.Is4() && mask.As4()[0] == 0xff {
		length = 0
		for _, b := range mask.As4() {
			length += bits.OnesCount8(b)
		}
	}
	return netip.PrefixFrom(addr, length).Masked(), true
}

// NetworksIn lists every address, prefix and routed block that lines of reply attributes can give a session.
func NetworksIn(lines []string) (list []netip.Prefix) {
	for _, line := range lines {
		name, value := splitLine(line)
		if name == "cisco-avpair" {
			name, value, _ = strings.Cut(value, "=")
			name, _, _ = strings.Cut(name, "#")
		}
		switch name {
		case "framed-ip-address", "framed-ipv6-address", "framed-ipv6-prefix", "delegated-ipv6-prefix",
			"framed-route", "framed-ipv6-route", "ip:route", "ipv6:route", "ipv6:prefix",
			"huawei-framed-ipv6-address", "alc-ipv6-address":
			p, ok := ParseRoute(value)
			if ok && p.Addr().IsGlobalUnicast() && !slices.Contains(list, p) && !asksNAS(p) {
				list = append(list, p)
			}
		}
	}
	return list
}

// longestSharedMask is the length up to which a Framed-IP-Netmask is taken to describe a network of many subscribers.
const longestSharedMask = 24

// MaskedBlock returns the block that a Framed-IP-Netmask among lines of reply attributes routes to a PPP line with an
// address.
func MaskedBlock(lines []string, address string) (netip.Prefix, bool) {
	for _, line := range lines {
		if name, mask := splitLine(line); name == "framed-ip-netmask" {
			p, ok := ParseRoute(address + " " + mask)
			return p, ok && p.Addr().Is4() && p.Bits() > longestSharedMask && !p.IsSingleIP()
		}
	}
	return netip.Prefix{}, false
}

// splitLine returns the attribute and the value of a line, in lower case and without a condition.
func splitLine(line string) (name, value string) {
	name, value, _ = strings.Cut(strings.ToLower(line), "=")
	name, value = strings.Trim(name, " \t+:"), strings.Trim(value, " \t\",")
	return name[strings.LastIndexAny(name, " :")+1:], value
}

// asksNAS reports whether an address tells the NAS to choose one (RFC 2865 section 5.8).
func asksNAS(p netip.Prefix) bool { return p.Addr() == netip.AddrFrom4([4]byte{255, 255, 255, 254}) }
