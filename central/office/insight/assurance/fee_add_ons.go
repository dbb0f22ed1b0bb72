package assurance

import (
	"slices"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// serviceState is what a service can do for an add-on, from the worst to the best.
type serviceState int

const (
	ended serviceState = iota
	stopped
	unpaid
	served
)

// offeringAt returns the subscription's plan at an instant, or "" if it is not known.
func (h *history) offeringAt(t int64) string {
	var first *executed
	for i, o := range slices.Backward(h.orders) {
		if o.Action != feed.ActionChange {
			continue
		}
		if first = &h.orders[i]; o.second() <= t {
			return o.Offering
		}
	}
	if first == nil {
		return h.Offering
	}
	for _, f := range h.review.Fees {
		if f.From < first.second() {
			return f.Offering.ID
		}
	}
	return ""
}

// stateAt works a subscription's state out from its orders and fees.
func (c *feeCheck) stateAt(h *history, t int64) serviceState {
	var pauses []string
	barred := false
	for _, o := range h.orders {
		switch {
		case o.second() > t:
		case o.Action == feed.ActionTerminate:
			return ended
		case o.Action == feed.ActionBar, o.Action == feed.ActionUnbar:
			barred = o.Action == feed.ActionBar
		case o.Action == feed.ActionPause:
			pauses = append(pauses, o.ID)
		case o.Action == feed.ActionResume:
			pauses = slices.DeleteFunc(pauses, func(id string) bool { return o.Pause == "" || o.Pause == id })
		}
	}
	switch {
	case barred || len(pauses) > 0:
		return stopped
	case c.unpaidAt(h, t):
		return unpaid
	}
	return served
}

// unpaidAt reports whether a plan with a fee in advance had been paid before an instant, and is not paid for it.
func (c *feeCheck) unpaidAt(h *history, t int64) (lapsed bool) {
	prepaid := func(r tariff.Recurring) bool { return r.Price > 0 && r.Due != tariff.Arrears }
	all := c.versions[h.offeringAt(t)]
	if h.late || len(all) == 0 || slices.ContainsFunc(all, func(v version) bool {
		return v.IsAddOn() || !slices.ContainsFunc(v.Recurring, prepaid)
	}) {
		return false
	}
	for _, f := range h.review.Fees {
		if f.From <= t && f.Terms.Due != tariff.Arrears {
			if t < f.Until {
				return false
			}
			lapsed = true
		}
	}
	return lapsed
}

// provides reports whether a subscription may have satisfied a requirement at an instant.
func (c *feeCheck) provides(h *history, requirement tariff.Requirement, t int64) bool {
	o := c.at(h.offeringAt(t), t)
	return o == nil || o.Meets(requirement)
}

// planState returns the state of an add-on's worst requirement, by the best service that satisfies it. A requirement
// that no service has ever satisfied is left out.
func (c *feeCheck) planState(addOn *history, requires []tariff.Requirement, t int64) serviceState {
	worst := served
	for _, requirement := range requires {
		best, known := ended, false
		for _, h := range c.services {
			if h == addOn {
				continue
			}
			if c.provides(h, requirement, t) {
				best, known = max(best, c.stateAt(h, t)), true
			}
			known = known || slices.ContainsFunc(h.orders, func(o executed) bool {
				return o.second() <= t && c.provides(h, requirement, o.second()-1)
			})
		}
		if known {
			worst = min(worst, best)
		}
	}
	return worst
}

// addOn finds the days for which an add-on was charged although it had no plan that was served.
func (c *feeCheck) addOn(h *history) {
	for _, f := range h.review.Fees {
		if !f.Offering.IsAddOn() || f.Value() == 0 {
			continue
		}
		var since int64
		value, _ := c.share(f, c.withoutPlan(h, f, &since))
		c.add(h, causeAddOn, max(since, f.From), value)
	}
}

// withoutPlan returns a function that is called for each day of a fee in turn. It reports whether the day should have
// been free, and notes the start of the first such day.
func (c *feeCheck) withoutPlan(h *history, f *verify.Fee, since *int64) func(end int64) bool {
	const lag = 2 * 3600 // an add-on follows its plan a little later, when renewals are spread
	state := func(t int64) serviceState { return c.planState(h, f.Offering.Requirements(), t) }
	orphan := state(f.From-1) == ended
	prorates := f.Terms.Proration == tariff.ActualDays || f.Terms.Proration == tariff.Fixed30
	refunds := f.Terms.Due == tariff.Arrears && prorates || f.Terms.Due != tariff.Arrears && refundable(f.Terms)
	start, over := f.From, false
	return func(end int64) (free bool) {
		late := max(end-lag, start)
		switch now := state(late); {
		case end > f.Until || now == served || f.PausedAt(late):
		case now == ended: // the day on which the plan ends is used, and a fee that is not refundable stays
			free, over = orphan || refunds && state(start) == ended, true
		case over || !c.passed(late) || c.stateAt(h, late) == ended:
		case now == stopped:
			free = !f.Offering.WholePeriods
		case f.Offering.IntoDebt == tariff.DebtAlways, f.Offering.WholePeriods:
		default: // a renewal that is only on its way to the centre looks unpaid too
			free = state(f.At) == unpaid && c.passed(end)
		}
		if free && *since == 0 {
			*since = start
		}
		start = end
		return free
	}
}
