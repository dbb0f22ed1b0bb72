package sim

import (
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
)

// V8: a region serves those it knows whether the centre is there or not. What it answers
// is judged each time by facts that have nothing to do with the link. Days pass in a run,
// and some thousand entries wait: far from the backlog's bound.

// alone tells whether the region is without the centre.
func (r *region) alone() bool { return !r.reachable() }

// serving tells whether a state is one that serves: a ledger that parted from the accepted
// one, and an epoch that does not have everything yet, take nothing.
func serving(s *fsm.State) bool { return s.Configured && !s.Fenced && !s.Gathering }

// took judges what the region's log answered to a report.
func (a *auditor) took(r *region, c *command.Accounting, res command.Result) {
	switch lead := r.lead(); {
	case res.Code == command.OK || res.Code == command.Repeated || res.Code == command.Quarantined:
		if r.alone() {
			a.alone++
		}
	case lead != nil && lead.up && serving(lead.state) && !r.lostDisks:
		a.fail("V8: region %s does not take a report of session %s (code %d), and has a majority; the centre is away: %t", r.name, c.SessionID, res.Code, r.alone())
	}
}

// told judges what a node's state answered to a login.
func (a *auditor) told(p *subscriber, s *fsm.State, reason command.Reason) {
	if reason == command.ReasonNone {
		if p.region.alone() {
			a.alone++
		}
		return
	}
	if !serving(s) || mayRefuse(p, s, reason) {
		return
	}
	a.fail("V8: region %s refuses subscriber %s (%s), who may go online; the centre is away: %t", p.region.name, p.login, reason, p.region.alone())
}

// mayRefuse tells whether a reason is true of what the state has of a subscriber.
func mayRefuse(p *subscriber, s *fsm.State, reason command.Reason) bool {
	sub, known := s.Subscription(p.id)
	switch reason {
	case command.ReasonUnknown:
		return !known
	case command.ReasonTerminated:
		return sub.Terminated
	case command.ReasonMoving:
		return sub.MovingTo != "" || !known // it is about to arrive, or has left
	case command.ReasonBarred:
		return sub.Barred
	case command.ReasonPaused, command.ReasonSuspended:
		return len(sub.Pauses) > 0
	case command.ReasonOverLimit:
		return sub.OverLimit
	case command.ReasonUnpaid:
		return sub.PaidUntil <= s.Now/int64(time.Second/time.Microsecond)
	case command.ReasonNoBalance:
		for _, v := range moneyOf(s, p.account) {
			if v.Available >= max(p.second, nearSecond) {
				return false
			}
		}
		return true
	case command.ReasonSessionLimit:
		return len(sub.Sessions) > 0 || s.Count().Reservations > 0
	}
	return false
}
