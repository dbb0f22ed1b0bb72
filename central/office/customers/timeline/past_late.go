package timeline

import (
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// Delay is the time between an order's date and its arrival in the region.
type Delay struct{ Date, Arrived time.Time }

// OfPause returns the price of the days that were charged because a pause began late.
func (d Delay) OfPause(periods []*Period) (out []Overcharge) {
	for _, p := range periods {
		if p.Origin != Charged {
			continue
		}
		days := p.wholeDays(d.Date.Unix(), d.Arrived.Unix())
		if amount := p.paidFor(days); amount > 0 {
			out = append(out, Overcharge{p, amount, days})
		}
	}
	return out
}

// OfChange returns what the old plan has cost beyond the new one because a plan change came late. A fee that is not
// refundable counts only if it fell due after the date, and then for all the days that it runs on.
func (d Delay) OfChange(periods []*Period, to *tariff.Offering) (out []Overcharge) {
	for _, p := range periods {
		if p.Origin != Charged || p.Plan.ID == to.ID || !d.prolongs(p) {
			continue
		}
		days := p.wholeDays(d.Date.Unix(), p.Stop.Unix())
		paid := p.paidFor(days)
		if paid == 0 {
			continue
		}
		// A personal discount would have applied to the new plan too. The new plan's promotion runs from its arrival.
		reduced, _ := contract.AfterDiscounts(to, p.discounts, max(d.Date.Unix(), p.From.Unix())) // prices cannot overflow
		whole := p.days.Count(p.From.Unix(), p.Until.Unix())
		listed := fractionOf(p.Value+p.Discount, p.days.Count(days.From, days.To), whole)
		timely := fractionOf(listed, int64(contract.Yearly(reduced)), int64(contract.Yearly(p.Plan.Offering)))
		if paid > timely {
			out = append(out, Overcharge{p, paid - timely, days})
		}
	}
	return out
}

// RunningOn returns a period that the old plan has charged during a plan change's delay, and that runs on after an
// instant. It returns nil if there is none.
func (d Delay) RunningOn(periods []*Period, at time.Time) *Period {
	for _, p := range periods {
		if p.Origin == Charged && p.From.Before(d.Arrived) && d.prolongs(p) && p.Stop.Sub(at) > atPeriodEnd {
			return p
		}
	}
	return nil
}

// prolongs reports whether a timely plan change would have ended a period early, or have prevented it.
func (d Delay) prolongs(p *Period) bool {
	if !p.From.Before(d.Date) {
		return !p.From.After(d.Arrived)
	}
	byDays := contract.Refundable(p.Fee) || p.Fee.Due == tariff.Arrears
	return byDays && p.Until.Sub(d.Date) > atPeriodEnd
}

// atPeriodEnd is how long before the end of a period a plan change counts as made at that end.
const atPeriodEnd = 30 * time.Minute

// wholeDays returns the days that the period still pays for, from the day of one instant to the day before another.
func (p *Period) wholeDays(from, to int64) uptime.Span {
	to = min(to, p.Stop.Unix())
	if to < p.Until.Unix() {
		to = p.days.Floor(to)
	}
	return uptime.Span{From: max(p.days.Floor(from), p.From.Unix()), To: to}
}

// paidFor returns what the account has paid for some of the period's days, less the credit notes for those days.
func (p *Period) paidFor(days uptime.Span) money.Amount {
	all := p.days.Count(p.From.Unix(), p.Until.Unix())
	paid := fractionOf(p.Paid, p.days.Count(days.From, days.To), all)
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.Kind == Credited && !r.Pending {
			from, until := r.From.Unix(), r.Until.Unix()
			paid -= fractionOf(r.Amount, p.days.Count(max(from, days.From), min(until, days.To)), p.days.Count(from, until))
		}
	}
	return max(paid, 0)
}
