package collector

import "hash/maphash"

const (
	maxGaps    = 16
	longestGap = 1 << 28 // a number further ahead is that of an exporter that has restarted
)

type streamKey struct {
	Version uint16 `json:"Version"`
	Domain  uint32 `json:"Domain"`
}

// stream follows the sequence numbers of one version and domain of a device. They count flows in v5, datagrams in v9
// and records in IPFIX.
type stream struct {
	streamKey
	Next  uint32 `json:"Next"`  // the number of what comes next
	Known bool   `json:"Known"` // whether Next is
	Slack uint32 `json:"Slack"` // options records that the exporter may have counted besides
	Style style  `json:"Style"`
	Boot  int64  `json:"Boot"`

	last uint32 // records of the last datagram that had any
	gaps []gap
}

// style says whether an IPFIX number includes the records of its own datagram, as softflowd's does against RFC 7011.
type style uint8

const (
	undecided style = iota
	excludes
	includes
)

type gap struct{ from, size uint32 }

// follow takes the number of a datagram that holds n units. It returns how many were lost before it, or less than 0 for
// those of a late datagram that had counted as lost, and whether the datagram continues the last one.
func (s *stream) follow(number, n, options uint32, complete bool) (lost int64, continues bool) {
	if s.Version == 10 && complete && n > 0 {
		s.learn(number, n)
	}
	first := number
	if s.Style == includes {
		first -= n
	}
	ahead := first - s.Next
	switch {
	case !s.Known || !complete && s.Style == includes:
	case ahead <= s.Slack:
		continues = true
	case ahead < longestGap:
		lost = int64(ahead - s.Slack)
		s.gaps = append(s.gaps[max(len(s.gaps)-maxGaps+1, 0):], gap{s.Next, ahead})
	default:
		for _, g := range s.gaps {
			if first-g.from < g.size {
				return -int64(n), false
			}
		}
		s.gaps = nil
	}
	s.Next, s.Slack, s.Known = first+n, options, complete
	if s.Style == includes {
		s.Slack = 0
	}
	return lost, continues
}

func (s *stream) learn(number, n uint32) {
	restarted := !s.Known || number-s.Next >= longestGap
	switch {
	case restarted && number == 0:
		s.Style = excludes
	case restarted && number == n:
		s.Style = includes
	case restarted || s.Style != undecided || n == s.last:
	case number-s.Next <= s.Slack:
		s.Style = excludes
	case number-n == s.Next-s.last:
		s.Style, s.Next = includes, s.Next-s.last
	}
	s.last = n
}

// maxRecent is the size of one generation of recent.
const maxRecent = 1 << 18

// recent remembers at least the last maxRecent datagrams.
type recent struct {
	seed       maphash.Seed
	newer, old map[uint64]struct{}
}

// repeats reports whether a datagram has come before, and remembers it.
func (r *recent) repeats(g *datagram) bool {
	sum := maphash.Bytes(r.seed, g.data) ^ maphash.Comparable(r.seed, g.from)
	if _, ok := r.newer[sum]; ok {
		return true
	}
	if _, ok := r.old[sum]; ok {
		return true
	}
	if len(r.newer) == maxRecent || r.newer == nil {
		r.old, r.newer = r.newer, map[uint64]struct{}{}
	}
	r.newer[sum] = struct{}{}
	return false
}
