package fsm

import (
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// The centre grants a credit limit like money, so every rule about balances enforces it. This file has the exceptions:
// credit is not the customer's to give away, and a postpaid account's fees are booked even beyond the limit.

// excess is the part of a postpaid subscription's fees that the credit limit did not cover. Until it is paid the
// subscription is Lapsed, but its contract is not paused, so later fees are booked too.
type excess struct {
	amount int64  // micro-units; 0 = none
	seq    uint64 // of the newest entry that booked some of it
}

func (sub *Subscription) overLimit() bool { return sub.rare != nil && sub.rare.excess.amount > 0 }

// feesStopped reports whether the subscription's fees wait for money.
func (sub *Subscription) feesStopped() bool {
	return sub.Lapsed && (!sub.overLimit() || sub.Contract.Paused != 0)
}

func postpaid(buckets []*balance.Bucket) bool {
	return slices.ContainsFunc(buckets, func(b *balance.Bucket) bool { return b.Postpaid })
}

// payBill pays charges at once, all or nothing. A postpaid account's are always booked, and so are those
// that the plan charges into debt.
func (s *State) payBill(sub *Subscription, p *contract.Plan, bill []contract.Charge) bool {
	unit, price := journal.Unit(p.Currency), int64(0)
	for i := range bill {
		sum, err := money.Add(money.Amount(price), bill[i].Amount)
		if err != nil {
			return false
		}
		price = int64(sum)
	}
	if p.IntoDebt != "" && len(bill) > 0 && !p.Pays(s.balanceFor(sub, p), money.Amount(price)) {
		return false
	}
	buckets := s.usable(sub.Account, unit)
	if cash, exempt := s.exempt(p, buckets, price); exempt > 0 {
		counted := price - exempt
		lacking := counted - s.gather(buckets, counted)
		s.payExempt(sub, p, cash, bill, counted, exempt)
		if lacking > 0 && !s.pledgeSuspense(sub.Account, lacking) {
			s.exceed(sub, p, lacking)
		}
		return true
	}
	have := s.gather(buckets, price)
	if have < price && !s.pledgeSuspense(sub.Account, price-have) {
		if postpaid(buckets) || p.IntoDebt != "" {
			s.bookOverLimit(sub, p, buckets, bill, price-have)
			return true
		}
		for _, b := range buckets {
			s.settle(b)
		}
		s.lack(buckets, price-have)
		return false
	}
	for i := range bill {
		s.payCharge(sub, p, buckets, &bill[i], have < price)
	}
	return true
}

// bookOverLimit books charges of which the buckets lack an amount, and stops the service.
func (s *State) bookOverLimit(sub *Subscription, p *contract.Plan, buckets []*balance.Bucket, bill []contract.Charge, lacking int64) {
	for i := range bill {
		s.payCharge(sub, p, buckets, &bill[i], true)
	}
	s.exceed(sub, p, lacking)
}

// exceed notes that booked fees lacked an amount.
func (s *State) exceed(sub *Subscription, p *contract.Plan, lacking int64) {
	if p.IntoDebt != "" {
		s.owe(sub, lacking)
		return
	}
	s.stopOverLimit(sub, lacking)
}

// stopOverLimit stops a service whose fees have exceeded the limit by an amount.
func (s *State) stopOverLimit(sub *Subscription, lacking int64) {
	x := sub.keeps()
	x.excess = excess{amount: x.excess.amount + lacking, seq: s.Seq}
	sub.Lapsed = true
	s.disconnectAll(sub)
}

// withinLimit restarts the subscriptions that were over the limit, if the bucket has no debt left. The centre claims an
// excess when it ingests the entry, and asks for money back until the claim is paid. Before that, only a grant that
// covers the excess shows that it is paid.
func (s *State) withinLimit(b *balance.Bucket) {
	if s.Level < command.LevelPostpaid || b.Made != nil || b.X < b.ReclaimTo || b.Debt() > 0 || !b.Unit.IsMoney() {
		return
	}
	free := b.Available()
	for _, sub := range s.subscriptionsOf(b.Account) {
		if !sub.overLimit() || s.debtPlan(sub) != nil {
			continue
		}
		if owed := sub.rare.excess; s.Acked < owed.seq {
			if free < owed.amount {
				continue
			}
			free -= owed.amount
		}
		s.endExcess(sub)
	}
}

func (s *State) endExcess(sub *Subscription) {
	s.beforeSubscription(sub)
	sub.rare.excess = excess{}
	sub.Lapsed = sub.Contract.Paused != 0
	s.wakeRenewal(sub, s.seconds()+1)
}

// arriveOverLimit keeps a subscription stopped that left its last home over the limit. The service state has no field
// for that: it is the only way to be lapsed with a running contract. The centre has ingested the excess by now.
func (s *State) arriveOverLimit(sub *Subscription) {
	if s.Level < command.LevelPostpaid || !sub.Lapsed || sub.Contract.Activated == 0 || sub.Contract.Paused != 0 {
		return
	}
	if sub.Lapsed = slices.ContainsFunc(s.bucketsOf(sub.Account), func(b *balance.Bucket) bool { return b.Postpaid && b.Available() == 0 }); sub.Lapsed {
		sub.keeps().excess = excess{amount: 1}
	}
}
