package fleet

import "time"

// What ends a region's time offline.
const (
	LimitAge         = "backlog_age"
	LimitEntries     = "backlog_entries"
	LimitBytes       = "backlog_bytes"
	LimitDisk        = "disk"
	LimitCertificate = "certificate"
)

// Endurance is how long a node could serve without the centre, and which limit it would reach first.
type Endurance struct {
	Seconds int64  `json:"seconds"`
	Limit   string `json:"limit"`
}

// Room is what is left below each limit. A figure is negative beyond its limit.
type Room struct {
	Age, Certificate          time.Duration
	Entries, Bytes, DiskBytes int64
}

// Reading is how much a region's ledger has had written by a moment of region time.
type Reading struct {
	At             time.Time
	Entries, Bytes uint64
}

const (
	keepEvery = time.Hour
	keepMost  = 25 // a day and the hour that has begun
	// leastSpan keeps a short burst, such as an import, from counting as the usual rate.
	leastSpan = time.Hour
)

// Growth is the ledger's rate over the last day. The zero value is ready.
type Growth struct {
	kept []Reading
	last Reading
}

// Add takes the next reading. One that goes back, as in a new epoch, starts the measurement again.
func (g *Growth) Add(r Reading) {
	if r.At.Before(g.last.At) || r.Entries < g.last.Entries || r.Bytes < g.last.Bytes {
		g.kept = nil
	}
	if n := len(g.kept); n == 0 || r.At.Sub(g.kept[n-1].At) >= keepEvery {
		g.kept = append(g.kept[max(n+1-keepMost, 0):], r)
	}
	g.last = r
}

// Lasts returns the limit that comes first. Until the rate is known, a size counts only if it is used up.
func (g *Growth) Lasts(room Room) Endurance {
	least := Endurance{max(int64(room.Age/time.Second), 0), LimitAge}
	consider := func(limit string, seconds float64) {
		if seconds = max(seconds, 0); seconds < float64(least.Seconds) {
			least = Endurance{int64(seconds), limit}
		}
	}
	consider(LimitCertificate, room.Certificate.Seconds())

	first := g.last
	if len(g.kept) > 0 {
		first = g.kept[0]
	}
	span := g.last.At.Sub(first.At)
	fills := func(limit string, left int64, written uint64) {
		if left <= 0 {
			consider(limit, 0)
		} else if written > 0 && span >= leastSpan {
			consider(limit, float64(left)*span.Seconds()/float64(written))
		}
	}
	fills(LimitEntries, room.Entries, g.last.Entries-first.Entries)
	fills(LimitBytes, room.Bytes, g.last.Bytes-first.Bytes)
	fills(LimitDisk, room.DiskBytes, g.last.Bytes-first.Bytes)
	return least
}
