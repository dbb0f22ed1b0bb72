package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// least tells whether a period of any component costs something at least.
func (v *version) least() bool {
	for i := range v.Usage {
		if v.Usage[i].MinPeriod > 0 {
			return true
		}
	}
	return false
}

// minimums begins the counts of components whose periods cost something at least, also
// for who uses nothing, and ends those that are over by an instant: see endPeriods.
func (s *State) minimums(sub *Subscription, o *version, at int64) {
	if !o.minimal && len(sub.seldom().counted) == 0 {
		return
	}
	s.dropped(sub, o, at)
	for i := range o.Usage {
		if o.Usage[i].Counted != tariff.ByPeriod {
			continue
		}
		s.endPeriods(sub, o, i, at)
		have := sub.countedOf(o, o.Usage[i].Name)
		if have == nil && o.Usage[i].MinPeriod > 0 {
			k, next := s.countOf(sub, o, i, s.seconds())
			next.paused = sub.pausedIn(&next)
			s.keepCount(sub, k, next, s.seconds())
			have = sub.countedOf(o, next.component)
		}
		if have != nil && (o.Usage[i].MinPeriod > 0 || s.leastOf(sub, o, have).Minimum > 0) {
			s.wakeRenewal(sub, max(have.until+s.Policy.StaleAfter, s.seconds()+1))
		}
	}
}

// dropped does as endPeriods for components that an earlier version counted by period and the
// one in force does not: their last period is charged once it is over, and none follows.
func (s *State) dropped(sub *Subscription, o *version, at int64) {
	for k := 0; k < len(sub.seldom().counted); k++ {
		have := sub.rare.counted[k]
		if i := o.plan.Component(have.component); have.offering != o.ID || i >= 0 && o.Usage[i].Counted == tariff.ByPeriod {
			continue
		}
		least := s.leastOf(sub, o, &have)
		if least.Minimum == 0 {
			continue
		}
		if at < have.until {
			s.wakeRenewal(sub, max(have.until+s.Policy.StaleAfter, s.seconds()+1))
			continue
		}
		s.dropCount(sub, k)
		k--
		s.payLeast(sub, o, &have, least)
	}
}

// lastMinimums charges the minimums of the periods that a service leaves just before their end, as a scheduled order
// does. next is its next plan, or nil.
func (s *State) lastMinimums(sub *Subscription, o, next *version) {
	now := s.seconds()
	for k := 0; k < len(sub.seldom().counted) && s.Level >= command.LevelSold; k++ {
		have := sub.rare.counted[k]
		goesOn := next != nil && next.Minimum(have.component, 1, 1) > 0
		if have.offering != o.ID || goesOn || have.until <= now || have.until > now+contract.EndMargin {
			continue
		}
		least := s.leastOf(sub, o, &have)
		if least.Minimum == 0 {
			continue
		}
		s.dropCount(sub, k)
		k--
		have.until = now
		s.payLeast(sub, o, &have, least)
	}
}

func (s *State) dropCount(sub *Subscription, k int) {
	have := sub.rare.counted[k]
	s.cutCounted(&have)
	s.beforeSubscription(sub)
	sub.rare.counted = slices.Delete(slices.Clone(sub.rare.counted), k, k+1)
}

// endPeriods charges, of each period of a component that is over by an instant, the
// difference to what it costs at least, and begins the next.
func (s *State) endPeriods(sub *Subscription, o *version, component int, at int64) {
	for range maxBill {
		have := sub.countedOf(o, o.Usage[component].Name)
		if have == nil || at < have.until {
			return
		}
		least := s.leastOf(sub, o, have)
		if least.Minimum == 0 && o.Usage[component].MinPeriod == 0 {
			return // the next usage begins anew
		}
		s.cutCounted(have)
		ended := *have
		k, next := s.countOf(sub, o, component, ended.until)
		invariant.Check(next.from >= ended.until, "a period of %s from %d to %d is followed by one from %d", ended.component, ended.from, ended.until, next.from)
		s.keepCount(sub, k, next, ended.until)
		s.payLeast(sub, o, &ended, least)
	}
}

