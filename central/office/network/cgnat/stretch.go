package cgnat

import (
	"math"
	"slices"
	"time"

	"meridian/central/office/platform/projection/natlog"
)

// Stretch is the part of an exporter's records in which none may be missing.
type Stretch struct {
	From  natlog.Event
	Until *natlog.Event // nil if there is no later event
	Free  bool          // it is to prove that nobody had the port
}

// Limits returns the last entry of From's epoch, and the latest start of a span, that Judge needs.
func (s *Stretch) Limits(at time.Time) (seq int64, from time.Time) {
	seq, from = math.MaxInt64, at.AddDate(1000, 0, 0)
	if s.Until != nil && s.Until.Epoch == s.From.Epoch {
		seq = max(s.From.Seq, s.Until.Seq)
	}
	if s.From.Timely {
		from = at.Add(natlog.Lateness)
	}
	return seq, from
}

// Judge reads the exporter's spans in ledger order, from that of s.From on. It returns Gap, Silent, or "" if the
// records are complete for the time.
func (s *Stretch) Judge(spans []natlog.Span, at time.Time) Doubt {
	if len(spans) == 0 || spans[0].Seq != s.From.Seq || s.From.At.After(at) {
		return Gap
	}
	last, _ := s.Limits(at)
	heard := spans[0].From
	for _, span := range spans {
		if !span.Unbroken || span.From.After(heard) {
			return Gap
		}
		if span.To.After(heard) {
			heard = span.To
		}
		if span.Seq >= last || s.From.Timely && !heard.Before(at.Add(natlog.Lateness)) {
			return ""
		}
	}
	switch {
	case s.Until != nil:
		return Gap
	case s.Free && heard.After(at.Add(natlog.Margin)):
		return ""
	}
	return Silent
}

// FreeStretches returns, for each IPFIX exporter of the events, the records in which a lost allocation of a port would
// be. For port 0 they are those around the time.
func FreeStretches(events []natlog.Event, port int, at time.Time) (out []Stretch) {
	events = slices.SortedFunc(slices.Values(events), inOrder)
	for _, e := range events {
		if e.SessionID != "" || e.OfAll() {
			continue
		}
		i := slices.IndexFunc(out, func(s Stretch) bool { return s.From.Region == e.Region && s.From.NAS == e.NAS })
		switch {
		case i < 0:
			out = append(out, Stretch{From: e, Free: true})
		case e.At.After(at) && out[i].Until == nil:
			out[i].Until = &e
		case !e.At.After(at) && (port == 0 || e.Covers(port)):
			out[i].From = e
		}
	}
	return out
}
