package iplookup

import (
	"time"

	"meridian/central/office/network/cgnat"
)

// Sessions are stored by the dates of their NAS, with the error that the region has measured.

const (
	// clockLead is how far ahead the dates of an open session, and so a watermark, can be. A region redates a session
	// whose clock is further off.
	clockLead = 5 * time.Minute
)

// The earliest and the latest true time at which the row a of session_addresses may have had its network.
const (
	trueFirst = `(a.first_seen - a.clock_most * INTERVAL '1 second')`
	trueLast  = `(a.last_seen - a.clock_least * INTERVAL '1 second')`
)

// doubtClock confirms a holder only if the time is within the session for every error that its clock may have had.
// spread is the difference of those errors, in seconds.
func (h *Holder) doubtClock(at time.Time, spread int64, unknown bool) {
	margin := time.Duration(spread) * time.Second
	nearEnd := !h.Online && at.After(h.To.Add(-margin))
	if h.Match == Confirmed && (unknown || nearEnd || at.Before(h.From.Add(margin))) {
		h.Match, h.clockInDoubt = Probable, true
	}
}

func (l *Lookup) noteClocks() {
	for i := range l.Holders {
		if l.Holders[i].clockInDoubt {
			l.doubt(cgnat.ClockUnknown)
		}
	}
}
