package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
)

// remarks are what few sessions have, and none before command.LevelRouters.
type remarks struct {
	journal.Remarks // of its next usage record
	resets          []counterResets
	unreachable     bool // a Disconnect has failed
	badTime         bool // an impossible session time is recorded
	reversed        bool // as in command.Quirks
	speeds          speeds
}

// Flags of remarks in a dump. Below command.LevelPlausible only the first is set.
const (
	remarkUnreachable = 1 << iota
	remarkBadTime
	remarkGuards // follow each counter's resets
	remarkReversed
	remarkSpeeds // follow the flags
)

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
	var flags byte
	if x.unreachable {
		flags |= remarkUnreachable
	}
	if x.badTime {
		flags |= remarkBadTime
	}
	if slices.ContainsFunc(x.resets, func(r counterResets) bool { return r.guard != counter.Guard{} }) {
		flags |= remarkGuards
	}
	if x.reversed {
		flags |= remarkReversed
	}
	if x.speeds.known {
		flags |= remarkSpeeds
	}
	w.Byte(flags)
	if x.speeds.known {
		w.Varint(x.speeds.up)
		w.Varint(x.speeds.down)
		w.Bool(x.speeds.changing)
	}
	w.Uvarint(uint64(len(x.resets)))
	for _, r := range x.resets {
		for _, v := range [...]uint64{r.counter, r.In.Base, r.In.Low, r.Out.Base, r.Out.Low} {
			w.Uvarint(v)
		}
		if flags&remarkGuards != 0 {
			appendWatch(w, r.guard.In)
			appendWatch(w, r.guard.Out)
		}
	}
}

func appendWatch(w *canon.Writer, x counter.Watch) {
	w.Varint(x.Waited)
	w.Uvarint(x.High)
	w.Uvarint(x.Skipped)
	w.Bool(x.Held)
	w.Bool(x.Fast)
}

func readWatch(r *canon.Reader) counter.Watch {
	return counter.Watch{Waited: r.Varint(), High: r.Uvarint(), Skipped: r.Uvarint(), Held: r.Bool(), Fast: r.Bool()}
}

func (x *remarks) read(r *canon.Reader) {
	record := journal.Entry{Ref: r.String(), Usage: &journal.UsageRecord{}}
	flags := r.Byte()
	x.Remarks, x.unreachable, x.badTime = record.Remarks(), flags&remarkUnreachable != 0, flags&remarkBadTime != 0
	if x.Append("", 0) != record.Ref || flags >= remarkSpeeds<<1 {
		r.Fail("the remarks %q of a session, with flags %d, are not known", record.Ref, flags)
	}
	x.reversed = flags&remarkReversed != 0
	if flags&remarkSpeeds != 0 {
		x.speeds = speeds{up: r.Varint(), down: r.Varint(), changing: r.Bool(), known: true}
	}
	x.resets = make([]counterResets, r.Count(5))
	for i := range x.resets {
		c := &x.resets[i]
		for _, p := range [...]*uint64{&c.counter, &c.In.Base, &c.In.Low, &c.Out.Base, &c.Out.Low} {
			*p = r.Uvarint()
		}
		if flags&remarkGuards != 0 {
			c.guard = counter.Guard{In: readWatch(r), Out: readWatch(r)}
		}
	}
}
