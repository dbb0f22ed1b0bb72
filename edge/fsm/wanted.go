package fsm

import (
	"math"
	"slices"

	"meridian/edge/balance"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// Wanted is a total that G of a bucket should reach.
type Wanted struct {
	Bucket string
	Total  int64
}

// asks are the buckets of which more was asked for, in the order in which that happened.
// Whoever tells the centre reads on from where he was, however many wait for what the
// centre does not have. They are not part of the dump: Wanted of the buckets is.
type asks struct {
	list  []string         // a bucket of which more was asked for again is in it again
	lacks map[string]int64 // totals, by bucket, that would have paid what was not paid; above Wanted
	first uint64           // place of list[0]; places only rise
	open  int              // of list when it was last packed
}

// asked notes that a bucket's wanted total has risen.
func (s *State) asked(b *balance.Bucket) {
	if len(s.asks.list) >= 2*s.asks.open+1024 {
		s.packAsks()
	}
	s.asks.list = append(s.asks.list, b.ID)
}

// packAsks leaves out what was granted and what comes twice. The rest gets new places:
// it is told once more, which changes nothing.
func (s *State) packAsks() {
	a := &s.asks
	seen, kept := make(map[string]bool, a.open), []string(nil)
	for _, id := range a.list {
		if b := s.buckets.get(id); max(b.Wanted, a.lacks[id]) <= b.G {
			delete(a.lacks, id)
		} else if !seen[id] {
			seen[id], kept = true, append(kept, id)
		}
	}
	a.first += uint64(len(a.list))
	a.list, a.open = kept, len(kept)
}

// Wanted returns wanted totals that are above what was granted, at most limit, and the
// place to go on from; 0 is the beginning.
func (s *State) Wanted(from uint64, limit int) (out []Wanted, next uint64) {
	a := &s.asks
	end := a.first + uint64(len(a.list))
	for next = max(from, a.first); next < end && len(out) < limit; next++ {
		b := s.buckets.get(a.list[next-a.first])
		if total := max(b.Wanted, a.lacks[b.ID]); total > b.G {
			out = append(out, Wanted{Bucket: b.ID, Total: total})
		}
	}
	return out, next
}

// want asks the centre for the part of a quota that the region lacks, less what promotions pay of
// it: at is where the session stands, which may have had what they give once.
func (s *State) want(sub *Subscription, called string, o *version, at *charging.Session) {
	if s.till.preview {
		return
	}
	if s.till.result.Ended { // what was just tried ends at its maximum cost: more money does not help
		return
	}
	c := charging.Session{Context: o.context(called, s.seconds())}
	s.foresee(&c, sub, o, nil, false)
	need, err := o.price(&c, s.seconds(), o.quota)
	if err != nil {
		return
	}
	var w charging.Wallet
	c.Draws = slices.Clone(at.Draws)
	s.paying(&w, sub, o, &c, s.seconds(), nil)
	for _, off := range charging.Lessen(w.Promotions, &c, need) {
		need -= off.Amount
	}
	buckets := s.usable(sub.Account, journal.Unit(o.Currency))
	if len(buckets) == 0 {
		return
	}
	b := buckets[0]
	if total := b.G + min(int64(need), math.MaxInt64-b.G); total > b.Wanted && total > b.G {
		s.beforeBucket(b)
		b.Wanted = total
		s.asked(b)
	}
	s.lack(buckets, int64(need))
}

// lack tells the centre that so much was missing, in the first of some buckets that it grants.
// It has no more, most of the time, but what is paid then passes the payments of others. No
// command does anything else for it, so it is not part of the dump.
func (s *State) lack(buckets []*balance.Bucket, more int64) {
	i := slices.IndexFunc(buckets, func(b *balance.Bucket) bool { return b.Made == nil })
	if i < 0 {
		return
	}
	b := buckets[i]
	if total := b.G + min(more, math.MaxInt64-b.G); total > max(b.G, b.Wanted, s.asks.lacks[b.ID]) {
		s.asks.lacks[b.ID] = total
		s.asked(b)
	}
}

// wantNext asks for the next quota while there is something to go on with: when a hold
// is for less than a quota, or leaves less than it took. It asks once for each grant.
func (s *State) wantNext(sub *Subscription, called string, o *version, at *charging.Session, hold []verify.Part, units int64) {
	free, held := int64(0), int64(0)
	for i, b := range s.usable(sub.Account, journal.Unit(o.Currency)) {
		if i == 0 && b.Wanted > b.G {
			return
		}
		free += b.Available()
		for _, h := range hold {
			if h.Bucket == b.ID {
				held += h.Amount
			}
		}
	}
	if units < o.quota || free < held {
		s.want(sub, called, o, at)
	}
}