// leastOf is what a period costs at least, by the version that was in force when it began,
// and what it has cost. Nothing is due of the period in which an epoch began, of which this
// region does not know all that was used; who came since then brought that along.
func (s *State) leastOf(sub *Subscription, o *version, c *counted) journal.Least {
	v := s.inForce(sub, c.from)
	if v == nil || v.ID != o.ID {
		v = o
	}
	l := journal.Least{Offering: v.ID, Version: v.Version, Usage: c.tally.Charged}
	if max(c.from, sub.seldom().arrived) < s.Since {
		return l
	}
	if s.Level >= command.LevelSold {
		if last := s.inForceThen(sub, c.until-1); last != nil && last.ID != o.ID { // it has left, and returned later
			return l
		}
		l.Days, l.Of = v.plan.DaysSince(s.minimumSince(sub, c.component), c.from, c.until)
		l.Days = max(l.Days-c.paused-s.daysPaused(sub, v, c, c.until), 0)
	}
	l.Minimum = v.Minimum(c.component, l.Days, l.Of)
	return l
}

// minimumSince returns when a service began, or last left a plan that has no minimum for a component.
func (s *State) minimumSince(sub *Subscription, component string) int64 {
	since := sub.Contract.Activated
	for _, x := range sub.seldom().former {
		if v := s.heldAt(x.offering, x.held, x.until-1); v == nil || v.Minimum(component, 1, 1) == 0 {
			since = max(since, x.until)
		}
	}
	return since
}

// minimumSpan returns for how many seconds after a plan change a minimum may still depend on it.
func (s *State) minimumSpan(sub *Subscription) (span int64) {
	o := s.inForce(sub, s.seconds())
	if s.Level < command.LevelSold || o == nil || !o.minimal {
		return 0
	}
	for i := range o.Usage {
		if o.Usage[i].MinPeriod > 0 {
			from, until := o.periodOf(i, s.seconds())
			span = max(span, 2*(until-from)+s.Policy.StaleAfter) // periods differ in length
		}
	}
	return span
}

// minimumLag returns how long after its period's end a minimum is charged, if that can hold up the watermark.
func (s *State) minimumLag() int64 {
	if s.Level < command.LevelSold || s.Policy.StaleAfter <= eventAge {
		return 0
	}
	for _, versions := range s.offerings {
		if slices.ContainsFunc(versions, func(v *version) bool { return v.minimal }) {
			return s.Policy.StaleAfter + s.Policy.RenewalSpread
		}
	}
	return 0
}

// payLeast charges what an ended period lacks of its minimum. It was used up: what no money
// pays is owed. Who is barred or unpaid at its end owes nothing, and below level 10 neither does who is paused.
func (s *State) payLeast(sub *Subscription, o *version, c *counted, l journal.Least) {
	short := int64(l.Minimum - l.Usage)
	if short <= 0 || sub.Barred || sub.stopped() && s.Level < command.LevelSold || sub.unpaid(o) {
		return
	}
	unit := journal.Unit(o.Currency)
	buckets := s.usable(sub.Account, unit)
	s.gather(buckets, short)
	s.payEntry(buckets, journal.Entry{Kind: journal.KindRecurring, Account: sub.Account, Subscription: sub.ID, Unit: unit, Quantity: c.until - c.from,
		Ref: fmt.Sprintf("%s/%s/%d", sub.ID, c.component, c.from), Detail: l.String(), Offering: l.Offering, Version: l.Version}, money.Amount(short), false, true, false)
}

// cutCounted has what was counted recorded, whichever session it is of.
func (s *State) cutCounted(c *counted) {
	if sess := s.sessions[c.by]; sess != nil && sess.uncut(c.component) {
		s.cut(sess)
	}
}

// uncut tells whether a session has usage of a component that no record has yet.
func (sess *Session) uncut(component string) bool {
	if sess.rated == nil {
		return false
	}
	for i := range sess.rated.parts {
		if p := &sess.rated.parts[i]; p.component == component && len(p.uses) > 0 {
			return true
		}
	}
	return false
}
