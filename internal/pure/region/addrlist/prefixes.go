package addrlist

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

func ofVersion(all []netip.Prefix, ipv4 bool) []netip.Prefix {
	return slices.DeleteFunc(slices.Clone(all), func(p netip.Prefix) bool { return p.Addr().Is4() != ipv4 })
}

// outermost sorts prefixes in place, and drops those that another one contains.
func outermost(all []netip.Prefix) []netip.Prefix {
	slices.SortFunc(all, func(a, b netip.Prefix) int { return cmp.Or(a.Addr().Compare(b.Addr()), a.Bits()-b.Bits()) })
	kept := all[:0]
	for _, p := range all {
		if len(kept) == 0 || !kept[len(kept)-1].Overlaps(p) {
			kept = append(kept, p)
		}
	}
	return kept
}

// appendGaps appends the parts of a network that no known prefix has. known is a result of outermost.
func appendGaps(gaps []netip.Prefix, network netip.Prefix, known []netip.Prefix) []netip.Prefix {
	i, overlaps := slices.BinarySearchFunc(known, network, func(p, network netip.Prefix) int {
		if p.Overlaps(network) {
			return 0
		}
		return p.Addr().Compare(network.Addr())
	})
	if !overlaps {
		return append(gaps, network)
	}
	if known[i].Bits() <= network.Bits() {
		return gaps
	}
	bits, raw := network.Bits(), network.Addr().AsSlice()
	raw[bits/8] |= 0x80 >> (bits % 8)
	upper, _ := netip.AddrFromSlice(raw) // it has the length of an address
	gaps = appendGaps(gaps, netip.PrefixFrom(network.Addr(), bits+1), known)
	return appendGaps(gaps, netip.PrefixFrom(upper, bits+1), known)
}

func join(all []netip.Prefix, separator string) string {
	texts := make([]string, len(all))
	for i, p := range all {
		texts[i] = p.String()
	}
	return strings.Join(texts, separator)
}
