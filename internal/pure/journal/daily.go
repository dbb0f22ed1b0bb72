package journal

import (
	"strconv"

	"meridian/internal/pure/canon"
)

// A session whose plan prices no usage writes one record a day. The watermark does not wait for those records.

// DailyLag returns, of a watermark, by how many seconds the oldest open daily record begins before it.
func (e *Entry) DailyLag() int64 {
	lag, _ := strconv.ParseInt(e.Ref, 10, 32) // empty without such records
	return max(lag, 0)
}

// Unpriced reports whether no price component has rated the record.
func (u *UsageRecord) Unpriced() bool { return len(u.Slices)+len(u.Parts) == 0 }

// Daily reports whether only the record's timeline says at what time of day its usage was.
func (u *UsageRecord) Daily() bool { return u.Unpriced() && u.To-u.From > 2*3600 }

// Merge is Append, except that it adds r to the last report if that began at since or later. Reports with and
// without traffic stay apart, because they show when the line was down.
func (t Timeline) Merge(r Report, since int64) Timeline {
	var last Report
	begins := 0
	for in := canon.NewReader(t); in.Len() > 0 && in.Err() == nil; {
		begins = len(t) - in.Len()
		last = readReport(in, 0)
	}
	from := r.From - last.To
	if len(t) == 0 || from < since || (last.Octets == 0) != (r.Octets == 0) {
		return t.Append(r)
	}
	return t[:begins].Append(Report{From: from, To: r.To, Seconds: last.Seconds + r.Seconds, Octets: last.Octets + r.Octets})
}
