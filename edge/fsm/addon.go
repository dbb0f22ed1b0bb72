package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// An add-on follows its plans: it ends with the last one, and is suspended while all of them are stopped. The
// suspension is one of the add-on's pauses. No order makes it, so it is derived again after a move or in a new epoch.

func followsPlan(p feed.Pause) bool {
	_, ok := addon.PlanOf(p)
	return ok
}

// suspension returns the pause in which an add-on waits for its plan.
func (sub *Subscription) suspension() (feed.Pause, bool) {
	if i := slices.IndexFunc(sub.pauses(), followsPlan); i >= 0 {
		return sub.pauses()[i], true
	}
	return feed.Pause{}, false
}

func (sub *Subscription) orderedPauses() []feed.Pause {
	return slices.DeleteFunc(slices.Clone(sub.pauses()), followsPlan)
}

// stopCause is why a subscription's fees are stopped, apart from its plans; "" if they are not. Beyond the credit
// limit they go on.
func (sub *Subscription) stopCause() string {
	cause := ""
	for _, p := range sub.pauses() {
		if !followsPlan(p) && cause != feed.PauseDebt {
			cause = p.Cause
		}
	}
	switch {
	case sub.Barred:
		return addon.PlanBarred
	case cause == "" && sub.feesStopped() && !sub.stopped():
		return addon.PlanUnpaid
	}
	return cause
}

// isAddOn reports whether a subscription requires a plan, or still waits for one.
func (s *State) isAddOn(sub *Subscription) bool {
	if s.Level < command.LevelAddOns || sub.Terminated {
		return false
	}
	_, suspended := sub.suspension()
	o := s.inForce(sub, s.seconds())
	return o != nil && (suspended || o.IsAddOn())
}

// servicesOf lists an account's running services by id.
func (s *State) servicesOf(account string) []addon.Service {
	return s.running(s.subscriptionsOf(account))
}

func (s *State) running(subs []*Subscription) (list []addon.Service) {
	for _, sub := range subs {
		if o := s.inForce(sub, s.seconds()); o != nil && !sub.Terminated {
			cause := sub.stopCause()
			list = append(list, addon.Service{
				ID: sub.ID, Offering: o.Offering, Stopped: cause != "", Unpaid: cause == addon.PlanUnpaid,
			})
		}
	}
	return list
}

// suspensions returns the pauses that the add-ons among an account's services should have now, by subscription.
func (s *State) suspensions(services []addon.Service) map[string]feed.Pause {
	out := map[string]feed.Pause{}
	for _, d := range addon.Suspended(services) {
		cause := s.subscriptions.get(d.Plan).stopCause()
		if cause == "" { // the plan is a suspended add-on itself
			cause = out[d.Plan].Cause
		}
		out[d.ID] = addon.Pause(d.Plan, cause, s.seconds())
	}
	return out
}

// renew charges what has fallen due for a subscription, and lets the account's add-ons follow.
func (s *State) renew(sub *Subscription) {
	cause, fresh := sub.stopCause(), sub.Contract.Activated == 0
	if s.isAddOn(sub) {
		s.renewAccount(sub, true, cause == addon.PlanUnpaid)
		return
	}
	s.renewFees(sub)
	if sub.stopCause() != cause || fresh && s.hasSuspended(sub) {
		s.renewAccount(sub, false, cause == addon.PlanUnpaid)
	}
}

// hasSuspended reports whether an add-on of a subscription's account waits for a plan.
func (s *State) hasSuspended(sub *Subscription) bool {
	if x := s.indexFor(sub); x != nil {
		for key := range x.groups {
			if key.suspension.Order != "" {
				return true
			}
		}
		return false
	}
	waits := func(x *Subscription) bool { return slices.ContainsFunc(x.pauses(), followsPlan) }
	return slices.ContainsFunc(s.subscriptionsOf(sub.Account), waits)
}

// updateAddOns lets the add-ons of an account follow after an order has stopped, started or changed a service.
func (s *State) updateAddOns(changed *Subscription) { s.renewAccount(changed, false, false) }

