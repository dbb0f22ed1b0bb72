package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
)

// A session is charged by the dates of its NAS. From command.LevelGiven on, its records also say how far those dates are
// off, so that the IP lookup can correct them. No request arrives before it happens, so one that is dated ahead proves a
// fast clock. One that is dated behind may only be late: it proves a slow clock if it follows its login at once, or if
// the next request is behind by just as much.

// Seconds.
const (
	clockRight  = 30 // an error up to this counts as none
	clockJitter = 5  // two measurements of one error differ by no more
	clockApart  = 15 // two requests confirm each other only if they arrive this far apart
)

func (sess *Session) clock() journal.Clock {
	if sess.remarks == nil {
		return journal.Clock{}
	}
	return sess.remarks.Clock
}

func (sess *Session) setClock(k journal.Clock) {
	if k != sess.clock() {
		sess.remark().Clock = k
	}
}

// clockError is how far the date of a request is ahead of its arrival. Region time lags just after an outage, and a
// node's clock may be wrong, so the one counts that agrees better.
func (s *State) clockError(meta *command.Meta, delay uint32, date int64) int64 {
	off := date + int64(delay) - s.seconds()
	byNode := date + int64(delay) - meta.At/1_000_000
	if abs(byNode) < abs(off) {
		off = byNode
	}
	if abs(off) <= clockRight {
		return 0
	}
	return off
}

// startClock takes the first request of a session. login is the reservation that it may follow, or nil.
func (s *State) startClock(sess *Session, c *command.Accounting, r session.Report, login *Reservation) {
	if s.Level < command.LevelGiven || !c.Details.Dated {
		return
	}
	off := s.clockError(&c.Meta, c.Details.Delay, r.Event)
	fresh := expects(login, c) && s.arrived(c)-max(r.Seconds, 0)-s.madeAt(login) <= clockRight
	if off >= 0 || fresh {
		sess.setClock(journal.Clock{Least: off, Most: off})
	} else {
		sess.setClock(journal.Clock{Least: off, Unknown: true})
	}
}

// followClock takes a request before the session counts it.
func (s *State) followClock(sess *Session, c *command.Accounting, r session.Report) {
	if s.Level < command.LevelGiven || r.Event <= sess.Meter.Event || !c.Details.Dated && sess.legs() == nil {
		return
	}
	k, off := sess.clock(), s.clockError(&c.Meta, c.Details.Delay, r.Event)
	repeated := abs(k.Least-k.Late-off) <= clockJitter && s.arrived(c)-sess.Seen >= clockApart
	late := k.Least - off
	k.Late = 0
	switch {
	case k.Unknown && (off >= 0 || repeated && late <= clockJitter):
		k = journal.Clock{Least: off, Most: off}
	case k.Unknown:
		k.Least, k.Late = max(k.Least, off), max(late, 0)
	case off > k.Most+clockJitter:
		k.Most = off
	case late > clockJitter && repeated:
		k.Least = off
	case late > clockJitter:
		k.Late = late
	}
	sess.setClock(k)
}

// correctedBlocks dates the NAT events of accounting requests by the true time. The requests have been applied before.
func (s *State) correctedBlocks(c *command.PortBlocks) *journal.PortBlocks {
	if s.Level < command.LevelGiven || c.Blocks.To != 0 {
		return &c.Blocks
	}
	blocks := c.Blocks
	blocks.Events = slices.Clone(blocks.Events)
	for i := range blocks.Events {
		x := &blocks.Events[i]
		x.At -= s.eventError(c, x)
	}
	return &blocks
}

// eventError is the error of the session's clock, unless only another one fits the event's arrival.
func (s *State) eventError(c *command.PortBlocks, x *journal.BlockEvent) int64 {
	var most, least int64
	for sess := s.bySessionID.first(c.Blocks.NAS, x.SessionID); sess != nil; sess = sess.later {
		if k := sess.clock(); !k.Unknown && !differ(sess.FramedIP, x.Private) {
			most, least = sess.skew()+k.Most, sess.skew()+k.Least
		}
	}
	for _, off := range [...]int64{most, least, 0} {
		if s.clockError(&c.Meta, 0, x.At-off) == 0 {
			return off
		}
	}
	return most + max(s.clockError(&c.Meta, 0, x.At-most), 0)
}
