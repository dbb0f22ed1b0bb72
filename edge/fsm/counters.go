package fsm

import (
	"slices"
	"strconv"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
)

// doubtsRecord and the id of a NAS is the key of the number of its reports that could be read in two ways.
const doubtsRecord = "doubts/"

// counterResets are those of a session's own counter, which is number 0, or of a leg's.
type counterResets struct {
	counter uint64
	counter.Resets
	guard counter.Guard // zero below command.LevelPlausible
}

// counterState returns what a session remembers of one of its counters.
func (sess *Session) counterState(number uint64) counterResets {
	if sess.remarks != nil {
		for _, x := range sess.remarks.resets {
			if x.counter == number {
				return x
			}
		}
	}
	return counterResets{counter: number}
}

func (sess *Session) keepCounterState(x counterResets) {
	if x == sess.counterState(x.counter) {
		return
	}
	m := sess.remark()
	if i := slices.IndexFunc(m.resets, func(o counterResets) bool { return o.counter == x.counter }); i >= 0 {
		m.resets[i] = x
	} else {
		m.resets = append(m.resets, x)
	}
}

// advanceSession counts a report on a session's meter. The report of a session with legs is the sum of theirs.
func (s *State) advanceSession(sess *Session, c *command.Accounting, r session.Report) session.Delta {
	if sess.legs() != nil && s.Level >= command.LevelRouters {
		return sess.Meter.Advance(sess.Key.Start, r, s.speed(sess))
	}
	return s.advance(sess, &sess.Meter, 0, c, r)
}

// advance counts a report on the meter of a session, or on that of a leg with a counter of this number.
func (s *State) advance(
	sess *Session, m *session.Meter, number uint64, c *command.Accounting, r session.Report,
) session.Delta {
	if d, ok := s.advanceOrdinary(sess, m, &r); ok {
		return d
	}
	x := sess.counterState(number)
	d, refused := s.countBytes(sess, m, &x, c.NAS, r, s.arrival(sess, c))
	sess.gigawords = sess.gigawords || r.Giga && s.Level >= command.LevelRouters && refused == session.Delta{}
	sess.keepCounterState(x)
	s.refuse(sess, sess.Meter, refused)
	return d
}

// advanceOrdinary is advance for a report that needs no guard. It is not ok for any other.
func (s *State) advanceOrdinary(sess *Session, m *session.Meter, r *session.Report) (d session.Delta, ok bool) {
	if s.Level < command.LevelPlausible || sess.remarks != nil && len(sess.remarks.resets) > 0 {
		return d, false
	}
	speed := s.fastestSince(s.subscriptionOf(sess), sess.Service, sess.Key.Start, m.Event)
	if !counter.Ordinary(m, r, speed) {
		return d, false
	}
	sess.gigawords, r.Giga = sess.gigawords || r.Giga, true
	if d = m.Advance(sess.Key.Start, *r, speed); d.Outcome == session.Implausible {
		s.Anomalies++
	}
	return d, true
}

// countBytes is session.Meter.Advance by the rules of the region's level. The caller records what it has refused.
func (s *State) countBytes(
	sess *Session, m *session.Meter, x *counterResets, nas string, r session.Report, at counter.Arrival,
) (d, refused session.Delta) {
	known := counter.Session{Start: sess.Key.Start, Meter: *m, Gigawords: sess.gigawords}
	read := counter.Reading{Report: r}
	switch {
	case s.Level >= command.LevelPlausible:
		known.Speed = s.fastestSince(s.subscriptionOf(sess), sess.Service, known.Start, m.Event)
		read = x.guard.Read(known, &x.Resets, r, at)
	case s.Level >= command.LevelRouters:
		known.Speed = s.speed(sess)
		read.Report, read.Doubtful = x.Read(known, r)
	default:
		known.Speed = s.speed(sess)
	}
	d = m.Advance(known.Start, read.Report, known.Speed)
	if read.Doubtful {
		s.putRecord(doubtsRecord+nas, strconv.FormatUint(s.DoubtfulCounters(nas)+1, 10))
	}
	if read.Doubtful || d.Outcome == session.Implausible {
		s.Anomalies++
	}
	return d, read.Refused
}

// DoubtfulCounters is how many reports of a NAS had a byte counter that went down or was missing.
func (s *State) DoubtfulCounters(nas string) uint64 {
	n, _ := strconv.ParseUint(s.records[doubtsRecord+nas], 10, 64) // 0 without a record
	return n
}
