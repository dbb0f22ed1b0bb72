package flowrule

import (
	"encoding/binary"
	"maps"
	"net/netip"
	"slices"
)

// Index finds the value of the longest prefix around an address. It never changes.
type Index struct {
	// The address space is cut into ranges, each with one value.
	starts4          []uint32
	starts6          []netip.Addr
	values4, values6 []uint8
	first4           []uint32 // by the upper 16 bits, the range in which that block begins; nil for few ranges
}

// NewIndex makes an index. An address outside all prefixes has the value 0.
func NewIndex(values map[netip.Prefix]uint8) *Index {
	all := slices.SortedFunc(maps.Keys(values), netip.Prefix.Compare) // IPv4 first, and a prefix before those in it
	n4 := len(all)
	if i := slices.IndexFunc(all, func(p netip.Prefix) bool { return p.Addr().Is6() }); i >= 0 {
		n4 = i
	}
	x := &Index{}
	var starts []netip.Addr
	starts, x.values4 = ranges(netip.IPv4Unspecified(), all[:n4], values)
	x.starts6, x.values6 = ranges(netip.IPv6Unspecified(), all[n4:], values)
	for _, a := range starts {
		x.starts4 = append(x.starts4, number(a))
	}
	if len(starts) > 256 {
		x.first4 = make([]uint32, 1<<16+1)
		for block := range 1 << 16 {
			x.first4[block] = uint32(rangeOf(slices.BinarySearch(x.starts4, uint32(block)<<16)))
		}
		x.first4[1<<16] = uint32(len(starts) - 1)
	}
	return x
}

func ranges(zero netip.Addr, sorted []netip.Prefix, of map[netip.Prefix]uint8) (starts []netip.Addr, values []uint8) {
	starts, values = []netip.Addr{zero}, []uint8{0}
	var open []netip.Prefix
	begin := func(a netip.Addr) {
		if a != starts[len(starts)-1] {
			starts, values = append(starts, a), append(values, 0)
		}
		if values[len(values)-1] = 0; len(open) > 0 {
			values[len(values)-1] = of[open[len(open)-1]]
		}
	}
	for _, p := range append(slices.Clip(sorted), netip.Prefix{}) { // the last one closes all
		for len(open) > 0 && !open[len(open)-1].Contains(p.Addr()) {
			next := after(open[len(open)-1])
			if open = open[:len(open)-1]; next.IsValid() {
				begin(next)
			}
		}
		if p.IsValid() {
			open = append(open, p)
			begin(p.Addr())
		}
	}
	return starts, values
}

// after returns the first address behind a prefix, or the zero Addr at the end of the address space.
func after(p netip.Prefix) netip.Addr {
	b := p.Addr().AsSlice()
	for bit := p.Bits(); bit < 8*len(b); bit++ {
		b[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(b)
	return last.Next()
}

func number(a netip.Addr) uint32 {
	b := a.As4()
	return binary.BigEndian.Uint32(b[:])
}

func rangeOf(i int, exact bool) int {
	if exact {
		return i
	}
	return i - 1
}

// Find returns the value of a valid address.
func (x *Index) Find(a netip.Addr) uint8 {
	if !a.Is4() {
		return x.values6[rangeOf(slices.BinarySearchFunc(x.starts6, a, netip.Addr.Compare))]
	}
	n, from, to := number(a), 0, len(x.starts4)
	if x.first4 != nil {
		from, to = int(x.first4[n>>16]), int(x.first4[n>>16+1])+1
	}
	return x.values4[from+rangeOf(slices.BinarySearch(x.starts4[from:to], n))]
}
