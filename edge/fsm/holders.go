package fsm

import (
	"cmp"
	"math"
	"net/netip"
	"slices"
)

// Holders tells who had an address at a time. It never changes, so any number of goroutines may read it without a lock.
type Holders struct {
	byNAS map[string]*NASHolders
	fixed *NASHolders
}

// NASHolders are the holders of the addresses behind one NAS.
type NASHolders struct {
	v4    map[uint64][]Holding // by v4Key
	v6    map[netip.Prefix][]Holding
	bits4 []int // lengths in use, the longest first
	bits6 []int
	fixed *NASHolders // asked when no session had the address
}

func v4Key(a netip.Addr, bits int) uint64 {
	b := a.As4()
	n := uint64(b[0])<<24 | uint64(b[1])<<16 | uint64(b[2])<<8 | uint64(b[3])
	return n>>(32-bits)<<8 | uint64(bits)
}

func newNASHolders(fixed *NASHolders) *NASHolders {
	return &NASHolders{v4: map[uint64][]Holding{}, v6: map[netip.Prefix][]Holding{}, fixed: fixed}
}

// NewHolders makes the table of what State.Holdings has listed. It takes the list over.
func NewHolders(list []Holding) *Holders {
	slices.SortFunc(list, func(a, b Holding) int {
		if a.NAS != b.NAS {
			return cmp.Compare(a.NAS, b.NAS)
		}
		if order := a.Prefix.Addr().Compare(b.Prefix.Addr()); order != 0 {
			return order
		}
		return cmp.Or(a.Prefix.Bits()-b.Prefix.Bits(), cmp.Compare(a.From, b.From), cmp.Compare(a.Until, b.Until))
	})
	t := &Holders{byNAS: map[string]*NASHolders{}, fixed: newNASHolders(nil)}
	t.byNAS[""] = t.fixed
	for len(list) > 0 {
		h, n := &list[0], 1
		for n < len(list) && list[n].Prefix == h.Prefix && list[n].NAS == h.NAS {
			n++
		}
		x := t.byNAS[h.NAS]
		if x == nil {
			x = newNASHolders(t.fixed)
			t.byNAS[h.NAS] = x
		}
		x.add(list[:n:n])
		list = list[n:]
	}
	return t
}

// add files the holdings of one prefix, which are in the order of their times.
func (x *NASHolders) add(list []Holding) {
	for i := 1; i < len(list); i++ {
		switch before, h := &list[i-1], &list[i]; {
		case h.NAS == "" && before.Until != math.MaxInt64: // a fixed address is the next holder's from then on
			h.From = before.Until + 1
		case before.left && !h.moved && before.Heard < h.From: // it was given up before the next session began
			before.Until = min(before.Until, h.From-1)
		case h.moved && !before.left && before.Until < h.Heard: // it was taken after the session before had ended
			h.From = max(h.From, before.Until+1)
		case h.NAS != "" && before.Until == math.MaxInt64 && h.Until < before.Heard: // an older session has moved to the address
			if before.Subscription != h.Subscription {
				before.From = h.Until + 1
			}
		case h.NAS != "" && before.Until == math.MaxInt64 && (before.Subscription != h.Subscription || h.Until == math.MaxInt64): // its Stop may be lost
			before.Until = before.Heard
		}
	}
	p, bits := list[0].Prefix, &x.bits6
	if p.Addr().Is4() {
		x.v4[v4Key(p.Addr(), p.Bits())], bits = list, &x.bits4
	} else {
		x.v6[p] = list
	}
	if i, found := slices.BinarySearchFunc(*bits, p.Bits(), func(a, b int) int { return b - a }); !found {
		*bits = slices.Insert(*bits, i, p.Bits())
	}
}

// At returns the holders behind a NAS. It is never nil.
func (t *Holders) At(nas string) *NASHolders { return cmp.Or(t.byNAS[nas], t.fixed) }

// Find returns the holding to which a flow between two times belongs, in Unix seconds. It is nil if nobody had the
// address then, or if several did: then changed is true. A session wins over a fixed address, and a longer prefix over
// a shorter one.
func (x *NASHolders) Find(a netip.Addr, from, to int64) (h *Holding, changed bool) {
	if a.Is4() {
		for _, bits := range x.bits4 {
			if h, changed = during(x.v4[v4Key(a, bits)], from, to); h != nil || changed {
				return h, changed
			}
		}
	} else {
		for _, bits := range x.bits6 {
			if h, changed = during(x.v6[netip.PrefixFrom(a, bits).Masked()], from, to); h != nil || changed {
				return h, changed
			}
		}
	}
	if x.fixed == nil {
		return nil, false
	}
	return x.fixed.Find(a, from, to)
}

// holderSlack is the seconds by which a flow may begin before its holder's session. An earlier one was somebody else's
// at first, who may not be known.
const holderSlack = 30

// during finds the one holder during a flow. A flow may end after the session: the far end goes on sending for a while.
func during(list []Holding, from, to int64) (found *Holding, changed bool) {
	for i := range list {
		switch h := &list[i]; {
		case h.From > to || h.Until < from:
		case found == nil && from < h.From-holderSlack, found != nil && found.Subscription != h.Subscription:
			return nil, true
		default:
			found = h
		}
	}
	return found, false
}
