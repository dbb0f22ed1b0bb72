package fsm

import (
	"math"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/uptime"
)

func (sess *Session) attachment() uptime.Place {
	p := uptime.Place{NAS: sess.nas(), Port: sess.NASPort}
	if sess.details != nil {
		p.Circuit = sess.details.Circuit
	}
	return p
}

// Uptime returns where a subscription was last seen, and when it has worked since an instant, as far as the ledger does
// not show that yet. It changes nothing.
func (s *State) Uptime(subscription string, since int64) (line uptime.Line) {
	sub := s.subscriptions.get(subscription)
	if sub == nil {
		return line
	}
	var newest int64
	var worked, unproven []uptime.Span
	for _, sess := range slices.Concat(sub.open(), s.closed[sub.ID], s.meters.of[sub.ID]) {
		if s.isCall(sess.nas(), sess.Called) {
			continue
		}
		if sess.Key.Start > newest && (!sess.ofFlows() || sess.FramedIP != "") {
			newest, line.Place = sess.Key.Start, sess.attachment()
		}
		record := journal.Entry{Session: sess.Key, Usage: openRecord(sess), Ref: sess.ref()}
		spans, proven := uptime.Worked(&record)
		last := sess.Meter.Event
		if last > since && (spans.Hull().To == last || last == sess.Key.Start) && s.reportsInTime(sub, sess) {
			spans = append(spans, uptime.Span{From: last, To: max(last, s.seconds()) + 1})
		}
		if proven {
			worked = append(worked, spans...)
		} else {
			unproven = append(unproven, spans...)
		}
	}
	line.Worked = uptime.Union(worked...).Within(since, math.MaxInt64)
	line.Unproven = uptime.Union(unproven...).Within(since, math.MaxInt64)
	return line
}

// openRecord has the times and counters of a session's next usage record.
func openRecord(sess *Session) *journal.UsageRecord {
	now, cut := &sess.Meter, &sess.CutMeter
	u := &journal.UsageRecord{From: cut.Event, To: now.Event, Seconds: now.Seconds - cut.Seconds,
		InOctets: now.In - cut.In, OutOctets: now.Out - cut.Out, CumulativeIn: now.In, CumulativeOut: now.Out}
	if sess.timeline.Divides(u) {
		u.Timeline = sess.timeline
	}
	return u
}

// reportsInTime reports whether a session is open, and its next accounting request is not overdue.
func (s *State) reportsInTime(sub *Subscription, sess *Session) bool {
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil || !sess.Open {
		return false
	}
	interval := s.interim(o, sess.nas())
	return interval == 0 || s.seconds()-sess.Seen <= 2*interval
}
