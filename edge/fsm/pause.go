package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
)

// A pause stops a subscription's service and its fees, independently of a bar. The centre sends it as two orders that
// wait in the region: one for its start, and one for its planned end.

// pauses are the subscription's running pauses, oldest first.
func (sub *Subscription) pauses() []feed.Pause {
	if sub.rare == nil {
		return nil
	}
	return sub.rare.pauses
}

// stopped reports whether an order has stopped the subscription.
func (sub *Subscription) stopped() bool { return sub.Barred || len(sub.pauses()) > 0 }

// pauseReason is why a paused subscription's logins are refused. Debt comes first, because the customer can act on it.
// An add-on that is only suspended has its plan's reason.
func (sub *Subscription) pauseReason() command.Reason {
	if slices.ContainsFunc(sub.pauses(), func(p feed.Pause) bool { return p.Cause == feed.PauseDebt }) {
		return command.ReasonSuspended
	}
	if p, suspended := sub.suspension(); suspended && len(sub.pauses()) == 1 {
		switch p.Cause {
		case addon.PlanUnpaid:
			return command.ReasonUnpaid
		case addon.PlanBarred:
			return command.ReasonBarred
		}
	}
	return command.ReasonPaused
}

// pauseDue returns when a pause or resume order may be executed, 0 = at once. A component has at most one fee and one
// refund in a second. A subscription that is moving starts its pause at its next home.
func (s *State) pauseDue(o *feed.Order) int64 {
	if s.Level < command.LevelPauses || o.Action != feed.ActionPause && o.Action != feed.ActionResume {
		return 0
	}
	sub, now := s.subscriptions.get(o.Subscription), s.seconds()
	switch {
	case sub == nil:
	case o.Action == feed.ActionPause && sub.seldom().move != nil:
		return now + closingPoll
	case o.Action == feed.ActionPause && sub.Contract.Bought == now,
		o.Action == feed.ActionResume && s.awaitsChange(sub, o.NotBefore),
		o.Action == feed.ActionResume && slices.ContainsFunc(sub.pauses(), func(p feed.Pause) bool { return p.Since == now }):
		return now + 1
	}
	return 0
}

// tryPause executes a pause or resume order, or returns why it cannot.
func (s *State) tryPause(sub *Subscription, o *feed.Order) (refused string) {
	switch {
	case s.Level < command.LevelPauses:
		return "action " + string(o.Action) + " is not known here"
	case o.Action == feed.ActionResume:
		return s.endPause(sub, o)
	case len(sub.orderedPauses()) >= feed.MaxPauses:
		return fmt.Sprintf("the subscription has %d pauses already", feed.MaxPauses)
	}
	now := s.seconds()
	if len(sub.pauses()) == 0 {
		s.oweEarlier(sub)
		s.suspendContract(sub, now)
	}
	x := sub.keeps()
	x.pauses = append(slices.Clip(x.pauses), feed.Pause{Order: o.ID, Cause: o.To, Since: now, Until: o.Expires})
	s.disconnectAll(sub)
	return ""
}

// suspendContract charges the days used in arrears and pauses the days paid in advance.
func (s *State) suspendContract(sub *Subscription, now int64) {
	o := s.inForce(sub, now)
	if o == nil {
		return
	}
	if sub.Contract.Activated == 0 {
		s.pauseMigrated(sub, o, now)
		return
	}
	s.minimums(sub, o, now)
	p := s.fees(o)
	s.follow(sub, &sub.Contract, p)
	charges, err := p.Suspend(&sub.Contract, s.facts(sub, p), now)
	if err != nil {
		s.Anomalies++
		return
	}
	s.concludePause(sub, p, charges)
	s.awaitPausedDays(sub)
}

// refundPaused gives back the paused days that are due: all of them once the last pause has ended.
func (s *State) refundPaused(sub *Subscription) {
	due, ok := sub.Contract.PausedDaysDue()
	now, ended := s.seconds(), len(sub.pauses()) == 0
	if !ok || s.Level < command.LevelPaidPause || now == 0 {
		return
	}
	if o := s.inForce(sub, now); o != nil && (ended || due <= now) {
		s.beforeSubscription(sub)
		p := s.fees(o)
		s.follow(sub, &sub.Contract, p)
		charges, err := p.RefundPaused(&sub.Contract, s.facts(sub, p), now, ended)
		if err != nil {
			s.Anomalies++
			return
		}
		sub.Version++
		s.concludePause(sub, p, charges)
	}
	s.awaitPausedDays(sub)
}

