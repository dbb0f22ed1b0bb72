package timeline

import (
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// Share returns how many days of how many the period was charged for. Both are 0 for the whole price.
func (p *Period) Share() (days, of int64) { return p.entry.Days, p.entry.Of }

// BookedAt returns when the region charged the period, in Unix seconds.
func (p *Period) BookedAt() int64 { return p.entry.BookedAt }

// CutBookedAt returns when it refunded or carried away a part.
func (p *Period) CutBookedAt() int64 { return p.entry.Cut.BookedAt }

// Priced reports whether the period's price follows from a known version. The rest of a period after a pause does not.
func (p *Period) Priced() bool {
	known := p.entry.Version != 0 && p.entry.Version == p.Plan.Version
	waived := p.Plan.WholePeriods && p.entry.Paid+p.entry.Counted+p.entry.Off == 0
	return known && !p.entry.Resumed && !waived && feeNamed(p.Plan.Offering, p.Component) != nil
}

func feeNamed(o *tariff.Offering, name string) *tariff.Recurring {
	if i := slices.IndexFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name }); i >= 0 {
		return &o.Recurring[i]
	}
	return nil
}

// sameFee returns a version's fee that differs from another in its price at most, or nil.
func sameFee(o *tariff.Offering, other *tariff.Recurring) *tariff.Recurring {
	fee := feeNamed(o, other.Name)
	if fee == nil || fee.Every != other.Every || fee.Anchor != other.Anchor || fee.Due != other.Due || fee.Day != other.Day {
		return nil
	}
	return fee
}

// Starts returns an empty period for each fee of a plan that is sold at an instant. Following gives their first periods.
func (c *Catalog) Starts(offering string, at int64) (out []*Period, _ error) {
	plan, err := newPastPlans(c).find(offering, 0, at)
	if plan == nil || plan.ValidFrom > at {
		return nil, err
	}
	for _, fee := range plan.Recurring {
		out = append(out, newPeriod(plan, feed.Period{Component: fee.Name, Version: plan.Version, From: at, Until: at}))
	}
	return out, nil
}

// Following returns the period that a running service has after one, at the catalog's price. It returns nil if a new
// version has changed the fee in more than its price.
func (c *Catalog) Following(p *Period) (*Period, error) {
	from := p.Until.Unix()
	held := tariff.Held(c.Versions(p.Plan.ID), p.Plan.Version, from)
	if held == nil || held.Ended(from) {
		return nil, nil
	}
	fee := sameFee(held, p.Fee)
	if fee == nil {
		return nil, nil
	}
	plan, err := newPastPlans(c).find(held.ID, held.Version, from)
	if err != nil {
		return nil, err
	}
	days := plan.DaysOf(fee, from, from)
	e := feed.Period{Offering: held.ID, Version: held.Version, Component: fee.Name, From: from, Until: days.End()}
	if e.Until <= from || sameFee(tariff.Held(c.Versions(held.ID), held.Version, e.Until), fee) == nil {
		return nil, nil
	}
	if e.Paid, err = plan.ListValue(fee, from, 1, 1); err != nil {
		return nil, err
	}
	if n := days.Count(from, e.Until); n < days.Length() && contract.Prorates(fee) {
		e.Days, e.Of = n, days.Length()
		if e.Paid, err = plan.Prorate(fee.Price, e.Days, e.Of); err != nil {
			return nil, err
		}
	}
	next := newPeriod(plan, e)
	if fee.Due == tariff.Arrears {
		next.Day = next.Date(next.Until)
	}
	return next, nil
}
