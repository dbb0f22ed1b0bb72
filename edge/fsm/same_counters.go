package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
)

// From command.LevelPlausible on, rising counters of one id are one session, whatever the request's date and session
// time say. Taking the request for a new session would charge it again from its first byte.

// followCounters finds the session of a request that its times connect with none, and returns the report in that
// session's dates. Only the newest session with the id can be meant.
func (s *State) followCounters(c *command.Accounting, r session.Report) (*Session, session.Report) {
	if s.Level < command.LevelPlausible || c.Status == command.Start || r.Seconds <= 0 {
		return nil, r
	}
	var newest *Session
	for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
		if sess.credit == nil && s.affinity(sess, c, false) >= 0 {
			newest = sess
		}
	}
	if newest == nil || newest.legs() != nil || !s.countsOn(newest, c, r) {
		return nil, r
	}
	return newest, s.datedByCounters(newest, c, r)
}

// countsOn reports whether a request has the counters of a session, or else cannot be of a later one.
func (s *State) countsOn(sess *Session, c *command.Accounting, r session.Report) bool {
	m, event := sess.Meter, c.Event-sess.skew()
	older := event < m.Event-session.StartTolerance
	switch {
	case sameBytes(m, r):
		return !sess.Final || c.Status == command.Stop
	case sess.Final:
		return c.Status == command.Stop && covers(m, r) && session.SameStart(event, m.Event)
	case s.forgotten(sess), r.Seconds < m.Seconds && older:
		return false
	case sess.Open && !older && event-r.Seconds < m.Event-session.StartTolerance:
		return true // a NAS gives no id to two sessions at once
	case expects(s.reservationFor(s.subscriptionOf(sess), c), c): // it follows a new login
		return false
	case r.In|r.Out == 0:
		return c.Status == command.Stop && sess.Open && m.Seconds > 0
	}
	return m.In|m.Out != 0 && hasCounted(r, m)
}

// datedByCounters dates a request that countsOn. A session time that has fallen takes back nothing, and adds the time
// that has passed only if the line is still in use.
func (s *State) datedByCounters(sess *Session, c *command.Accounting, r session.Report) session.Report {
	m, sent, passed := sess.Meter, r.Seconds, max(s.arrived(c)-sess.Seen, 0)
	r.Seconds, r.Event = m.Seconds, m.Event
	switch {
	case sess.Final:
	case sent >= m.Seconds:
		r.Seconds, r.Event = sent, sess.Key.Start+sent
	case c.Status == command.Stop && covers(m, r):
		r.Event += passed
	case hasCounted(r, m):
		r.Seconds, r.Event = m.Seconds+min(passed, sent), m.Event+passed
	}
	return r
}

// sameBytes reports whether a request has exactly the bytes that a meter has counted, and there are some.
func sameBytes(m session.Meter, r session.Report) bool {
	r.Seconds = m.Seconds
	return repeats(m, r)
}

// stopsAgain reports whether a request repeats the Stop of a session whose last session time was not believed.
func (s *State) stopsAgain(c *command.Accounting, m session.Meter, r session.Report) bool {
	return s.Level >= command.LevelPlausible && c.Status == command.Stop && sameBytes(m, r)
}

// followStopStart takes a further Stop from a NAS that reports by a Stop and a Start in place of an Interim-Update. It
// gives up the session that the Start has opened. Such a Stop has only the bytes since its Start if the NAS's profile
// says so, or once the counters of one have fallen.
func (s *State) followStopStart(sess *Session, c *command.Accounting, r session.Report) {
	m := sess.Meter
	if s.Level < command.LevelPlausible || c.Status != command.Stop || !sess.Final || r.Seconds <= m.Seconds ||
		sess.details == nil || sess.legs() != nil {
		return
	}
	own := s.bySessionID.first(c.NAS, c.SessionID)
	for own != nil && (!own.unused() || own.Subscription != sess.Subscription ||
		!session.SameStart(own.Key.Start, m.Event)) {
		own = own.later
	}
	if own != nil {
		s.takeIn(sess, &newcomer{own: own})
	}
	x := sess.counterState(0)
	fallen := own != nil && r.In|r.Out != 0 && (!hasCounted(r, m) || x.In.Base|x.Out.Base != 0)
	if fallen || c.Details.Quirks.StopResets {
		fromZero := counter.Resets{In: counter.Reset{Base: m.In}, Out: counter.Reset{Base: m.Out}}
		sess.keepCounterState(counterResets{Resets: fromZero})
	}
}
