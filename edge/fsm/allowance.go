package fsm

import (
	"fmt"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// giveAllowances gives what the offering in force brings and has not given for the
// present period, to a subscription in good standing, and lets expire what is past
// its time. It is called whenever a subscription's periods are looked at, and has
// itself called again when the next allowance is due. renewed says that a fee's period may have just begun.
func (s *State) giveAllowances(sub *Subscription, renewed bool) {
	now := s.seconds()
	if now == 0 || s.Epoch == 0 {
		return
	}
	o := s.inForce(sub, now)
	s.restoreAllowances(sub, o, now)
	if o != nil && s.inStanding(sub, o) {
		for i := range o.Allowances {
			s.giveAllowance(sub, o, &o.Allowances[i], renewed)
		}
	}
	s.endAllowances(sub, o, now)
	for _, b := range s.own[sub.ID] {
		s.expire(sub, b, now)
	}
	for _, b := range s.bucketsOf(sub.Account) {
		if b.Made != nil {
			s.expire(sub, b, now)
		}
	}
	if o != nil {
		s.boosted(sub, o)
	}
}

// inStanding tells whether a subscription is served: it has paid what keeps it
// going, and does not move: the next home gives what is given from then on.
func (s *State) inStanding(sub *Subscription, o *version) bool {
	return !sub.Terminated && !sub.stopped() && !sub.unpaid(o) && sub.seldom().move == nil
}

// giveAllowance gives the allowance, if its period has begun and it was not
// given for it. One that is given once is not given again as long as its bucket is
// remembered; a pool is given once to its account, whoever comes first.
func (s *State) giveAllowance(sub *Subscription, o *version, a *tariff.Allowance, renewed bool) {
	if a.SoldBy != "" {
		return
	}
	now := s.seconds()
	b := s.allowanceBucket(sub, a)
	first := s.firstGiven(sub, a, b)
	from, until, byFee := s.feePeriod(sub, o, a, b, renewed)
	if !byFee {
		from, until = o.allowancePeriod(a, first, now)
	}
	s.mayLend(b, a)
	switch {
	case from >= until && until != 0: // it is over, whatever periods come
		return
	case b == nil && givenOnce(a) && s.hadBefore(sub, a):
		return
	case b == nil:
		b = s.makeBucket(sub.Account, unitOf(o, a), a.Priority, madeFor(sub, a, now))
	case b.Made.From >= from:
		return
	}
	s.beforeBucket(b)
	s.mayLend(b, a)
	if b.Debt() > 0 { // what came back since then makes up for it first
		s.settle(b)
	}
	have := b.Available() + b.H
	target, keep := a.Amount, int64(0)
	if b.Made.From == 0 {
		target, keep = min(a.Amount+have, charging.MaxValue), have
		b.Made.First = first
	}
	if r := a.Rollover; r != nil && b.Made.Given > 0 {
		kept := min(r.Max, max(r.Min, have))
		if target, keep = kept, min(kept, have); r.Add {
			target = min(a.Amount+kept, charging.MaxValue)
		}
	}
	e := journal.Entry{Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Detail: a.Name, Ref: fmt.Sprintf("%s/%d", sub.ID, from)}
	if lost := min(b.Available(), have-keep); lost > 0 {
		b.Expire(lost)
		have -= lost
		e.Kind, e.Amount = journal.KindExpired, lost
		s.emit(e)
	}
	grant := journal.Grant{From: from}
	if byFee {
		grant.Until = until
	}
	if more := target - have; more > 0 {
		b.Take(more)
		e.Kind, e.Amount, e.Ref = journal.KindGiven, more, grant.Ref(sub.ID)
		s.emit(e)
	} else if byFee { // only the ledger tells others of the period
		s.refill(sub, b, a.Amount, have, grant)
	}
	if b.Debt() > 0 {
		s.settle(b)
	}
	b.Expires, b.Priority = until, a.Priority
	b.Made.From, b.Made.Given, b.Made.Children, b.Made.Fired = from, target, nil, o.rearmed(b)
	b.Made.Included = balance.Included{ByFee: byFee}
	s.sortBuckets(b)
}

// firstGiven is from when an allowance's own calendar counts. b is its bucket, or nil.
func (s *State) firstGiven(sub *Subscription, a *tariff.Allowance, b *balance.Bucket) int64 {
	if b != nil && b.Made.From != 0 { // more than bonuses for payments
		return b.Made.First
	}
	if start, ok := s.firstDayOf(sub); ok && a.Every != nil && a.ValidFor == nil { // it renews with the fee
		return start.First
	}
	return sub.allowanceAnchor(a, s.seconds())
}

// feePeriod returns the period that a fee gives an allowance now, and is not ok if none does. A running period with
// other days, such as one from below command.LevelIncluded, lasts until it ends or the fee is renewed.
func (s *State) feePeriod(sub *Subscription, o *version, a *tariff.Allowance, b *balance.Bucket, renewed bool) (from, until int64, ok bool) {
	if s.Level < command.LevelIncluded {
		return 0, 0, false
	}
	now := s.seconds()
	from, until, ok = s.fees(o).Included(&sub.Contract, a, now)
	switch {
	case !ok || b == nil || b.Made.From == 0:
	case b.Over(now) && from <= b.Made.From:
		from = max(b.Expires, b.Made.From+1)
	case !b.Over(now) && (!renewed || sub.Contract.Waits(now)):
		from = b.Made.From
	}
	return from, until, ok
}

// add gives to an allowance beside its periods, by an entry that says why, and returns its
// bucket. Its validity begins anew; what was left of one that is over ends before.
func (s *State) add(sub *Subscription, v *version, a *tariff.Allowance, e journal.Entry) (bucket string) {
	now := s.seconds()
	b := s.allowanceBucket(sub, a)
	if b == nil { // given when nobody was served, or in an epoch before
		made := madeFor(sub, a, now)
		if a.SoldBy != "" || s.hadBefore(sub, a) {
			made.From = now
		}
		b = s.makeBucket(sub.Account, unitOf(v, a), a.Priority, made)
	}
	s.beforeBucket(b)
	if b.Expires != 0 && b.Expires <= now {
		if b.Available() > 0 {
			s.lapse(b, sub.ID, b.Available())
		}
		if a.SoldBy != "" {
			b.Made.From = now
		}
	}
	_, b.Expires = v.allowancePeriod(a, now, now)
	e.Account, e.Subscription, e.Bucket, e.Unit = b.Account, sub.ID, b.ID, b.Unit
	if e.Kind == journal.KindGiven {
		e.Ref = s.grantOf(v, a, b).Ref(sub.ID)
	}
	b.Take(e.Amount)
	s.emit(e)
	b.Made.Given, b.Made.Fired = max(b.Made.Given, b.Available()+b.H), v.rearmed(b)
	s.sortBuckets(b)
	return b.ID
}

// grantOf describes what a version gives to a bucket beside its periods. A pack names its seller, so that a new epoch
// finds its terms under any plan.
func (s *State) grantOf(v *version, a *tariff.Allowance, b *balance.Bucket) journal.Grant {
	grant := journal.Grant{From: b.Made.From}
	if a.SoldBy != "" && s.Level >= command.LevelIncluded {
		grant.Offering, grant.Version = v.ID, v.Version
	}
	return grant
}

// brought are the allowances that a sale of a component gives.
func (v *version) brought(component int) (list []*tariff.Allowance) {
	for i := range v.Allowances {
		if a := &v.Allowances[i]; a.SoldBy != "" && a.SoldBy == v.Usage[component].Name {
			list = append(list, a)
		}
	}
	return list
}

// bring gives what a sale brings.
func (s *State) bring(sub *Subscription, v *version, component int) {
	list := v.brought(component)
	for _, a := range list {
		s.add(sub, v, a, journal.Entry{Kind: journal.KindGiven, Amount: a.Amount, Detail: a.Name})
	}
	if len(list) > 0 {
		s.renewSoon(sub)
	}
}

// madeFor says what a bucket is made for: a subscription's allowance, or the account's pool that
// it is a share of.
func madeFor(sub *Subscription, a *tariff.Allowance, first int64) balance.Made {
	if a.Shared != nil {
		return balance.Made{Allowance: a.Name, Pool: a.Shared.Pool, First: first}
	}
	return balance.Made{Allowance: a.Name, Subscription: sub.ID, First: first}
}

// mayLend lets the next periods of an allowance that carries overage on lend to its bucket,
// also where that has come from another region or the offering has learned it since.
func (s *State) mayLend(b *balance.Bucket, a *tariff.Allowance) {
	if b != nil && a.CarryOverage && b.Allowance == 0 {
		s.beforeBucket(b)
		b.Allowance = charging.MaxValue
	}
}

// unlend ends what periods of an allowance have lent that will not come: what is left of it
// makes up for that, and the rest is given.
func (s *State) unlend(b *balance.Bucket, subscription string) {
	if b.Made == nil || b.Debt() == 0 {
		return
	}
	s.settle(b)
	if n := b.Debt(); n > 0 {
		b.Take(n)
		s.emit(journal.Entry{Kind: journal.KindGiven, Account: b.Account, Subscription: subscription, Bucket: b.ID, Unit: b.Unit, Amount: n, Detail: b.Made.Allowance})
		s.settle(b)
	}
}

// comesAgain tells whether a subscription of the account has the allowance of a bucket: its
// next periods make up for what was used ahead.
func (s *State) comesAgain(b *balance.Bucket) bool {
	return slices.ContainsFunc(s.subscriptionsOf(b.Account), func(sub *Subscription) bool {
		o := s.inForce(sub, s.seconds())
		return o != nil && !sub.Terminated && slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return a.Every != nil && s.allowanceBucket(sub, &a) == b })
	})
}