// renewAccount suspends and resumes the add-ons of a subscription's account. On the way it renews the subscriptions
// that are new or due, the given one if it is chosen, and the unpaid ones if asked to. Plans come before their add-ons,
// so an add-on never takes its plan's money.
func (s *State) renewAccount(cause *Subscription, chosen, unpaid bool) {
	if s.seconds() == 0 || s.Gathering {
		return
	}
	if x := s.indexFor(cause); x != nil {
		s.renewLarge(x, cause, chosen, unpaid)
		return
	}
	if !slices.ContainsFunc(s.subscriptionsOf(cause.Account), s.isAddOn) {
		return
	}
	held := map[string]int64{}
	for _, tier := range addon.Tiers(s.servicesOf(cause.Account)) {
		wanted := s.suspensions(s.servicesOf(cause.Account))
		for _, x := range tier {
			sub := s.subscriptions.get(x.ID)
			s.renewInAccount(sub, x.Offering, wanted, held, chosen && sub == cause, unpaid)
		}
	}
}

// renewInAccount is renewAccount's step for one service. held says until when a renewal is postponed, by the names that
// its service provides.
func (s *State) renewInAccount(
	sub *Subscription, o *tariff.Offering, wanted map[string]feed.Pause, held map[string]int64, chosen, unpaid bool,
) {
	resumed := s.followPlans(sub, wanted)
	unbegun := sub.Contract.Activated == 0 && !sub.stopped()
	wants := resumed || chosen || unpaid && sub.feesStopped() || unbegun || s.renewalDue(sub)
	if wants && !s.awaitsPlan(sub, o, held) {
		s.renewWith(sub, s.renewFees)
	}
	if s.renewalDue(sub) {
		for _, name := range o.Satisfies() {
			held[name] = sub.wake
		}
	}
}

// renewalDue reports whether a subscription is served although a renewal has fallen due: see postponed.
func (s *State) renewalDue(sub *Subscription) bool {
	if sub.stopped() || sub.feesStopped() {
		return false
	}
	due, ok := s.fees(s.inForce(sub, s.seconds())).Due(&sub.Contract)
	return ok && due <= s.seconds() && due != sub.Contract.Bought
}

// awaitsPlan postpones an add-on's renewal for as long as that of a plan is postponed.
func (s *State) awaitsPlan(sub *Subscription, o *tariff.Offering, held map[string]int64) bool {
	for _, name := range slices.Concat(o.Requirements()...) {
		if until, ok := held[name]; ok && s.renewalDue(sub) {
			s.wakeRenewal(sub, max(until, s.seconds()+1))
			return true
		}
	}
	return false
}

// followPlans suspends or resumes an add-on. A component has at most one fee and one refund in a second, so this may
// have to wait for the next one.
func (s *State) followPlans(sub *Subscription, wanted map[string]feed.Pause) (resumed bool) {
	now := s.seconds()
	has, suspended := sub.suspension()
	want, suspend := wanted[sub.ID]
	switch {
	case !suspended && !suspend:
	case suspended && suspend:
		if want.Since = has.Since; want != has {
			s.beforeSubscription(sub)
			sub.keeps().pauses = append(sub.orderedPauses(), want)
		}
	case suspended && has.Since == now, suspend && sub.Contract.Bought == now && len(sub.seldom().former) > 0:
		s.wakeRenewal(sub, now+1)
	case suspend:
		s.suspendAddOn(sub, want)
	default:
		s.beforeSubscription(sub)
		s.keepPauses(sub, sub.orderedPauses())
		if sub.Version++; !sub.stopped() && sub.Contract.Activated != 0 {
			sub.Lapsed = true // until what begins now is paid
		}
		if o := s.inForce(sub, now); o.WholePeriods && sub.Lapsed && has.Cause == addon.PlanUnpaid {
			s.fees(o).Lapse(&sub.Contract, now) // a late payment makes no period free
		}
		s.wakeGarden(sub)
		return true
	}
	return false
}

