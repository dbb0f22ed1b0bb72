package moneytest

import (
	"fmt"
	"slices"
)

// creditLimit is the model of an account's limit. It never changes what a fee costs.
type creditLimit struct {
	tight, onUsage bool
	sum            amount
	uncounted      amount // the unpaid fees that a limit on usage leaves out
	charges        amount // the centre's own unpaid charges, which it leaves out unless the account is overdue
	capped         amount // the unpaid fees that count only because the account is overdue
	excess         amount // that the centre charges after the region's entries that are being booked
	reversed       amount // the part of excess that cancels a credit
	taxBack        amount // that the centre adds to the refunds among them
	overdue        bool
	regionHas      amount // the least that was available when the region was cut off
	regionOwns     amount // the balance at that time
	unreclaimed    amount // the centre's charges since then
}

func (t *turn) grantLimit() {
	t.limit.sum = 100_000_000 * t.coin
	if t.limit.tight {
		t.limit.sum = oneOf[amount](t.dice, 100, 5000, 5000, 15_000) * t.coin
	}
	request := object{"amount": t.limit.sum}
	if !t.limit.onUsage {
		request["kind"] = "fixed"
	}
	t.post(t.path("credit-limit"), request, nil)
}

func setLimit(t *turn) string {
	if !t.served() || !t.limit.tight {
		return ""
	}
	t.grantLimit()
	return fmt.Sprint("set the credit limit to ", t.limit.sum)
}

// setOffline cuts the account's region off, or connects it. The centre cannot take money back from a region that is cut
// off, so the region's fees get it before the centre's charges do.
func (a *account) setOffline(offline bool) {
	l := &a.limit
	if offline && !a.offline {
		l.regionHas, l.regionOwns, l.unreclaimed = a.balance+l.sum, a.balance, 0
	}
	if a.offline && !offline && l.regionOwns > 0 {
		l.excess = min(l.unreclaimed, max(l.regionOwns-a.balance, 0))
	}
	a.offline = offline
}

// leaveUncounted adds what the customer's money does not pay of a fee to the uncounted fees. While the account is
// overdue, they stay within those of two periods.
func (a *account) leaveUncounted(c *charge) {
	if !a.limit.onUsage || c.kind != fee && c.kind != oneTime {
		return
	}
	months := 12
	for _, f := range c.plan.feesOn(a.today) {
		months = min(months, max(f.months, 1))
	}
	var most amount
	for _, x := range a.history {
		if (x.kind == fee || x.kind == oneTime) && x.booked >= a.today.firstOfMonth().plusMonths(-months) {
			most += x.exact
		}
	}
	unpaid := max(c.exact-max(a.balanceBeforeNotes(), 0), 0)
	if !a.limit.overdue {
		a.limit.uncounted += unpaid
		return
	}
	within := max(min(unpaid, most-a.limit.uncounted), 0)
	a.limit.uncounted += within
	a.limit.capped += unpaid - within
}

// leaveCharge notes what the customer's money does not pay of a charge that the centre is about to book.
func (a *account) leaveCharge(sum amount) {
	if a.limit.onUsage && sum > 0 {
		a.limitUncounted()
		a.limit.unreclaimed += sum
		a.limit.charges += max(sum-max(a.balanceBeforeNotes(), 0), 0)
	}
}

// leaveReversal notes what the customer's money does not pay of a debit that cancels a credit. It never counts.
func (a *account) leaveReversal(sum amount) {
	if a.limit.onUsage && sum > 0 {
		a.limitUncounted()
		a.limit.unreclaimed += sum
		a.limit.uncounted += max(sum-max(a.balanceBeforeNotes(), 0), 0)
	}
}

// noteExcess keeps what the credit note of a refund changes, after all that the region has charged with the refund.
// The centre then adds the tax on a net price, and takes back what earlier notes have given, by a charge of its own.
func (a *account) noteExcess(c *charge) {
	given := a.refundable(c)
	kept := min(given, -c.exact)
	if c.net() && given == c.reduces.left {
		kept = min(kept, given-a.taxIn(given, c.reduces.rate))
	}
	a.limit.excess += -c.exact - kept
	a.limit.reversed += -c.exact - kept
	a.limit.taxBack += given - kept
}

func (a *account) balanceBeforeNotes() amount { return a.balance + a.limit.excess - a.limit.taxBack }

// late reports whether a debt is open seven days after its due date. An account that is not strict has a hold.
func (a *account) late() bool {
	return a.strict && slices.ContainsFunc(a.debts, func(d *debt) bool { return d.open > 0 && d.due+7 <= a.today })
}

// flagOverdue is the centre's hourly look at the account.
func (a *account) flagOverdue() {
	a.limitUncounted()
	a.limit.overdue = a.late() && (a.limit.overdue || len(a.services) > 0)
}

// leftOut is the debt that does not count against the limit.
func (l *creditLimit) leftOut() amount { return l.uncounted + l.charges*amount(count(!l.overdue)) }

// limitUncounted keeps what is left out within the debt. A credit pays what counts first, then fees, then charges.
func (a *account) limitUncounted() {
	l, debt := &a.limit, max(-a.balanceBeforeNotes(), 0)
	if l.overdue {
		l.uncounted = min(l.uncounted, debt)
		l.charges = min(l.charges, debt-l.uncounted)
	} else {
		l.charges = min(l.charges, debt)
		l.uncounted = min(l.uncounted, debt-l.charges)
	}
	l.capped = min(l.capped, debt-l.uncounted-l.charges)
	l.overdue = l.overdue && a.late()
	if !l.overdue {
		l.uncounted, l.capped = l.uncounted+l.capped, 0
	}
}

// available is what the account can spend. An offline region knows nothing of what the centre has booked, so the
// amount is then only a lower bound.
func (a *account) available() amount {
	if !a.offline {
		return a.balance + a.limit.sum + a.limit.leftOut()
	}
	least := a.limit.regionHas
	for _, c := range a.written {
		least -= max(c.exact, 0)
	}
	return least
}

func (c *client) compareAvailable(a *account) {
	if a.offline || len(a.services) == 0 {
		return
	}
	var credit struct{ Available amount }
	c.get("/v1/accounts/"+a.id+"/credit", &credit)
	c.same("available", credit.Available, max(a.available(), 0))
}

// plans returns the plans that the account may take. Under a tight limit they have no set-up charge, because invoices
// and reports list the part of one that exceeds the limit as a recurring fee.
func (t *turn) plans() []*plan {
	return slices.DeleteFunc(slices.Clone(t.world.plans[t.code]), func(p *plan) bool {
		return t.limit.tight && p.setUp > 0 || t.prepaid && !p.suitsPrepaid() || !t.prepaid && p.intoDebt == once
	})
}