// hadBefore tells whether an epoch before this one gave an allowance to a subscription,
// or a pool by any of the account's.
func (s *State) hadBefore(sub *Subscription, a *tariff.Allowance) bool {
	if a.Shared == nil {
		return slices.Contains(sub.seldom().had, a.Name)
	}
	closed := func(b *balance.Bucket) bool { return b.Made != nil && b.Made.Pool == closedPool+a.Shared.Pool }
	if slices.ContainsFunc(s.bucketsOf(sub.Account), closed) {
		return true
	}
	return slices.ContainsFunc(s.subscriptionsOf(sub.Account), func(x *Subscription) bool { return slices.Contains(x.seldom().had, a.Name) })
}

func (s *State) sortBuckets(b *balance.Bucket) {
	list := s.bucketsOf(b.Account)
	if b.Made.Subscription != "" {
		list = s.own[b.Made.Subscription]
	}
	slices.SortFunc(list, balance.Before)
}

// allowanceBucket finds the bucket of an allowance, or of the pool that it is a
// share of.
func (s *State) allowanceBucket(sub *Subscription, a *tariff.Allowance) *balance.Bucket {
	list := s.own[sub.ID]
	if a.Shared != nil {
		list = s.bucketsOf(sub.Account)
	}
	for _, b := range list {
		if b.Made != nil && (a.Shared == nil && b.Made.Allowance == a.Name || a.Shared != nil && b.Made.Pool == a.Shared.Pool) {
			if s.Level < command.LevelIncluded || b.Unit == journal.Unit(a.Unit) || a.Unit == tariff.Money && b.Unit.IsMoney() {
				return b
			}
		}
	}
	return nil
}

