package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
)

// A NAS may acknowledge a Disconnect and keep the session. Its next Interim-Update shows that.

// disconnectGrace is the seconds after an acknowledgement in which a report may still predate it.
const disconnectGrace = 1

// disconnectAcked notes that the NAS has agreed to end a session.
func (s *State) disconnectAcked(sess *Session) {
	if s.Level >= command.LevelIgnored && !sess.Final {
		sess.unusual().acked = s.seconds()
	}
}

// noteIgnored lets the rules ask again for the end of a session that has gone on after an acknowledged Disconnect.
func (s *State) noteIgnored(sess *Session, c *command.Accounting, before session.Meter) {
	x := sess.rarely()
	if x == nil || x.acked == 0 || c.Status != command.Interim || s.arrived(c) <= x.acked+disconnectGrace {
		return
	}
	if before.Event = sess.Meter.Event; before == sess.Meter { // a copy of an earlier request
		return
	}
	x.acked, x.ignored, sess.Disconnect = 0, true, false
	s.ignoring[sess] = struct{}{}
	if sess.surplus() {
		sess.details.unreachable = true
	}
}

// askAgain follows the rules of a report. It repeats the failed or ignored Disconnects that they do not: those by staff
// and out of the garden. If no reason for one is left, such as after a payment, the session is in order again.
func (s *State) askAgain(sess *Session) {
	x := sess.rarely()
	if x != nil && x.byStaff && x.acked == 0 && sess.Open && s.Level >= command.LevelQuirks {
		s.disconnect(sess)
	}
	if x == nil || !x.ignored || x.acked != 0 {
		return
	}
	if s.checkGarden(sess); x.byStaff && sess.Open {
		s.disconnect(sess)
	}
	if !sess.Disconnect {
		x.ignored = false
		delete(s.ignoring, sess)
	}
}

// IgnoredDisconnects counts the sessions that go on although their NAS has acknowledged a Disconnect, and lists those
// NAS in order.
func (s *State) IgnoredDisconnects() (sessions int, nas []string) {
	for sess := range s.ignoring {
		if !sess.Final && !s.forgotten(sess) && s.seconds() <= sess.Seen+silence(s.interimOf(sess)) {
			sessions, nas = sessions+1, append(nas, sess.nas())
		}
	}
	slices.Sort(nas)
	return sessions, slices.Compact(nas)
}
