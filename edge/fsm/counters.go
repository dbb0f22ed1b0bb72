package fsm

import (
	"slices"
	"strconv"

	"meridian/edge/command"
	"meridian/edge/internal/counter"
	"meridian/edge/session"
)

// doubtsRecord and the id of a NAS is the key of the number of its reports that could be read in two ways.
const doubtsRecord = "doubts/"

// counterResets are those of a session's own counter, which is number 0, or of a leg's.
type counterResets struct {
	counter uint64
	counter.Resets
}

// advanceSession counts a report on a session's meter. The report of a session with legs is the sum of theirs.
func (s *State) advanceSession(sess *Session, r session.Report) session.Delta {
	if sess.legs() != nil && s.Level >= command.LevelRouters {
		return sess.Meter.Advance(sess.Key.Start, r, s.speed(sess))
	}
	return s.advance(sess, &sess.Meter, 0, sess.Key.NAS, r)
}

// advance counts a report on the meter of a session, or on that of a leg with a counter of this number.
func (s *State) advance(sess *Session, m *session.Meter, number uint64, nas string, r session.Report) session.Delta {
	known := counter.Session{Start: sess.Key.Start, Meter: *m, Speed: s.speed(sess), Gigawords: sess.gigawords}
	var resets counter.Resets
	i := -1
	if sess.remarks != nil {
		if i = slices.IndexFunc(sess.remarks.resets, func(x counterResets) bool { return x.counter == number }); i >= 0 {
			resets = sess.remarks.resets[i].Resets
		}
	}
	d := s.countBytes(m, known, &resets, nas, r)
	sess.gigawords = sess.gigawords || r.Giga && s.Level >= command.LevelRouters
	if i >= 0 {
		sess.remarks.resets[i].Resets = resets
	} else if resets != (counter.Resets{}) {
		sess.remark().resets = append(sess.remark().resets, counterResets{number, resets})
	}
	return d
}

// countBytes is session.Meter.Advance by the rules of the region's level.
func (s *State) countBytes(
	m *session.Meter, known counter.Session, x *counter.Resets, nas string, r session.Report,
) session.Delta {
	doubtful := false
	if s.Level >= command.LevelRouters {
		r, doubtful = x.Read(known, r)
	}
	d := m.Advance(known.Start, r, known.Speed)
	if doubtful {
		s.putRecord(doubtsRecord+nas, strconv.FormatUint(s.DoubtfulCounters(nas)+1, 10))
	}
	if doubtful || d.Outcome == session.Implausible {
		s.Anomalies++
	}
	return d
}

// DoubtfulCounters is how many reports of a NAS had a byte counter that went down or was missing.
func (s *State) DoubtfulCounters(nas string) uint64 {
	n, _ := strconv.ParseUint(s.records[doubtsRecord+nas], 10, 64) // 0 without a record
	return n
}