// unitOf is what an allowance's bucket counts.
func unitOf(o *version, a *tariff.Allowance) journal.Unit {
	if a.Unit == tariff.Money {
		return journal.Unit(o.Currency)
	}
	return journal.Unit(a.Unit)
}

// allowancePeriod is for when an allowance is given at now that was first given at
// first: the calendar's period, one counted from first, or from first for as long
// as it is valid (0 = for ever). One that has both is given each period for as long.
func (v *version) allowancePeriod(a *tariff.Allowance, first, now int64) (from, until int64) {
	every, calendar := a.Every, a.Anchor == tariff.Calendar
	if every == nil {
		if a.ValidFor == nil {
			return first, 0
		}
		every, calendar, now = a.ValidFor, false, first
	}
	from, until = v.plan.Around(*every, calendar, first, now)
	if a.Every != nil && a.ValidFor != nil {
		_, end := v.plan.Around(*a.ValidFor, false, first, first)
		until = min(until, end)
	}
	return from, until
}

// endAllowances ends those of a subscription that is over, and those without a term
// of an offering that is not in force any more. A pack stays.
func (s *State) endAllowances(sub *Subscription, o *version, now int64) {
	list := s.own[sub.ID]
	for _, b := range list {
		lasts := o == nil || slices.ContainsFunc(o.Allowances, func(a tariff.Allowance) bool { return a.Name == b.Made.Allowance })
		if !lasts && b.Expires == 0 {
			_, pack := s.kept(sub, b)
			lasts = pack != nil
		}
		if sub.Terminated && (b.Expires == 0 || b.Expires > now) || b.Expires == 0 && !lasts {
			s.beforeBucket(b)
			b.Expires = now
		}
	}
	slices.SortFunc(list, balance.Before)
}

// expire ends a bucket that was made here: what is left goes once no more usage of
// before is to be expected. It sees to being looked at again.
func (s *State) expire(sub *Subscription, b *balance.Bucket, now int64) {
	if b.Expires == 0 {
		return
	}
	end := b.Expires + s.Policy.StaleAfter
	switch {
	case now < b.Expires:
		s.wakeRenewal(sub, b.Expires)
	case b.Available() == 0:
	case now < end:
		s.wakeRenewal(sub, end)
	case s.awaitsFiles(sub): // closeSubscription ends it
	case s.rollsOverAfterPause(sub, b):
	default:
		if b.Debt() > 0 { // it makes up for that first
			s.settle(b)
		}
		if n := b.Available(); n > 0 {
			s.lapse(b, sub.ID, n)
		}
	}
}

// rollsOverAfterPause reports whether what is left of an allowance waits for the period in which service resumes.
func (s *State) rollsOverAfterPause(sub *Subscription, b *balance.Bucket) bool {
	if s.Level < command.LevelIncluded || len(sub.pauses()) == 0 || sub.Terminated || b.Made.Subscription != sub.ID {
		return false
	}
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return false
	}
	a := o.Allowance(b.Made.Allowance)
	return a != nil && a.Rollover != nil
}

// lapse ends n of what is left of a bucket that was made here.
func (s *State) lapse(b *balance.Bucket, subscription string, n int64) {
	s.beforeBucket(b)
	b.Expire(n)
	s.emit(journal.Entry{Kind: journal.KindExpired, Account: b.Account, Subscription: subscription, Bucket: b.ID, Unit: b.Unit, Amount: n,
		Detail: b.Made.Allowance, Ref: fmt.Sprintf("%s/%d", subscription, b.Made.From)})
}