func (s *State) suspendAddOn(sub *Subscription, pause feed.Pause) {
	s.beforeSubscription(sub)
	if sub.Contract.Activated != 0 {
		s.bought(sub, s.seconds())
	}
	if len(sub.pauses()) == 0 {
		s.suspendContract(sub, s.seconds())
	}
	sub.keeps().pauses = append(slices.Clip(sub.pauses()), pause)
	sub.Version++
	sub.packSuspension()
	s.disconnectAll(sub)
}

// packSuspension marks a suspended add-on that moves as unpaid, because a service state has no pauses. The next home
// then suspends it again, or charges it.
func (sub *Subscription) packSuspension() {
	if _, suspended := sub.suspension(); suspended && sub.seldom().move != nil && sub.Contract.Activated != 0 {
		sub.Lapsed = true
	}
}

// moveWithAddOns is startMove, for which only ordered pauses count.
func (s *State) moveWithAddOns(sub *Subscription, o *feed.Order) (refused, rest string) {
	for _, x := range s.subscriptionsOf(sub.Account) {
		if _, suspended := x.suspension(); suspended {
			s.beforeSubscription(x)
			all := x.pauses()
			x.keeps().pauses = x.orderedPauses()
			defer func() {
				x.keeps().pauses = all
				x.packSuspension()
			}()
		}
	}
	return s.startMove(sub, o)
}

// restoreAddOns stops, in a new epoch, the contracts of the add-ons whose plans were stopped. The first renewal then
// suspends or resumes them. It is called after each row of Service, as those come in any order.
func (s *State) restoreAddOns(row *feed.Service) {
	sub := s.subscriptions.get(row.Subscription.ID)
	if s.Level < command.LevelAddOns || sub == nil || !s.isAddOn(sub) && sub.stopCause() == "" {
		return
	}
	if s.large.of[sub.Account] == nil { // see restoreLargeAccounts
		s.restoreSuspended(sub.Account)
	}
}

func (s *State) restoreSuspended(account string) {
	for _, d := range addon.Suspended(s.servicesOf(account)) {
		x, since := s.subscriptions.get(d.ID), s.subscriptions.get(d.Plan).Contract.Paused
		k := &x.Contract
		if since == 0 || k.Activated == 0 {
			continue
		}
		s.beforeSubscription(x)
		if x.Lapsed = true; k.Paused == 0 || since < k.Paused {
			k.Paused = since
		}
		whole := s.inForce(x, s.seconds()).WholePeriods
		for i := range k.Parts {
			if part := &k.Parts[i]; part.Next <= s.seconds() {
				part.Interrupted.ByDays, part.Interrupted.Waived = !whole, whole
			}
		}
	}
}

// closeAddOns settles the contracts of the add-ons that end when a subscription changes to an offering, or ends if
// that is nil. They still count as held until endAddOns, so each fee gets the promotions that its preview showed.
func (s *State) closeAddOns(sub *Subscription, to *tariff.Offering) (ending []string) {
	for _, x := range s.endingAddOns(sub, to) {
		s.beforeSubscription(x)
		s.endContract(x)
		ending = append(ending, x.ID)
	}
	return ending
}

// endingAddOns lists the add-ons that end if a subscription changes to a plan, or ends if that is nil.
func (s *State) endingAddOns(sub *Subscription, to *tariff.Offering) (ending []*Subscription) {
	if s.Level < command.LevelAddOns || len(s.subscriptionsOf(sub.Account)) < 2 {
		return nil
	}
	among := func(before []addon.Service) []addon.Dependent {
		return addon.Ending(before, addon.Replace(before, sub.ID, to))
	}
	if x := s.indexFor(sub); x != nil && len(among(s.sample(x, s.large.members[sub]))) == 0 {
		return nil
	}
	for _, d := range among(s.servicesOf(sub.Account)) {
		if x := s.subscriptions.get(d.ID); x != sub && len(ending) < addon.MaxEnded {
			ending = append(ending, x)
		}
	}
	return ending
}

// endAddOns terminates add-ons, and returns what the order's result says about them.
func (s *State) endAddOns(ending []string) string {
	for _, id := range ending {
		sub := s.subscriptions.get(id)
		s.terminate(sub)
		sub.Version++
	}
	return addon.EndedText(ending)
}
