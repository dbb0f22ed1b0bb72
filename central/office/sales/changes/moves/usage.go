package moves

import (
	"context"
	"slices"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// usageBills is what a service's own usage costs in an average month, on its plan and on the target of a move.
type usageBills struct {
	before, after []contract.Charge
	mayRise       bool // the usage is not fully known, and the target's prices for it are higher
}

func pricesUsage(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Priced() })
}

func (p *Planner) compareUsage(ctx context.Context, tx store.Tx, m *Move, a *Arrival) (out usageBills, _ error) {
	from, to := a.held(), a.Target()
	if !pricesUsage(from) && !pricesUsage(to) {
		return out, nil
	}
	judgedAt, agreed := p.Now(), from
	if m.Undoes != nil {
		judgedAt = m.Undoes.JudgedAt
		agreed = a.line.Catalog.Version(m.Target, a.line.Catalog.Bought(m.Target, judgedAt))
	}
	window := whatif.Recent(&a.line.Subscription, whatif.DefaultMonths, judgedAt.In(a.at.Location()))
	young := window.Months == 0
	if young { // its month costs at least what it has used so far
		window.Months, window.Until = 1, window.Until.AddDate(0, 0, 1)
	}
	used, err := whatif.Read(ctx, tx, p.Env, a.line, window)
	if err != nil {
		return out, err
	}
	plans, err := p.compile(ctx, tx, from, to)
	if err != nil {
		return out, err
	}
	before, ratedBefore := a.rate(&used, plans[0])
	after, ratedAfter := a.rate(&used, plans[1])
	rated := ratedBefore && ratedAfter
	if rated {
		out.before, out.after = before, after
	}
	known := rated && !young && used.Months > 0 && whatif.Rates(from, false) && whatif.Rates(to, false)
	out.mayRise = !known && sessionsCostMore(agreed, to)
	return out, nil
}

// compile prepares two versions for rating, once for all rows of a batch. One that cannot be rated is nil.
func (p *Planner) compile(ctx context.Context, tx store.Tx, from, to *tariff.Offering) ([2]*whatif.Plan, error) {
	versions := [2]*tariff.Offering{from, to}
	return readahead.Once(ctx, tx, versions, func() (plans [2]*whatif.Plan, _ error) {
		tables := map[string]*rating.Prefixes{}
		both := offerings.Versioned{Versions: []tariff.Offering{*from, *to}}
		if err := both.LoadTables(ctx, tx, p.Env, tables); err != nil {
			return plans, err
		}
		for i, o := range versions {
			if plan, err := whatif.Compile(o, tables, true); err == nil {
				plans[i] = plan
			}
		}
		return plans, nil
	})
}

// rate returns the usage charges of an average month. ok is false if the version cannot price the sample.
func (a *Arrival) rate(used *whatif.Sample, plan *whatif.Plan) (_ []contract.Charge, ok bool) {
	if plan == nil {
		return nil, false
	}
	subscriber := whatif.Existing(&a.line.Subscription, a.at, a.now.Facts(plan.Plan).Holds)
	month, _, err := used.Monthly(plan, subscriber)
	for i := range month {
		month[i].Amount -= month[i].Amount % plan.Currency.MinorUnit()
	}
	return month, err == nil
}

// sessionsCostMore reports whether a plan has a higher price for sessions than another, or includes less of them.
func sessionsCostMore(old, next *tariff.Offering) bool {
	sessions := *next
	sessions.Usage = slices.DeleteFunc(slices.Clone(next.Usage), func(u tariff.Usage) bool { return !u.Priced() || !u.Sessions() })
	includesLess := func(u tariff.Usage) bool { return included(next, u.Unit) < included(old, u.Unit) }
	return warnings.UsageRises(old, &sessions) || slices.ContainsFunc(sessions.Usage, includesLess)
}

func included(o *tariff.Offering, unit tariff.Unit) (sum int64) {
	for i := range o.Allowances {
		if a := &o.Allowances[i]; a.Unit == unit && a.SoldBy == "" {
			sum += a.Amount
		}
	}
	return sum
}
