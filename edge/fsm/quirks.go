package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
)

// A request says in command.Quirks how its NAS differs from the standards. See docs/network/replies.md.

// speeds are those that a NAS applies to a session, in bit/s as in Effect.
type speeds struct {
	up, down int64
	known    bool // the session's NAS needs them
	changing bool // a CoA with other speeds is queued
}

// reversed reports whether a session's NAS sends the download as input.
func (sess *Session) reversed() bool { return sess.remarks != nil && sess.remarks.reversed }

// oriented returns a request with the upload as its input. A session keeps the directions with which it began: if a
// new setting exchanged its counters, the larger one would be charged again.
func (s *State) oriented(c *command.Accounting) *command.Accounting {
	if s.Level < command.LevelQuirks || !c.Details.Present {
		return c
	}
	stated := c.Details.Quirks.Reversed
	reversed := stated
	if c.Status != command.Start {
		for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
			if sess.reversed() != reversed && s.affinity(sess, c, false) >= 0 {
				reversed = sess.reversed()
			}
		}
	}
	if !stated && !reversed {
		return c
	}
	turned := *c
	if turned.Details.Quirks.Reversed = reversed; reversed {
		turned.In, turned.Out = c.Out, c.In
	}
	return &turned
}

// withoutEarlierStops returns a Stop without the time that earlier Stops of its id have reported. If the last Stop
// leaves out the idle time, it is taken for that of the last Start, although its time counts from the login.
func (s *State) withoutEarlierStops(sess *Session, c *command.Accounting, r session.Report) session.Report {
	if !c.Details.Quirks.StopResets || c.Status != command.Stop || !sess.unused() {
		return r
	}
	if age := max(s.arrived(c)-sess.Key.Start, 0); r.Seconds > age+session.StartTolerance {
		r.Seconds, r.Event = age, sess.Key.Start+age
	}
	return r
}

// noteSpeeds remembers the speeds that a session's login was given, if a CoA will have to name them.
func (s *State) noteSpeeds(sess *Session, c *command.Accounting) {
	if !c.Details.Quirks.NamesSpeeds || !sess.Open || sess.speeds().known {
		return
	}
	if a, ok := s.authorizationOf(sess, sess.nas()); ok {
		sess.remark().speeds = speeds{up: a.UpBps, down: a.DownBps, known: true}
	}
}

func (sess *Session) speeds() speeds {
	if sess.remarks == nil {
		return speeds{}
	}
	return sess.remarks.speeds
}

// queueProfile queues a CoA with a session's new profile. If it must name the old speeds, it waits for the outcome of
// the one before it, which decides what they are.
func (s *State) queueProfile(sess *Session, e *Effect) {
	if sess.speeds().changing || !s.queueFor(sess, e) {
		return
	}
	s.beforeSession(sess)
	sess.profile = e.Profile
	if sess.speeds().known {
		sess.remarks.speeds.changing = true
	}
}

// settleSpeeds takes the outcome of a CoA with a new profile, and queues the one that has waited for it.
func (s *State) settleSpeeds(sess *Session, e *Effect, outcome command.EffectOutcome) {
	if !sess.speeds().known {
		return
	}
	s.beforeSession(sess)
	x := &sess.remarks.speeds
	x.changing = false
	if outcome != command.EffectDone {
		return
	}
	if e.UpBps != 0 || e.DownBps != 0 {
		x.up, x.down = e.UpBps, e.DownBps
	}
	if sub := s.subscriptionOf(sess); sub != nil {
		if o := s.inForce(sub, s.seconds()); o != nil {
			s.switchProfile(sub, sess, o)
		}
	}
}

// withOldSpeeds returns a queued effect with the speeds that it replaces.
func (s *State) withOldSpeeds(e Effect) Effect {
	if e.Kind != EffectProfile {
		return e
	}
	if sess, _ := s.sessionNamed(e.Session); sess != nil {
		e.OldUpBps, e.OldDownBps = sess.speeds().up, sess.speeds().down
	}
	return e
}
