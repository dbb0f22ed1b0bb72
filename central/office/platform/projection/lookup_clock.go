package projection

import (
	"time"

	"meridian/central/office/network/cgnat"
	"meridian/internal/pure/journal"
)

// Sessions are stored by the dates of their NAS, with the error that the region has measured.

const (
	// clockLead is how far ahead the dates of an open session, and so a watermark, can be. A region redates a session
	// whose clock is further off.
	clockLead = 5 * time.Minute
	// mostUnknown is how slow a clock is taken to be at most, in seconds, if that could not be measured.
	mostUnknown = 3600
	// mostError bounds a stored error, in seconds, so that no date overflows.
	mostError = 100 * 365 * 86400
)

// The earliest and the latest true time at which the row a of session_addresses may have had its network.
const (
	trueFirst = `(a.first_seen - a.clock_most * INTERVAL '1 second')`
	trueLast  = `(a.last_seen - a.clock_least * INTERVAL '1 second')`
)

// clockOf returns the part of a region's measurement that the lookup uses.
func clockOf(k journal.Clock) journal.Clock {
	if k.Unknown {
		return journal.Clock{Least: min(max(k.Least, -mostUnknown), 0), Unknown: true}
	}
	return journal.Clock{Least: min(max(k.Least, -mostError), mostError), Most: min(max(k.Most, -mostError), mostError)}
}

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
