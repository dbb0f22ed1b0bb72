package fsm

import (
	"cmp"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/edge/session/counter"
	"meridian/internal/pure/journal"
)

// From command.LevelPlausible on, usage that a line cannot have had is recorded and not charged. Package counter has
// the bounds of bytes. See docs/network/sessions.md.

const (
	// By these seconds a session may be longer than the region knows it to be: where the request is known to be of now,
	// and where it may have been held up.
	timelyLead  = 1800
	untimedLead = 86400

	untimedRecord = 86400 // seconds that a record of a file may span if it has no duration
	longestFlow   = 1800  // seconds for which an exporter may sum a flow without giving its start
)

// speed is what the session's line can carry: twice what its offering allows, for bursts.
func (s *State) speed(sess *Session) session.Speed {
	return s.lineOf(s.subscriptionOf(sess), sess.Service)
}

func (s *State) lineOf(sub *Subscription, service string) session.Speed {
	if sub == nil {
		return session.Speed{}
	}
	if o := s.inForce(sub, s.seconds()).of(service); o != nil {
		return o.speed()
	}
	return session.Speed{}
}

// speed is twice that of the fastest profile, such as turbo.
func (v *version) speed() session.Speed {
	return session.Speed{In: uint64(v.up) / 8 * 2, Out: uint64(v.down) / 8 * 2} //nolint:gosec // not negative
}

// fastestSince is the speed of a line by the fastest of the plans that it has now, and had at two earlier times. A NAS
// may keep the speed of the login.
func (s *State) fastestSince(sub *Subscription, service string, start, last int64) session.Speed {
	speed := s.lineOf(sub, service)
	if sub == nil || sub.rare == nil && len(s.versionsOf(sub.Offering)) == 1 { // it has had no other
		return speed
	}
	for _, at := range [...]int64{start, last} {
		if o := s.inForceThen(sub, at).of(service); o != nil {
			then := o.speed()
			speed = session.Speed{In: fastest(speed.In, then.In), Out: fastest(speed.Out, then.Out)}
		}
	}
	return speed
}

// arrival describes a request of a session. Only RADIUS requests have details.
func (s *State) arrival(sess *Session, c *command.Accounting) counter.Arrival {
	at := counter.Arrival{Passed: max(s.seconds()-sess.Seen, 0), Last: c.Status == command.Stop, Alone: !c.Details.Present}
	if at.Last {
		at.Lag = s.interimOf(sess)
	}
	if at.Alone && c.Seconds <= 0 {
		at.Passed = untimedRecord
	}
	return at
}

// refuse records bytes or seconds that a session has reported beyond its meter, and that are never charged.
func (s *State) refuse(sess *Session, m session.Meter, d session.Delta) {
	if d.In == 0 && d.Out == 0 && d.Seconds == 0 {
		return
	}
	s.Anomalies++
	detail := journal.DetailBadCounters
	if d.In == 0 && d.Out == 0 {
		detail = journal.DetailBadTime
	}
	s.emit(journal.Entry{
		Kind: journal.KindQuarantine, Detail: detail,
		Account: sess.Account, Subscription: sess.Subscription, Session: sess.Key,
		Usage: &journal.UsageRecord{
			From: m.Event, To: m.Event, Service: sess.Service, FramedIP: sess.FramedIP,
			InOctets: min(d.In, session.MaxOctets), OutOctets: min(d.Out, session.MaxOctets), Seconds: d.Seconds,
			CumulativeIn: m.In, CumulativeOut: m.Out, CumulativeSeconds: m.Seconds,
		},
	})
}

// refuseHeld refuses the bytes of an ending session that no report has confirmed.
func (s *State) refuseHeld(sess *Session) {
	if sess.remarks == nil {
		return
	}
	for i := range sess.remarks.resets {
		x, m := &sess.remarks.resets[i], sess.Meter
		for _, l := range sess.legs() {
			if l.counter == x.counter {
				m = l.meter
			}
		}
		s.refuse(sess, sess.Meter, x.guard.Release(m, x.Resets))
	}
}

// plausibleTime replaces a session time that is longer than the session can be by the time that has passed. Only a
// session's first such request is recorded, because its later ones have the same excess.
func (s *State) plausibleTime(sess *Session, c *command.Accounting, r session.Report) session.Report {
	if s.Level < command.LevelPlausible {
		return r
	}
	now, m := max(s.seconds(), c.At/1_000_000), sess.Meter
	lead := int64(untimedLead)
	if (c.Details.Dated || c.Details.HasDelay) && abs(c.Event-s.arrived(c)) <= clockTolerance {
		lead = timelyLead
	}
	if r.Seconds <= max(now-sess.Key.Start, m.Seconds+now-sess.Seen)+lead {
		return r
	}
	sent, passed := r.Seconds, max(s.arrived(c)-sess.Seen, 0)
	if sess.Final {
		passed = 0
	}
	r.Seconds, r.Event = m.Seconds+passed, m.Event+passed
	if x := sess.remark(); !x.badTime {
		x.badTime = true
		m.Seconds = r.Seconds
		s.refuse(sess, m, session.Delta{Seconds: sent - r.Seconds})
	}
	return r
}

// beyondPort reports whether a line cannot have carried the bytes of a record in its seconds.
func beyondPort(line session.Speed, in, out uint64, seconds int64) bool {
	return in > counter.ByPort(line.In, seconds) || out > counter.ByPort(line.Out, seconds)
}

// wildRecord reports whether the Stop that is made of a CDR has more bytes than its line can carry.
func (s *State) wildRecord(sub *Subscription, service string, c *command.Accounting) bool {
	start := c.Event - c.Seconds
	return s.Level >= command.LevelPlausible &&
		beyondPort(s.fastestSince(sub, service, start, start), c.In, c.Out, cmp.Or(c.Seconds, untimedRecord))
}

// wildFlows reports whether some flows have more bytes than their holder's line can carry.
func (s *State) wildFlows(sub *Subscription, nas string, u *command.FlowUsage) bool {
	if s.Level < command.LevelPlausible {
		return false
	}
	line := s.fastestSince(sub, s.nas[nas].gives(""), u.From, u.To)
	untimed := u.Up <= counter.ByPlan(line.In, longestFlow) && u.Down <= counter.ByPlan(line.Out, longestFlow)
	return !untimed && beyondPort(line, u.Up, u.Down, u.To-u.From)
}

// wildCredit reports whether a credit-control report has more bytes beyond its grant than its line can carry.
func (s *State) wildCredit(sess *Session, d session.Delta, passed int64) bool {
	granted, passed := uint64(sess.credit.granted.Bytes), min(passed, mostGrantedSeconds) //nolint:gosec // not negative
	if s.Level < command.LevelPlausible {
		seconds := uint64(passed + session.StartTolerance) //nolint:gosec // the same
		return max(d.In, d.Out) > granted+seconds*session.MaxOctetsPerSecond
	}
	line := s.fastestSince(s.subscriptionOf(sess), sess.Service, sess.Key.Start, sess.Meter.Event)
	return beyondPort(line, d.In-min(d.In, granted), d.Out-min(d.Out, granted), passed)
}
