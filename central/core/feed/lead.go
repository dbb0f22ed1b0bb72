package feed

import (
	"slices"

	"meridian/internal/pure/feed"
)

// bulkTurn is how many times its own octets of what is Spare pass a change of the bulk.
const bulkTurn = 8

// mostLead bounds the octets of what is not urgent that have numbers ahead of what a region
// took.
const mostLead = 8 << 20

// lead is how far the numbers of what is not urgent are ahead of what a region's stream has
// taken at this server: what comes later and is urgent waits only for that. A region that
// takes all of it before there is more gets a longer one, so that only a slow line has a short
// one.
type lead struct {
	limit  int // octets that may be
	octets int // that are
	given  []portion
	passed int  // octets of what is Spare that have passed the bulk since some of it had its turn
	size   int  // octets of a change of the bulk, when it was read last
	waits  bool // there is more that is not urgent
}

// portion is some changes that were numbered one behind the other: as soon as the region has
// taken them there is room for as many, before it has taken all.
type portion struct {
	last   uint64 // its last number
	octets int
}

func (l *lead) number(last uint64, octets int) {
	l.octets += octets
	l.given = append(l.given, portion{last, octets})
}

// take notes up to where the stream has taken rows; idle: there were none for it.
func (l *lead) take(upto uint64, idle bool, least int) {
	for len(l.given) > 0 && l.given[0].last <= upto {
		l.octets -= l.given[0].octets
		l.given = l.given[1:]
	}
	switch {
	case !l.waits:
		if idle { // what comes next may find a slower line
			l.limit = least
		}
	case idle:
		l.limit = min(2*l.limit, max(mostLead, least))
	default:
		l.limit = max(l.limit-l.limit/8, least)
	}
}

// leadOf is a region's; s.mu is held.
func (s *Sequencer) leadOf(region string) *lead {
	l := s.leads[region]
	if l == nil {
		l = &lead{limit: s.cfg.Lead}
		s.leads[region] = l
	}
	return l
}

// leastSize is about the octets of the shortest changes.
const leastSize = 100

// room is how many octets of what is not urgent may get numbers, and how many changes of the
// bulk these are, about.
func (s *Sequencer) room(region string) (octets, changes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.leadOf(region)
	octets = max(l.limit-l.octets, 0)
	return octets, 1 + octets/max(l.size, leastSize)
}

// behind notes the size of what was read of a region's bulk, and whether more waits that is
// not urgent than may get numbers.
func (s *Sequencer) behind(region string, bulk []Change, waits bool) {
	octets := 0
	for i := range bulk {
		octets += len(bulk[i].Body)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.leadOf(region)
	l.size, l.waits = octets/max(len(bulk), 1), waits
}

// drained notes that nothing waits for regions that are not among the waiting ones, which are in order.
func (s *Sequencer) drained(waiting []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for region, l := range s.leads {
		if _, more := slices.BinarySearch(waiting, region); !more {
			l.waits = false
		}
	}
}

// turn is how many of the last changes of a region come before those that are Spare: one, when
// enough of these have passed it.
func (s *Sequencer) turn(region string, last []Change) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.leadOf(region)
	switch {
	case len(last) == 0:
		l.passed = 0
	case l.passed >= bulkTurn*len(last[0].Body):
		return 1
	}
	return 0
}

// Waits tells whether something that is not urgent waits until the region has taken what is
// before it, as this server has seen it.
func (s *Sequencer) Waits(region string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leadOf(region).waits
}

// numbered notes the first n changes; w.first of them are urgent.
func (s *Sequencer) numbered(w *waiting, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l, octets := s.leadOf(w.region), 0
	for i := w.first; i < n; i++ {
		if l.passed += len(w.changes[i].Body); w.changes[i].Class != Spare {
			l.passed = 0
		}
		if octets += len(w.changes[i].Body); octets >= s.cfg.Lead/16 || i == n-1 {
			l.number(w.last+uint64(i)+1, octets)
			octets = 0
		}
	}
}

// taken makes room by what a region's stream takes, and asks for more.
func (s *Sequencer) taken(region string, after uint64, rows []feed.Row) {
	if len(rows) > 0 {
		after = rows[len(rows)-1].Number
	}
	s.mu.Lock()
	l := s.leadOf(region)
	l.take(after, len(rows) == 0, s.cfg.Lead)
	waits := l.waits
	s.mu.Unlock()
	if waits {
		s.Wake()
	}
}
