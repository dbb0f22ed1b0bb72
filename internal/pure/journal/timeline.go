package journal

import (
	"iter"
	"slices"

	"meridian/internal/pure/canon"
)

// Report is what one accounting report added to its session.
type Report struct {
	From, To int64  // event times of the report before and of this one, Unix seconds
	Seconds  int64  // of Acct-Session-Time: mostly To − From
	Octets   uint64 // in and out together, as they are rated
}

// Timeline is the reports of a usage record in their order, packed: some six octets each. It
// says when usage was, whatever the version that rated it needed to know of that, so that any
// other version can rate it as the edge would have.
//
// A report is the seconds since the one before, doubled and odd where the session's time grew
// by another number, which follows then; and its octets. All are unsigned varints.
type Timeline []byte

// Append adds the report that follows the last one. Its times do not go back.
func (t Timeline) Append(r Report) Timeline {
	w := canon.Writer{B: t}
	if passed := r.To - r.From; passed == r.Seconds {
		w.Uvarint(uint64(passed) << 1)
	} else {
		w.Uvarint(uint64(passed)<<1 | 1)
		w.Uvarint(uint64(r.Seconds))
	}
	w.Uvarint(r.Octets)
	return w.B
}

func readReport(r *canon.Reader, from int64) Report {
	head := r.Uvarint()
	x := Report{From: from, To: from + int64(head>>1), Seconds: int64(head >> 1)}
	if head&1 != 0 {
		if x.Seconds = int64(r.Uvarint()); x.Seconds == x.To-x.From {
			r.Fail("a report says its %d seconds twice", x.Seconds)
		}
	}
	x.Octets = r.Uvarint()
	return x
}

// Divides tells whether the timeline may be a record's: its reports come to the record's time, seconds
// and octets. One alone is told only where a part has it in pieces.
func (t Timeline) Divides(u *UsageRecord) bool {
	at, seconds, octets, n := u.From, u.Seconds, u.InOctets+u.OutOctets, 0
	for r := canon.NewReader(t); r.Len() > 0; n++ {
		x := readReport(r, at)
		if r.Err() != nil || x.To < at || x.Seconds < 0 || x.Seconds > seconds || x.Octets > octets {
			return false
		}
		at, seconds, octets = x.To, seconds-x.Seconds, octets-x.Octets
	}
	pieces := slices.ContainsFunc(u.Parts, func(p UsagePart) bool { return len(p.Uses) > 1 })
	return (n > 1 || pieces) && at == u.To && seconds == 0 && octets == 0
}

// Reports gives the reports of a valid record that added something, in order. A record without
// a timeline is one report.
func (u *UsageRecord) Reports() iter.Seq[Report] {
	return func(yield func(Report) bool) {
		give := func(x Report) bool { return x.Seconds == 0 && x.Octets == 0 || yield(x) }
		if len(u.Timeline) == 0 {
			give(Report{u.From, u.To, u.Seconds, u.InOctets + u.OutOctets})
			return
		}
		x := Report{To: u.From}
		for r := canon.NewReader(u.Timeline); r.Len() > 0; {
			if x = readReport(r, x.To); r.Err() != nil || !give(x) {
				return
			}
		}
	}
}
