package moneytest

import (
	"cmp"
	"slices"
)

// This file states "Ways of charging" of docs/office/tariffs.md.

// The values of a plan's intoDebt.
const always, once = "always", "once"

// waysPlans returns plans with daily shares, with fees that go into debt, and with whole periods.
func waysPlans(c currency, rise day) []*plan {
	shares := func(coins amount) *recurring {
		return &recurring{name: "fee", price: coins * c.coin, shares: true, firstDay: 1, proration: none, cancel: none}
	}
	monthly := func(coins amount) *recurring {
		return &recurring{name: "fee", price: coins * c.coin, months: 1, firstDay: 1, proration: actualDays, cancel: none}
	}
	daily, dailyDebt := newPlan("shares", c, shares(3100)), newPlan("shares-debt", c, shares(4999))
	daily.versions = append(daily.versions, version{from: rise, fees: []*recurring{shares(3500)}})
	debt, oneDebt := newPlan("debt", c, monthly(3000)), newPlan("one-debt", c, monthly(4500))
	whole := newPlan("whole-months", c, monthly(2700))
	dailyDebt.intoDebt, debt.intoDebt, oneDebt.intoDebt = always, always, once
	whole.intoDebt, whole.whole = always, true
	return []*plan{daily, dailyDebt, debt, oneDebt, whole}
}

// ofDay returns what falls on a fee's day of an amount that is stated like its price.
func (f *runningFee) ofDay(sum amount, at instant) amount {
	if !f.shares {
		return sum
	}
	first := at.day().firstOfMonth()
	before, all := int64(at.day()-first), int64(first.plusMonths(1)-first)
	return f.plan.currency.share(sum, before+1, all, true) - f.plan.currency.share(sum, before, all, true)
}

// regionBalance is a prepaid account's balance as its region knows it.
func (a *account) regionBalance() amount {
	sum := a.balance
	for _, c := range a.written {
		sum -= c.exact
	}
	return sum
}

// waitsForMoney reports whether what is due is not charged.
func (s *service) waitsForMoney() bool {
	switch s.plan.intoDebt {
	case always:
		return false
	case once:
		due := slices.ContainsFunc(s.fees, func(f *runningFee) bool { return !f.over && f.next <= s.owner.now })
		return due && s.owner.regionBalance() < 0
	}
	return s.dueNow() > s.owner.money()
}

// noteDebt stops a prepaid service while its account is in debt. A change of plan does not restart it.
func (s *service) noteDebt() {
	if !s.owner.prepaid || s.paused {
		return
	}
	s.inDebt = (s.inDebt || s.plan.intoDebt != "") && s.owner.regionBalance() < 0
	if s.unpaidSince = cmp.Or(s.unpaidSince, s.owner.now); !s.lapsed && !s.inDebt {
		s.unpaidSince, s.disturbed = 0, false
	}
}

// waiveRest makes the rest of a whole period free, unless that has only just begun.
func (s *service) waiveRest() {
	for _, f := range s.fees {
		first, next := f.period(s.owner.now)
		if s.plan.whole && !f.over && f.next <= s.owner.now && s.owner.now >= first+lastMinutes {
			f.next, f.byDays, f.paid = next, false, nil
		}
	}
}
