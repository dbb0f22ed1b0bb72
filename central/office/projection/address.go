package projection

import (
	"net/netip"
	"strings"
)

// NormalizeMAC writes a MAC address as aa:bb:cc:dd:ee:ff. It reads colons, hyphens, Cisco's dots and
// bare digits, and returns "" for any other text. Twelve decimal digits may also be a phone number.
func NormalizeMAC(text string) string {
	const digits = 12
	groups := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return r == ':' || r == '-' || r == '.' })
	hex := strings.Join(groups, "")
	if len(hex) != digits || strings.Trim(hex, "0123456789abcdef") != "" {
		return ""
	}
	for _, g := range groups {
		if len(g)*len(groups) != digits || len(g)%2 != 0 { // 192.168.100.200 has twelve digits too
			return ""
		}
	}
	return strings.Join([]string{hex[:2], hex[2:4], hex[4:6], hex[6:8], hex[8:10], hex[10:]}, ":")
}

// parseNetwork reads a prefix, or an address as a prefix of full length.
func parseNetwork(text string) (netip.Prefix, bool) {
	if p, err := netip.ParsePrefix(text); err == nil {
		return p.Masked(), true
	}
	ip, err := netip.ParseAddr(text)
	ip = ip.Unmap().WithZone("")
	return netip.PrefixFrom(ip, ip.BitLen()), err == nil && !ip.IsUnspecified()
}

// networksAround lists every value of session_addresses.network that contains ip. A lookup is then a
// few probes of an ordinary index, on either database.
func networksAround(ip netip.Addr) []string {
	const shortestPrefix = 16
	ip = ip.Unmap().WithZone("")
	out := []string{netip.PrefixFrom(ip, ip.BitLen()).String()}
	for bits := shortestPrefix; ip.Is6() && bits < ip.BitLen(); bits++ {
		out = append(out, netip.PrefixFrom(ip, bits).Masked().String())
	}
	return out
}
