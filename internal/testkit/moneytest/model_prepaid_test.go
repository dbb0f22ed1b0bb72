package moneytest

import "slices"

// A prepaid service pays all that is due at one instant, or lapses. It then starts again as soon as the money covers
// the rest of the period: after a credit, or on the first day on which that rest is cheap enough.

// prepaidActions keep to one service, so the model needs no order in which services get the money.
func prepaidActions() []action {
	return []action{
		{12, topUp}, {3, pay}, {2, redeemVoucher}, {2, goodwill}, {3, payOut}, {4, use}, {6, changePlan},
		{4, pauseService}, {6, resumeService}, {2, terminate}, {3, invoiceNow}, {3, creditInvoice},
	}
}

// suitsPrepaid reports whether a plan has gross prices, and one fee in advance for days of the calendar.
func (p *plan) suitsPrepaid() bool {
	return !p.net && p.discount == nil && !slices.ContainsFunc(p.versions, func(v version) bool {
		f := v.fees[0]
		return len(v.fees) > 1 || f.arrears || f.firstDay == 0 || f.proration == none && !f.daily()
	})
}

func topUp(t *turn) string {
	sum := t.upTo(9000 * t.coin)
	t.post("/v1/deposits", object{"account": t.id, "amount": sum, "currency": t.code, "method": "bank",
		"not_duplicate": t.world.restored}, nil)
	t.receive(sum, sum, nil)
	return "top up " + sum.String()
}

// money is what the region holds for a prepaid account.
func (a *account) money() amount { return max(a.regionBalance(), 0) }

// dueNow is what the service needs to run from now on.
func (s *service) dueNow() amount {
	var fees amount
	for _, f := range s.fees {
		today := f.dayStart(s.owner.now)
		first, next := f.period(today)
		if !f.over && f.next <= s.owner.now {
			fees += s.owner.share(f.ofDay(f.price, today), f.days(today, next), f.days(first, next), true)
		}
	}
	return max(fees-s.carried, 0) + s.plan.setUp*amount(count(s.setUpDue))
}

// lapses reports whether the service is without money. Otherwise it ends a lapse, whose days are never owed.
func (s *service) lapses() bool {
	if !s.owner.prepaid || s.paused {
		return false
	}
	was := s.lapsed
	s.lapsed = s.waitsForMoney()
	s.noteDebt()
	if was && !s.lapsed {
		s.restartFees()
	}
	return s.lapsed
}
