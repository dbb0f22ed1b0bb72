package uptime

import (
	"meridian/internal/journal"
)

// LongestInterval is the most seconds between two accounting requests that are not a silence. A daily record merges the
// requests of one hour.
const LongestInterval = 75 * 60

// Worked returns the times in which a usage record shows that its line worked. start is that of its session.
//
// An open session proves nothing, because a router keeps an IPoE session while the cable is cut. Traffic does, unless the
// NAS counts none at all. A request that ends a silence does not say when its traffic was. The first one of a session is
// believed, because some NAS send no Interim-Updates.
func Worked(start int64, u *journal.UsageRecord) Spans {
	if u.InOctets == 0 && u.CumulativeIn > 0 { // the internet keeps sending to a line that is down
		return nil
	}
	countsBytes := u.CumulativeIn > 0 || u.CumulativeOut > 0
	var worked []Span
	for r := range u.Reports() {
		silence := r.To-r.From > LongestInterval && r.From > start
		if !silence && (r.Octets > 0 || !countsBytes) {
			worked = append(worked, Span{r.From, r.To})
		}
	}
	return Union(worked...)
}
