package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/verify"
)

// clockSet finds the session of a report that by its date is of none. A NAS whose clock was
// set dates those who are online anew, and would have them charged from their first octet
// again. But it gives no id to two sessions at once: one that by both their dates was there
// at the same time, and goes on by this report, is this one; so is one that has counted as many
// seconds more as have passed here. It returns when that began.
//
// A session of before a restart that nobody told of has ended by then, and one that began
// after it has counted less.
func (s *State) clockSet(c *command.Accounting, r session.Report) (start int64, is bool) {
	if r.Seconds <= 0 {
		return 0, false
	}
	for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
		if sess.Login == c.Login && (sess.Open && s.goesOn(sess, r) || beside(sess.Key.Start, sess.Meter, r) && (sess.Open || ended(sess.Meter, r))) {
			return sess.Key.Start, true
		}
	}
	if s.tombs.live == 0 {
		return 0, false
	}
	s.tombs.each(verify.TombstoneKey(c.NAS, c.SessionID), func(t *tombstone) {
		if m := t.meter(); !t.sale && beside(int64(t.start), m, r) && ended(m, r) {
			start, is = int64(t.start), true
		}
	})
	return start, is
}

// goesOn tells whether a session has counted as many seconds more as have passed since it
// reported. One that began since then has not, unless the other had hardly begun.
func (s *State) goesOn(sess *Session, r session.Report) bool {
	m := sess.Meter.Seconds
	return m > 2*session.StartTolerance && session.SameStart(r.Seconds-m, s.seconds()-sess.Seen)
}

// beside tells whether a session that began at start was there when the report's was, and
// has not counted more.
func beside(start int64, m session.Meter, r session.Report) bool {
	return m.Seconds > 0 && r.Seconds >= m.Seconds && r.Start() < start+m.Seconds && start < r.Event
}

// ended tells whether the report is the last one of an ended session again.
func ended(m session.Meter, r session.Report) bool {
	return r.Seconds == m.Seconds && uint32(r.In) == uint32(m.In) && uint32(r.Out) == uint32(m.Out)
}
