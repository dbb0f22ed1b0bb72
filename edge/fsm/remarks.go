package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/canon"
	"meridian/internal/journal"
)

// remarks are what few sessions have, and none before command.LevelRouters.
type remarks struct {
	journal.Remarks // of its next usage record
	resets          []counterResets
	unreachable     bool // a Disconnect has failed
}

// remark returns the session's remarks for writing.
func (sess *Session) remark() *remarks {
	if sess.remarks == nil {
		sess.remarks = &remarks{}
	}
	return sess.remarks
}

// ref is the Ref of the session's next usage record.
func (sess *Session) ref() string {
	ref := sess.ipv6()
	if sess.remarks != nil {
		ref = sess.remarks.Append(ref, sess.CutMeter.Event)
	}
	return journal.WithCircuit(ref, sess.attachment().Circuit)
}

// mostOneWay bounds the one-way intervals of a record. Beyond it the shortest is dropped.
const mostOneWay = 24

// noteOneWay remembers an interval with traffic in one direction only, which is no service.
func (s *State) noteOneWay(sess *Session, from int64, d session.Delta) {
	to := sess.Meter.Event
	if s.Level < command.LevelRouters || (d.In == 0) == (d.Out == 0) || to <= from || sess.ofFlows() || sess.credit != nil {
		return
	}
	x := sess.remark()
	if last := len(x.OneWay) - 1; last >= 0 && x.OneWay[last][1] == from {
		x.OneWay[last][1] = to
		return
	}
	if len(x.OneWay) == mostOneWay {
		shortest := slices.MinFunc(x.OneWay, func(a, b [2]int64) int { return cmp.Compare(a[1]-a[0], b[1]-b[0]) })
		x.OneWay = slices.DeleteFunc(x.OneWay, func(o [2]int64) bool { return o == shortest })
	}
	x.OneWay = append(x.OneWay, [2]int64{from, to})
}

// noteUnbounded follows a report that has caused overrun. It reports whether this is the first in which the NAS has not
// met a condition of the overrun bound: the session has outlived a Disconnect, reports late, or is faster than its plan.
func (s *State) noteUnbounded(sess *Session, d session.Delta) bool {
	if s.Level < command.LevelRouters || sess.remarks != nil && sess.remarks.Unbounded {
		return false
	}
	asked := sess.Disconnect || sess.remarks != nil && sess.remarks.unreachable || sess.rarely() != nil && sess.rarely().ignored
	gap, speed := longestGap(s.interimOf(sess)), s.speed(sess)
	fast := d.In+d.Out > uint64(gap)*(speed.In+speed.Out)/2 && speed.In > 0 && speed.Out > 0 //nolint:gosec // an interval
	if asked && d.Seconds > secondsToDisconnect || d.Seconds > gap || fast {
		sess.remark().Unbounded = true
		return true
	}
	return false
}

func (x *remarks) append(w *canon.Writer) {
	w.String(x.Append("", 0))
	w.Bool(x.unreachable)
	w.Uvarint(uint64(len(x.resets)))
	for _, r := range x.resets {
		for _, v := range [...]uint64{r.counter, r.In.Base, r.In.Low, r.Out.Base, r.Out.Low} {
			w.Uvarint(v)
		}
	}
}

func (x *remarks) read(r *canon.Reader) {
	record := journal.Entry{Ref: r.String(), Usage: &journal.UsageRecord{}}
	x.Remarks, x.unreachable = record.Remarks(), r.Bool()
	if x.Append("", 0) != record.Ref {
		r.Fail("the remarks %q of a session are not known", record.Ref)
	}
	x.resets = make([]counterResets, r.Count(5))
	for i := range x.resets {
		c := &x.resets[i]
		for _, p := range [...]*uint64{&c.counter, &c.In.Base, &c.In.Low, &c.Out.Base, &c.Out.Low} {
			*p = r.Uvarint()
		}
	}
}
