package fsm

import (
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// included is what a subscription holds of its allowances just before a plan change.
type included struct {
	plan       *version // nil = the change does not concern them
	remainders []contract.Remainder
	buckets    []*balance.Bucket // by remainder
}

// includedOf notes the running periods of a subscription's allowances, those of the plan in force first.
func (s *State) includedOf(sub *Subscription, to *version) (held included) {
	now := s.seconds()
	if s.Level < command.LevelIncluded {
		return held
	}
	if held.plan = s.inForce(sub, now); held.plan == nil {
		return held
	}
	note := func(b *balance.Bucket, a *tariff.Allowance) {
		if b == nil || a == nil || !a.Renews() || b.Made.From == 0 || b.Expires <= now {
			return
		}
		left := contract.Volume{Allowance: a, Left: b.Available() + b.H - b.Made.Overdrawn, Until: b.Expires}
		held.remainders = append(held.remainders, s.fees(held.plan).Remainder(&sub.Contract, s.fees(to), left, b.Made.First, now))
		held.buckets = append(held.buckets, b)
	}
	for i := range held.plan.Allowances {
		a := &held.plan.Allowances[i]
		note(s.allowanceBucket(sub, a), a)
	}
	for _, b := range s.own[sub.ID] {
		if !slices.Contains(held.buckets, b) && b.Made.Offering != "" {
			_, a := s.sellerOf(sub, b)
			note(b, a)
		}
	}
	return held
}

// continueIncluded lets allowances and counts go on under the plan that has just come into force.
func (s *State) continueIncluded(sub *Subscription, held included) {
	now := s.seconds()
	to := s.inForce(sub, now)
	if held.plan == nil || to == nil || to.ID == held.plan.ID {
		return
	}
	for i := range held.plan.Allowances {
		a := &held.plan.Allowances[i]
		b := s.allowanceBucket(sub, a)
		if b != nil && a.Shared == nil && !b.Over(now) && (a.Renews() || a.SoldBy != "") {
			s.beforeBucket(b)
			b.Made.Offering, b.Made.Version = held.plan.ID, held.plan.Version
		}
	}
	continued := s.fees(to).Predecessors(held.remainders)
	dropped := remains{Ended: now}
	for k, b := range held.buckets {
		if b.Made.Pool != "" || slices.Contains(continued, k) {
			continue
		}
		if v, a := s.sellerOf(sub, b); a != nil {
			dropped.Volume = append(dropped.Volume, volumeIn(b, v, a))
		}
		if held.remainders[k].PaidUp(&sub.Contract, now) {
			s.retire(b)
		}
	}
	s.keepForCorrection(droppedRecord+sub.ID, dropped)
	for i, k := range continued {
		switch a := &to.Allowances[i]; {
		case k >= 0:
			s.shareAllowance(sub, to, a, &held.remainders[k], held.buckets[k])
		case a.Renews() && s.inStanding(sub, to):
			s.shareAllowance(sub, to, a, nil, nil)
		}
	}
	s.continueCounts(sub, to)
}

// shareAllowance gives an allowance both plans' shares of the period, less what was used. It continues the bucket
// before, if there is one.
func (s *State) shareAllowance(sub *Subscription, o *version, a *tariff.Allowance, old *contract.Remainder, before *balance.Bucket) {
	now := s.seconds()
	b, first := s.allowanceBucket(sub, a), now
	if before != nil {
		first = before.Made.First
	}
	share := s.fees(o).Share(&sub.Contract, a, first, old, now)
	if share.Whole && (b == nil || b.Over(now)) { // an ordinary period, with its rollover
		return
	}
	if b == nil {
		b = s.makeBucket(sub.Account, unitOf(o, a), a.Priority, madeFor(sub, a, first))
	}
	s.beforeBucket(b)
	b.Made.Offering, b.Made.Version, b.Priority = "", 0, a.Priority
	defer s.sortBuckets(b)
	if b == before && share.Left == old.Left && share.Until == old.Until {
		return
	}
	used := int64(0)
	if before != nil {
		used = max(before.Made.Given-before.Available()-before.H, 0)
		b.Made.Fired = slices.Clone(before.Made.Fired)
	}
	if before != nil && before != b {
		s.retire(before)
	}
	left := min(max(share.Left, b.H), charging.MaxValue)
	b.Made.First, b.Made.From, b.Expires = first, max(now, b.Made.From+1), share.Until
	b.Made.Given, b.Made.Overdrawn = min(used+left, charging.MaxValue), max(left-share.Left, 0)
	b.Made.ByFee = true
	grant := journal.Grant{From: b.Made.From, Until: share.Until, Share: true, Left: left}
	s.refill(sub, b, max(share.Ahead, left-b.Available()-b.H, 1), left, grant)
	s.mayLend(b, a)
	if b.Debt() > 0 {
		s.settle(b)
	}
}

// retire ends the allowance of an earlier plan. It still pays for accounting requests that began before the change.
func (s *State) retire(b *balance.Bucket) {
	s.beforeBucket(b)
	b.Made.Offering, b.Made.Version = "", 0
	b.Expires = min(b.Expires, s.seconds()+s.Policy.StaleAfter)
	s.sortBuckets(b)
}

// refill gives an amount to an allowance, and then ends what it has beyond left.
func (s *State) refill(sub *Subscription, b *balance.Bucket, amount, left int64, grant journal.Grant) {
	e := journal.Entry{
		Kind: journal.KindGiven, Account: b.Account, Subscription: sub.ID, Bucket: b.ID, Unit: b.Unit, Amount: amount,
		Detail: b.Made.Allowance, Ref: grant.Ref(sub.ID),
	}
	b.Take(amount)
	s.emit(e)
	e.Kind, e.Amount = journal.KindExpired, min(b.Available()+b.H-left, b.Available())
	if e.Amount > 0 {
		b.Expire(e.Amount)
		s.emit(e)
	}
}

// volumeOf is what a subscription has left of the allowances that its fees have allocated.
func (s *State) volumeOf(sub *Subscription, p *contract.Plan) (list []contract.Volume) {
	if p.ID != sub.Offering {
		return nil
	}
	held := func(a *tariff.Allowance) (contract.Volume, bool) {
		b := s.allowanceBucket(sub, a)
		if b == nil || !b.Made.ByFee {
			return contract.Volume{}, false
		}
		return contract.Volume{Allowance: a, Left: b.Available() + b.H, Until: b.Expires}, true
	}
	for i := range p.Allowances {
		if v, ok := held(&p.Allowances[i]); ok {
			list = append(list, v)
		}
	}
	seller := func(x *contract.Former) *contract.Plan {
		if v := s.offeringVersion(x.Offering, x.Version); v != nil {
			return s.fees(v)
		}
		return nil
	}
	return append(list, p.FormerVolume(&sub.Contract, seller, held)...)
}

// arriveWithVolume finds the allowances that have their fee's days, which a move does not send: see balance.Made.Moving.
func (s *State) arriveWithVolume(sub *Subscription) {
	o := s.inForce(sub, s.seconds())
	for i := 0; s.Level >= command.LevelIncluded && o != nil && i < len(o.Allowances); i++ {
		a := &o.Allowances[i]
		b := s.allowanceBucket(sub, a)
		if b == nil || b.Made.From == 0 {
			continue
		}
		if _, until, ok := s.fees(o).Included(&sub.Contract, a, b.Made.From); ok && until == b.Expires {
			s.beforeBucket(b)
			b.Made.ByFee = true
		}
	}
}

// sellerOf finds the terms of a bucket whose allowance the version in force lacks: those of the plan before, or
// those of a pack in another version. It returns nil if there are none.
func (s *State) sellerOf(sub *Subscription, b *balance.Bucket) (*version, *tariff.Allowance) {
	if s.Level < command.LevelIncluded || b.Made.Pool != "" {
		return nil, nil
	}
	if v := s.offeringVersion(b.Made.Offering, b.Made.Version); v != nil {
		return v, v.Allowance(b.Made.Allowance)
	}
	for _, v := range slices.Backward(s.versionsOf(sub.Offering)) {
		if a := v.Allowance(b.Made.Allowance); a != nil && a.SoldBy != "" && b.Unit == unitOf(v, a) {
			return v, a
		}
	}
	return nil, nil
}

// kept is as sellerOf, but only for a bucket that still pays: a pack, or the allowance of a paid period that runs on.
func (s *State) kept(sub *Subscription, b *balance.Bucket) (*version, *tariff.Allowance) {
	v, a := s.sellerOf(sub, b)
	if a == nil || a.SoldBy == "" && !sub.Contract.RunsOn(v.ID, s.seconds()) {
		return nil, nil
	}
	return v, a
}

// keepsVolume reports whether an allowance that a version lacks has something left to pay with. An empty unit is any.
func (s *State) keepsVolume(sub *Subscription, o *version, unit tariff.Unit) bool {
	if sub == nil {
		return false
	}
	return slices.ContainsFunc(s.own[sub.ID], func(b *balance.Bucket) bool {
		if b.Available()+b.H == 0 || b.Over(s.seconds()) || o.Allowance(b.Made.Allowance) != nil {
			return false
		}
		_, a := s.kept(sub, b)
		return a != nil && (unit == "" || a.Unit == unit)
	})
}
