package uptime

import (
	"meridian/internal/pure/journal"
)

// LongestInterval is the most seconds between two accounting requests that are not a silence. A daily record merges the
// requests of one hour.
const LongestInterval = 75 * 60

// Worked returns the times in which a usage record shows that its line worked.
//
// Service needs traffic in both directions. A router keeps a session while the cable or its own uplink is cut, and one
// side goes on sending. If the session has never counted one of the directions, its times are not proven: they count
// only for a line that has no other kind of session, because its NAS may not count bytes.
func Worked(e *journal.Entry) (worked Spans, proven bool) {
	u := e.Usage
	proven = u.CumulativeIn > 0 && u.CumulativeOut > 0
	if u.InOctets == 0 && u.CumulativeIn > 0 || u.OutOctets == 0 && u.CumulativeOut > 0 {
		return nil, proven
	}
	countsBytes := u.CumulativeIn > 0 || u.CumulativeOut > 0
	before := u.CumulativeIn + u.CumulativeOut - u.InOctets - u.OutOctets
	var spans, oneWay []Span
	for r := range u.Reports() {
		if (r.Octets > 0 || !countsBytes) && !downInSilence(r, e.Session.Start, before) {
			spans = append(spans, Span{r.From, r.To})
		}
		before += r.Octets
	}
	if proven {
		for _, x := range e.Remarks().OneWay {
			oneWay = append(oneWay, Span{x[0], x[1]})
		}
	}
	return Union(spans...).Without(oneWay...), proven || u.CalledStation != ""
}

// downInSilence reports whether a request ends a silence in which the line has not worked. The request does not say when
// its traffic was, so the line has worked if that is at least half of what the session had used in as long a time. The
// first request of a session is believed, because some NAS send no Interim-Updates.
func downInSilence(r journal.Report, start int64, before uint64) bool {
	if r.To-r.From <= LongestInterval || r.From <= start {
		return false
	}
	usual, now := before/uint64(r.From-start), r.Octets/uint64(r.To-r.From) //nolint:gosec // both times are positive
	return usual == 0 || 2*now < usual
}
