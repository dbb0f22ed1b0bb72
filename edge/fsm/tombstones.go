package fsm

import (
	"cmp"
	"math/bits"
	"slices"

	"meridian/internal/pure/canon"
)

// tombstones are all tombstones, ascending by key and start, in leaves of at most
// mostInLeaf. A leaf is copied before it is changed when a Frozen has it, so that what
// is being written stays as it was. Those whose hour has come are as good as gone; ticks
// take them away, some leaves at a time.
type tombstones struct {
	first  []uint64 // key from which on each leaf has them; 0 of the first
	leaves []*leaf
	dying  map[uint32]int // how many are forgotten at each hour to come
	hour   uint32         // of region time
	live   int
	gen    uint32 // rises with each Frozen
	sweep  int    // leaf that is looked through next
}

type leaf struct {
	of   []tombstone
	gen  uint32
	next uint32 // hour at which the first of them is forgotten
}

const (
	mostInLeaf = 128
	moreInLeaf = 6  // room that a full leaf gets
	sweepEach  = 64 // leaves that a tick looks at
)

func newTombstones() tombstones { return tombstones{dying: map[uint32]int{}} }

// compare orders tombstones as they are kept and written.
func (t *tombstone) compare(key uint64, start uint32) int {
	return cmp.Or(cmp.Compare(t.key, key), cmp.Compare(t.start, start))
}

// at is the leaf that holds a key's first tombstone, if any does.
func (x *tombstones) at(key uint64) int {
	i, _ := slices.BinarySearch(x.first, key)
	return max(i-1, 0)
}

// each walks the tombstones of a key, by start. They are not to be changed.
func (x *tombstones) each(key uint64, fn func(*tombstone)) {
	for i := x.at(key); i < len(x.leaves); i++ {
		of := x.leaves[i].of
		k, _ := slices.BinarySearchFunc(of, key, func(t tombstone, key uint64) int { return t.compare(key, 0) })
		for ; k < len(of); k++ {
			if of[k].key != key {
				return
			}
			if of[k].hour() > x.hour {
				fn(&of[k])
			}
		}
	}
}

func (x *tombstones) get(key uint64, start uint32) (found *tombstone) {
	x.each(key, func(t *tombstone) {
		if t.start == start {
			found = t
		}
	})
	return found
}

// all walks them in order.
func (x *tombstones) all(fn func(*tombstone)) {
	f := frozenTombstones{leaves: x.leaves, hour: x.hour, top: ^uint64(0)}
	f.each(fn)
}

// put adds a tombstone, or takes the place of the one that has its key and start.
func (x *tombstones) put(t tombstone) {
	if t.hour() <= x.hour {
		return
	}
	x.live++
	x.dying[t.hour()]++
	if len(x.leaves) == 0 {
		x.leaves, x.first = []*leaf{{gen: x.gen, next: t.hour()}}, []uint64{0}
	}
	i := x.at(t.key)
	for i+1 < len(x.leaves) && x.leaves[i+1].of[0].compare(t.key, t.start) <= 0 {
		i++
	}
	l := x.own(i)
	k, there := slices.BinarySearchFunc(l.of, t, func(have, t tombstone) int { return have.compare(t.key, t.start) })
	l.next = min(l.next, t.hour())
	if there {
		x.bye(&l.of[k])
		l.of[k] = t
		return
	}
	if len(l.of) == cap(l.of) {
		l.of = append(make([]tombstone, 0, len(l.of)+moreInLeaf), l.of...)
	}
	l.of = slices.Insert(l.of, k, t)
	if len(l.of) > mostInLeaf {
		half := len(l.of) / 2
		upper := &leaf{of: append(make([]tombstone, 0, len(l.of)-half+moreInLeaf), l.of[half:]...), gen: x.gen, next: l.next}
		l.of = append(make([]tombstone, 0, half+moreInLeaf), l.of[:half]...)
		x.leaves = slices.Insert(x.leaves, i+1, upper)
		x.first = slices.Insert(x.first, i+1, upper.of[0].key)
	}
}

// own makes a leaf one that no Frozen has.
func (x *tombstones) own(i int) *leaf {
	l := x.leaves[i]
	if l.gen != x.gen {
		l = &leaf{of: append(make([]tombstone, 0, len(l.of)+moreInLeaf), l.of...), gen: x.gen, next: l.next}
		x.leaves[i] = l
	}
	return l
}

// bye takes one off the counts that has not been taken off by its hour.
func (x *tombstones) bye(t *tombstone) {
	if h := t.hour(); h > x.hour {
		x.live--
		if x.dying[h]--; x.dying[h] == 0 {
			delete(x.dying, h)
		}
	}
}