// awaitPausedDays sets the timer for the refund of a period that ends during the pause.
func (s *State) awaitPausedDays(sub *Subscription) {
	if due, ok := sub.Contract.PausedDaysDue(); ok && due > s.seconds() {
		s.wakeRenewal(sub, due)
	} else if ok && s.inForce(sub, s.seconds()) != nil {
		s.wakeRenewal(sub, s.seconds()+1)
	}
}

// concludePause executes the charges and refunds of a pause.
func (s *State) concludePause(sub *Subscription, p *contract.Plan, charges []contract.Charge) {
	s.conclude(sub, p, charges)
	for _, b := range s.bucketsOf(sub.Account) { // a refund repays debt first
		s.settle(b)
	}
	if !s.deferWalk(sub.Account, wakeUnpaid) {
		s.wakeUnpaid(sub.Account, sub)
	}
}

// wakeUnpaid has the next second try an account's unpaid services, except one.
func (s *State) wakeUnpaid(account string, except *Subscription) {
	for _, other := range s.subscriptionsOf(account) {
		if other != except && other.Lapsed {
			s.wakeRenewal(other, s.seconds()+1)
		}
	}
}

// endPause ends the pause that the order names, or cancels it if it has not started. Without a name it ends all that run.
func (s *State) endPause(sub *Subscription, o *feed.Order) (refused string) {
	if o.To != "" && s.withdraw(sub, o.To) {
		s.withdraw(sub, feed.PauseEnd(o.To))
		return ""
	}
	if o.To != "" {
		s.beginDuePauses(sub, o.NotBefore)
	}
	var left, ended []feed.Pause
	for _, p := range sub.pauses() {
		if (o.To == "" || p.Order == o.To) && !followsPlan(p) {
			ended = append(ended, p)
		} else {
			left = append(left, p)
		}
	}
	if len(ended) == 0 {
		return "the subscription has no such pause"
	}
	for _, p := range ended {
		s.withdraw(sub, feed.PauseEnd(p.Order))
	}
	s.keepPauses(sub, left)
	s.refundPaused(sub)
	s.resume(sub)
	return ""
}

// withdraw refuses a waiting pause or resume order of the subscription, and reports whether there was one.
func (s *State) withdraw(sub *Subscription, id string) bool {
	o, waits := s.waiting[id]
	if !waits || o.Subscription != sub.ID || o.Action != feed.ActionPause && o.Action != feed.ActionResume {
		return false
	}
	s.unawait(id)
	s.answer(&o.Order, "refused: "+feed.Cancelled)
	return true
}

// restorePauses continues in a new epoch the pauses that the centre knows to be running.
func (s *State) restorePauses(sub *Subscription, pauses []feed.Pause) {
	if s.Level < command.LevelPauses || len(pauses) == 0 || sub.Terminated {
		return
	}
	sub.keeps().pauses = slices.Clone(pauses)
	if o := s.inForce(sub, s.seconds()); o != nil {
		s.fees(o).Interrupt(&sub.Contract, pauses[0].Since)
	} else {
		sub.Contract.Interrupt(pauses[0].Since)
	}
	s.awaitPausedDays(sub)
}

func appendPauses(w *canon.Writer, pauses []feed.Pause) {
	w.Uvarint(uint64(len(pauses)))
	for _, p := range pauses {
		w.String(p.Order)
		w.String(p.Cause)
		w.Varint(p.Since)
		w.Varint(p.Until)
	}
}

func readPauses(r *canon.Reader) (pauses []feed.Pause) {
	for n := r.Count(4); n > 0; n-- {
		pauses = append(pauses, feed.Pause{Order: r.String(), Cause: r.String(), Since: r.Varint(), Until: r.Varint()})
	}
	return pauses
}
