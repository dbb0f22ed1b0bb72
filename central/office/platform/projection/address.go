package projection

import (
	"net/netip"
	"strings"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/pool"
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

// macOf returns the MAC address in a Calling-Station-Id. Twelve bare digits count only if one of them
// is a letter or the first is 0: otherwise they may be a caller's number.
func macOf(station string) string {
	if strings.Trim(station, "0123456789") == "" && !strings.HasPrefix(station, "0") {
		return ""
	}
	return NormalizeMAC(station)
}

// setAddresses sorts addresses and prefixes into the session's fields, and returns them as networks.
func (s *Session) setAddresses(texts []string) (networks []string) {
	var prefixes []string
	for _, text := range texts {
		p, ok := ParseNetwork(text)
		switch {
		case !ok:
			continue
		case p.Addr().Is4():
			s.IPv4 = p.Addr().String()
		case p.IsSingleIP() && !strings.Contains(text, "/"):
			s.IPv6 = p.Addr().String()
		default:
			prefixes = append(prefixes, p.String())
		}
		networks = append(networks, p.String())
	}
	s.IPv6Prefixes = strings.Join(prefixes, " ")
	return networks
}

// ParseNetwork reads a prefix, or an address as a prefix of full length.
func ParseNetwork(text string) (netip.Prefix, bool) {
	if p, err := netip.ParsePrefix(text); err == nil {
		return p.Masked(), true
	}
	ip, err := netip.ParseAddr(text)
	ip = ip.Unmap().WithZone("")
	return netip.PrefixFrom(ip, ip.BitLen()), err == nil && !ip.IsUnspecified()
}

const (
	// mostUnknown is how slow a clock is taken to be at most, in seconds, if that could not be measured.
	mostUnknown = 3600
	// mostError bounds a stored error, in seconds, so that no date overflows.
	mostError = 100 * 365 * 86400
)

// ClockOf returns the part of a region's measurement that the lookup uses.
func ClockOf(k journal.Clock) journal.Clock {
	if k.Unknown {
		return journal.Clock{Least: min(max(k.Least, -mostUnknown), 0), Unknown: true}
	}
	return journal.Clock{Least: min(max(k.Least, -mostError), mostError), Most: min(max(k.Most, -mostError), mostError)}
}

// NetworksAround lists every value of session_addresses.network that contains ip. A lookup is then a
// few probes of an ordinary index, on either database.
func NetworksAround(ip netip.Addr) []string {
	ip = ip.Unmap().WithZone("")
	out := []string{netip.PrefixFrom(ip, ip.BitLen()).String()}
	for bits := pool.ShortestRoute; bits < ip.BitLen(); bits++ {
		out = append(out, netip.PrefixFrom(ip, bits).Masked().String())
	}
	return out
}
