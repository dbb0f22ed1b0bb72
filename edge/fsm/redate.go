package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/verify"
)

// skewOf is by how much the dates of a new session are corrected. The NAS's clock is overruled only where the session
// is known to be of now: a late copy of an old request has an old date too, and must not be charged again.
func (s *State) skewOf(c *command.Accounting, sub *Subscription, reserved *Reservation) int64 {
	skew := c.Event - s.arrived(c)
	byNode := c.Event - (c.At/1_000_000 - int64(c.Details.Delay)) // region time lags just after an outage
	if !c.Details.Dated || sub == nil || abs(skew) <= clockTolerance || abs(byNode) <= clockTolerance {
		return 0
	}
	if expects(reserved, c) {
		return skew
	}
	o := s.inForce(sub, s.seconds()).of(s.nas[c.NAS].gives(c.Called))
	if c.Status == command.Start && o != nil && !o.Metered() && (c.Details.HasDelay || skew > 0) { // such a login may leave no reservation
		return skew
	}
	return 0
}

// relocate finds the session or tombstone of a request that by its date and session time is of none, and returns the
// report in that session's dates. Taking it for a new session would charge it again from its first octet.
func (s *State) relocate(c *command.Accounting, r session.Report) (best *Session, t *tombstone, dated session.Report) {
	if c.Status == command.Start {
		return nil, nil, r
	}
	most := -1
	for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
		if rank := s.affinity(sess, c, false); rank >= max(most, 0) {
			if x, ok := s.continues(sess, c, r); ok {
				best, dated, most = sess, x, rank
			}
		}
	}
	if best != nil {
		if c.Details.Dated && r.Seconds > best.Meter.Seconds && !session.SameStart(c.Event, dated.Event) {
			s.beforeSession(best)
			best.extra().skew = c.Event - dated.Event // the clock was set: later requests are found at once
		}
		return best, nil, dated
	}
	if s.tombs.live > 0 {
		s.tombs.each(verify.TombstoneKey(c.NAS, c.SessionID), func(x *tombstone) {
			m := x.meter()
			again := repeats(m, r) || beside(int64(x.start), m, r) && ended(m, r) || s.stopsAgain(c, m, r)
			if again && (!x.sale || s.Level >= command.LevelLines) {
				t, r.Seconds, r.Event = x, m.Seconds, m.Event
			}
		})
	}
	return nil, t, r
}

// repeats reports whether a request is a copy of the last one that a meter counted, whatever its date.
func repeats(m session.Meter, r session.Report) bool {
	if r.Seconds <= 0 {
		r.Seconds = m.Seconds
	}
	return m.In|m.Out != 0 && ended(m, r)
}

// continues reports whether a request goes on with a session although its dates disagree, and dates it.
func (s *State) continues(sess *Session, c *command.Accounting, r session.Report) (session.Report, bool) {
	m, start, passed := sess.Meter, sess.Key.Start, s.arrived(c)-sess.Seen
	dated := r
	if r.Seconds <= 0 { // Acct-Session-Time is absent or always 0: the time since the last request counts
		dated.Seconds, dated.Event = m.Seconds, m.Event
		if empty := sess.Open && r.In|r.Out == 0; !empty && (sess.Final || !hasCounted(r, m)) {
			return dated, repeats(m, r) || !sess.Final && r.In|r.Out != 0 && covers(m, r)
		}
		dated.Seconds, dated.Event = m.Seconds+max(passed, 0), m.Event+max(passed, 0)
		return dated, sess.Open || r.In|r.Out != 0 && !s.forgotten(sess)
	}
	dated.Event = start + r.Seconds
	standIn := sess.details != nil && sess.details.via != "" && r.Start() < start && start <= r.Event
	if standIn || repeats(m, r) || beside(start, m, r) && (sess.Open || ended(m, r)) {
		return dated, true
	}
	if sess.Final || s.forgotten(sess) || r.Seconds < m.Seconds || !hasCounted(r, m) {
		return dated, false
	}
	if session.SameStart(r.Seconds-m.Seconds, passed) { // it has counted the time that has passed here
		return dated, true
	}
	// It began before the session's last request, or it is the first usage after a Start and was held up.
	overlaps := r.Seconds > passed+session.StartTolerance
	heldUp := m.Seconds == 0 && m.In|m.Out == 0 && passed-r.Seconds <= clockTolerance && !c.Details.Dated
	return dated, sess.Open && !s.expired(c.Event) && (overlaps || heldUp)
}

// applyDeviceBoot takes an Accounting-On or -Off that has details. It marks the sessions of that device alone, since
// others may share its address. The next ticks close them.
func (s *State) applyDeviceBoot(nas *NAS, c *command.Accounting) command.Result {
	arrived, marked := s.arrived(c), false
	timely := c.Details.Dated && abs(c.Event-arrived) <= clockTolerance
	for sess := range nas.open { // each by itself, so the order decides nothing
		before := sess.Seen <= arrived || !c.Details.Dated && sess.Key.Start < c.Event
		at := sess.Meter.Event + max(arrived-sess.Seen, 0)
		if timely {
			before = sess.Key.Start < c.Event || sess.Seen < min(c.Event, arrived)-session.StartTolerance
			at = max(sess.Meter.Event, c.Event)
		}
		if before && !s.forgotten(sess) && !otherNAS(&c.Details.Attributes, sess.place().device) {
			s.beforeSession(sess)
			sess.extra().rebooted, marked = max(at, 1), true
		}
	}
	if marked {
		s.wakeNASBoot(nas, max(s.seconds(), 1))
	}
	return command.Result{}
}

// forgotten reports whether the session's NAS has restarted since the session began.
func (s *State) forgotten(sess *Session) bool {
	if sess.details != nil && sess.details.rebooted != 0 {
		return true
	}
	nas := s.nas[sess.nas()]
	return nas != nil && sess.Key.Start < nas.BootAt
}

// outlives takes back the mark of a restart if the session has gone on after it: another device had restarted.
func (sess *Session) outlives(c *command.Accounting) {
	if d := sess.details; d != nil && c.Status == command.Interim && sess.Meter.Event > d.rebooted {
		d.rebooted = 0
	}
}