// pass moves to an instant of region time, Unix seconds, and takes away some of those
// that are forgotten by then. What is there does not depend on how much was taken away.
func (x *tombstones) pass(now int64) {
	for h := uint32(min(max(now/3600, 0), mostTombHour)); x.hour < h; {
		if len(x.dying) == 0 {
			x.hour = h
			break
		}
		x.hour++
		x.live -= x.dying[x.hour]
		delete(x.dying, x.hour)
	}
	for range min(sweepEach, len(x.leaves)) {
		if x.sweep >= len(x.leaves) {
			x.sweep = 0
		}
		if len(x.leaves) > 0 && !x.sweepLeaf(x.sweep) {
			x.sweep++
		}
	}
}

// sweepLeaf takes the forgotten out of a leaf and tells whether it is gone with them.
func (x *tombstones) sweepLeaf(i int) bool {
	l := x.leaves[i]
	if l.next > x.hour {
		return false
	}
	kept, next := make([]tombstone, 0, len(l.of)), uint32(mostTombHour)
	for _, t := range l.of {
		if t.hour() > x.hour {
			kept, next = append(kept, t), min(next, t.hour())
		}
	}
	if len(kept) == 0 {
		x.leaves, x.first = slices.Delete(x.leaves, i, i+1), slices.Delete(x.first, i, i+1)
		if len(x.first) > 0 {
			x.first[0] = 0
		}
		return true
	}
	x.leaves[i] = &leaf{of: append(make([]tombstone, 0, len(kept)+moreInLeaf), kept...), gen: x.gen, next: next}
	return false
}

// frozenTombstones are the tombstones as they were, of a range of keys.
type frozenTombstones struct {
	leaves   []*leaf
	hour     uint32
	low, top uint64 // keys from low on, to top inclusive
}

// freeze notes the share-th of in equal ranges of keys.
func (x *tombstones) freeze(share, in uint32) frozenTombstones {
	x.gen++
	f := frozenTombstones{hour: x.hour, top: ^uint64(0)}
	if in > 1 {
		f.low, _ = bits.Div64(uint64(share), 0, uint64(in))
		if share+1 < in {
			f.top, _ = bits.Div64(uint64(share+1), 0, uint64(in))
			f.top--
		}
	}
	from := x.at(f.low)
	to, _ := slices.BinarySearch(x.first, f.top)
	for to < len(x.first) && x.first[to] <= f.top {
		to++
	}
	f.leaves = slices.Clone(x.leaves[min(from, to):to])
	return f
}

func (f *frozenTombstones) each(fn func(*tombstone)) {
	for _, l := range f.leaves {
		for k := range l.of {
			if t := &l.of[k]; t.hour() > f.hour && t.key >= f.low && t.key <= f.top {
				fn(t)
			}
		}
	}
}

// write needs no guard: nobody changes the leaves.
func (f *frozenTombstones) write(w *itemWriter) {
	n, last := 0, uint64(0)
	f.each(func(*tombstone) { n++ })
	w.w.Uvarint(uint64(n))
	f.each(func(t *tombstone) {
		w.w.Uvarint(t.key - last)
		last = t.key
		w.w.Uvarint(uint64(t.start))
		w.w.Uvarint(uint64(t.seconds))
		w.w.B = append(w.w.B, t.octets[:]...)
		w.w.B = append(w.w.B, t.forget[:]...)
		w.w.Bool(t.sale)
		if len(w.w.B) > 1<<16 {
			w.flush()
		}
	})
	w.flush()
}

func (s *State) loadTombstones(r *canon.Reader) {
	s.tombs.pass(s.seconds())
	var last tombstone
	for n := r.Count(19); n > 0; n-- {
		t := tombstone{key: last.key + r.Uvarint()}
		start, seconds := r.Uvarint(), r.Uvarint()
		t.start, t.seconds = uint32(start), uint32(seconds)
		for i := range t.octets {
			t.octets[i] = r.Byte()
		}
		for i := range t.forget {
			t.forget[i] = r.Byte()
		}
		t.sale = r.Bool()
		if r.Err() != nil {
			return
		}
		if uint64(t.start) != start || uint64(t.seconds) != seconds || t.key < last.key || t.hour() <= s.tombs.hour || last.hour() != 0 && last.compare(t.key, t.start) >= 0 {
			r.Fail("a tombstone is out of place: the dump is damaged")
			return
		}
		s.tombs.add(t)
		last = t
	}
}

// add puts one behind all others: a leaf that is read is filled to three quarters.
func (x *tombstones) add(t tombstone) {
	if n := len(x.leaves); n == 0 || len(x.leaves[n-1].of) == mostInLeaf*3/4 {
		x.leaves = append(x.leaves, &leaf{of: make([]tombstone, 0, mostInLeaf*3/4), gen: x.gen, next: mostTombHour})
		first := t.key
		if n == 0 {
			first = 0
		}
		x.first = append(x.first, first)
	}
	l := x.leaves[len(x.leaves)-1]
	l.of, l.next = append(l.of, t), min(l.next, t.hour())
	x.live++
	x.dying[t.hour()]++
}
