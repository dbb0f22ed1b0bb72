package assurance

import (
	"math"
	"slices"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// changes lists the orders that gave the subscription another plan or ended it.
func (h *history) changes() (list []executed) {
	for _, o := range h.orders {
		same := len(list) > 0 && list[len(list)-1].Offering == o.Offering
		if o.Action == feed.ActionTerminate || o.Action == feed.ActionChange && !same {
			list = append(list, o)
		}
	}
	return list
}

// ordered reports whether an order of an action was executed in a second.
func (h *history) ordered(action feed.Action, at int64) bool {
	return slices.ContainsFunc(h.orders, func(o executed) bool { return o.Action == action && o.second() == at })
}

// running lists the fees in advance that another plan than the given one had charged for more than the day of an instant.
func (h *history) running(plan string, at int64) []*verify.Fee {
	return slices.DeleteFunc(slices.Clone(h.review.Fees), func(f *verify.Fee) bool {
		return f.Offering.ID == plan || f.Terms.Due == tariff.Arrears || f.Value() == 0 || f.At > at ||
			f.Until-at <= secondsPerDay
	})
}

// ranOn finds the paid periods that ran on under a dearer plan, or in spite of a refund rule. It returns their fees.
func (c *feeCheck) ranOn(h *history) map[*verify.Fee]bool {
	reported, changes := map[*verify.Fee]bool{}, h.changes()
	for i, o := range changes {
		at, next := o.second(), int64(math.MaxInt64)
		if i+1 < len(changes) {
			next = changes[i+1].second()
		}
		running := h.running(o.Offering, at)
		if o.Action == feed.ActionTerminate {
			c.neverRefunded(h, running, reported, at)
			continue
		}
		plan := c.at(o.Offering, at)
		if plan == nil || len(running) == 0 || c.mayRunOn(running, plan, at) {
			continue
		}
		for _, f := range running {
			reported[f] = true
		}
		c.add(h, causeRanOn, at, c.paidAboveList(h, running, plan, at, next))
	}
	return reported
}

// neverRefunded reports the days after a termination of the refundable fees that had run on under another plan.
func (c *feeCheck) neverRefunded(h *history, running []*verify.Fee, ranOn map[*verify.Fee]bool, at int64) {
	for _, f := range running {
		if ranOn[f] && refundable(f.Terms) {
			value, _ := c.between(f, at+secondsPerDay-1, f.Until)
			c.add(h, causeRanOn, at, value)
		}
	}
}

// mayRunOn reports whether the running fees are not refundable, and cost at least as much as the new plan.
func (c *feeCheck) mayRunOn(running []*verify.Fee, plan *tariff.Offering, at int64) bool {
	var price money.Amount
	for _, f := range running {
		if refundable(f.Terms) {
			if unused, _ := c.between(f, at, f.Until); unused >= plan.Currency.MinorUnit() {
				return false
			}
		}
		price += yearly(*f.Terms)
	}
	return price >= yearly(plan.Recurring...)
}

// paidAboveList compares what was paid in advance for the days on which some fees ran on under a plan with that plan's
// list price. The plan's fees in arrears never waited, so they are left out.
func (c *feeCheck) paidAboveList(h *history, running []*verify.Fee, plan *tariff.Offering, from, to int64) (paid money.Amount) {
	var days, until int64
	for _, f := range running {
		value, n := c.between(f, from, min(to, f.Until))
		paid, days, until = paid+value, max(days, n), max(until, min(to, f.Until))
	}
	for _, r := range plan.Recurring {
		if r.Due == tariff.Arrears {
			continue
		}
		waited := days
		for _, f := range h.review.Fees {
			if f.Offering.ID == plan.ID && f.Terms.Name == r.Name && f.From >= from && f.From < until {
				_, n := c.between(running[0], from, f.From)
				waited = min(waited, n)
			}
		}
		paid -= listPrice(yearly(r), waited)
	}
	return paid
}

// refunds finds what a termination or a change of plan has refunded beyond the terms of the fee.
func (c *feeCheck) refunds(h *history) {
	for _, r := range h.review.Refunds {
		loss := min(max(r.Fee.Refunded-r.Fee.Paid, 0), r.Amount)
		ended := h.ordered(feed.ActionTerminate, r.From) || h.ordered(feed.ActionChange, r.From)
		if ended && !h.ordered(feed.ActionPause, r.From) {
			loss = max(loss, c.beyondTerms(h, r))
		}
		listed := min(loss, c.listed)
		c.listed -= listed
		c.add(h, causeRefund, r.From, listed-loss)
	}
}

// beyondTerms is the part of a refund that the fee's own rule does not give. Of a fee that is not refundable, what later
// fees have charged for the same days is no loss. Until those fees are known, the result is 0.
func (c *feeCheck) beyondTerms(h *history, r verify.Reduction) money.Amount {
	f := r.Fee
	if refundable(f.Terms) {
		allowed, _ := c.between(f, r.From, f.To)
		slack, _ := c.between(f, f.From, f.From+3*secondsPerDay) // for months of 30 days
		if f.Terms.Cancel == tariff.FullCredit || r.By == f.Offering || r.Amount <= allowed+slack {
			return 0
		}
		return r.Amount - allowed
	}
	if !h.Terminated && !c.passed(f.To+int64(month.Seconds())) {
		return 0
	}
	loss := r.Amount
	for _, later := range h.review.Fees {
		if later.From >= r.From {
			value, _ := c.between(later, r.From, f.To)
			loss -= min(value, later.Paid-later.Refunded)
		}
	}
	return max(loss, 0)
}
