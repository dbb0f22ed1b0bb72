package collector

import (
	"cmp"
	"encoding/binary"
	"net/netip"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

const (
	sideBuckets = 256
	maxSides    = 1 << 20 // that wait; then all are added
)

// side is an IPv4 flow of which only one address can be a subscriber's. Finding its holder and its sum is mostly waiting
// for memory, so such flows are sorted into buckets first: the subscribers of one bucket fit the processor's cache.
type side struct {
	near, far [4]byte
	from, to  int64
	up, down  uint64
}

// sides are the flows of one device that wait to be added.
type sides struct {
	buckets [sideBuckets][]side
}

// blocks has a bit for each IPv4 /16 in which somebody has an address.
type blocks [1 << 16 / 64]uint64

func blockOf(a netip.Addr) uint32 {
	b := a.As4()
	return uint32(b[0])<<8 | uint32(b[1])
}

func (x *blocks) fill(list []fsm.Holding) {
	*x = blocks{}
	for i := range list {
		if p := list[i].Prefix; p.Addr().Is4() {
			for n, first := uint32(0), blockOf(p.Masked().Addr()); n < 1<<max(16-p.Bits(), 0); n++ {
				x[(first+n)/64] |= 1 << ((first + n) % 64)
			}
		}
	}
}

func (x *blocks) has(a netip.Addr) bool { return x[blockOf(a)/64]>>(blockOf(a)%64)&1 != 0 }

func (c *Collector) putAside(d *device, s side) {
	if d.sides == nil {
		d.sides, c.aside = cmp.Or(c.spareSides, &sides{}), append(c.aside, d)
		c.spareSides = nil
	}
	bucket := &d.sides.buckets[binary.BigEndian.Uint32(s.near[:])>>4*2654435761>>24] // neighbours stay together
	*bucket = append(*bucket, s)
	if c.sides++; c.sides == maxSides {
		c.addSides()
	}
}

// addSides adds the flows that wait.
func (c *Collector) addSides() {
	for _, d := range c.aside {
		var n journal.FlowCounts
		holders := c.holders.At(d.exporter.nas)
		for i := range d.sides.buckets {
			for _, s := range d.sides.buckets[i] {
				if c.sums >= maxSums {
					n.Dropped++
				} else if !c.add(d, holders, netip.AddrFrom4(s.near), netip.AddrFrom4(s.far), &sum{from: s.from, to: s.to, up: s.up, down: s.down}) {
					journal.AddCount(&n.Unattributed, s.up+s.down)
				}
			}
			if d.sides.buckets[i] = d.sides.buckets[i][:0]; cap(d.sides.buckets[i]) > 2*maxSides/sideBuckets {
				d.sides.buckets[i] = nil
			}
		}
		c.spareSides, d.sides = cmp.Or(c.spareSides, d.sides), nil
		c.count(d, n)
	}
	c.aside, c.sides = nil, 0
}
