package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// PastFee is a fee for days on which a service ran before it was entered.
type PastFee struct {
	Plan        *tariff.Offering
	Component   string
	First, Last time.Time // dates
	Amount      money.Amount
}

// PastFees prices the time from an instant until a region starts to charge a service, which is now. A promotion for a
// number of periods counts from now, so it reduces only the earlier days of the running calendar period.
func PastFees(
	ctx context.Context, tx store.Tx, env *feature.Env, offering, promotion string, from time.Time,
) (out []PastFee, _ error) {
	var catalog Catalog
	err := catalog.Read(ctx, tx, offering)
	versions := catalog.Versions(offering)
	if err != nil {
		return nil, err
	}
	past := pastPricer{versions: versions, promotion: promotion, now: env.Now().Unix()}
	if past.zone, err = zones.Load(zones.Latest, versions[0].Zone); err != nil {
		return nil, err
	}
	x, err := past.start(from.Unix(), false)
	if err != nil {
		return nil, err
	}
	for at := from.In(past.zone); past.day(x.Now).Before(past.day(past.now)); x.Now, x.Money = at.Unix(), tariff.MaxPrice {
		due, err := x.Resume()
		if err != nil {
			return nil, err
		}
		for _, line := range due.Opening {
			if out, err = past.add(out, x.Plan.At(x.Now), line); err != nil {
				return nil, err
			}
		}
		if x, err = x.Renewed(); err != nil {
			return nil, err
		}
		at = at.AddDate(0, 0, 1)
	}
	return out, nil
}

type pastPricer struct {
	versions  []*tariff.Offering
	promotion string
	zone      *time.Location
	now       int64
}

func (p *pastPricer) day(at int64) time.Time {
	year, month, day := time.Unix(at, 0).In(p.zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// start returns a new contract whose fees are all due in advance. counted keeps the promotions that run out.
func (p *pastPricer) start(at int64, counted bool) (contract.Position, error) {
	versions := db.Column(p.versions, func(o *tariff.Offering) *tariff.Offering {
		own := *o
		own.Recurring, own.Grandfathered = slices.Clone(o.Recurring), false
		for i := range own.Recurring {
			own.Recurring[i].Due = ""
		}
		own.Promotions = slices.DeleteFunc(slices.Clone(o.Promotions), func(x tariff.Promotion) bool {
			return !counted && (x.Periods > 0 || x.Most > 0 || x.PerPerson > 0)
		})
		return &own
	})
	plan, err := new(Catalog).Link(versions, 1, at)
	return Sale{Plan: plan, Promotion: p.promotion, Money: tariff.MaxPrice, At: at}.Position(), err
}

// add appends the part of a fee that the region will not charge. The days of one month share a line.
func (p *pastPricer) add(out []PastFee, plan *contract.Plan, l contract.QuoteLine) (_ []PastFee, err error) {
	i := slices.IndexFunc(plan.Recurring, func(r tariff.Recurring) bool { return r.Name == l.Component })
	if l.Kind != contract.Fee || i < 0 {
		return out, nil
	}
	fee := PastFee{plan.Offering, l.Component, p.day(l.From), p.day(min(l.To, p.now)).AddDate(0, 0, -1), l.Amount}
	days := func(until int64) int64 { return int64(p.day(until).Sub(fee.First) / (24 * time.Hour)) }
	switch {
	case days(l.To) <= days(p.now):
	case plan.Recurring[i].Anchor == tariff.Calendar:
		fee.Amount, err = p.beyondToday(l)
	default: // the region's periods start now
		fee.Amount, err = plan.Refund(l.Amount, days(p.now), days(l.To))
	}
	if err != nil || fee.Amount <= 0 {
		return out, err
	}
	for n := range out {
		if had := &out[n]; had.Plan == fee.Plan && had.Component == fee.Component && had.First.Month() == fee.Last.Month() {
			had.Last, had.Amount = fee.Last, had.Amount+fee.Amount
			return out, nil
		}
	}
	return append(out, fee), nil
}

// beyondToday returns how much more the running calendar period costs from the line's start than from today, both at
// the prices of that start.
func (p *pastPricer) beyondToday(l contract.QuoteLine) (money.Amount, error) {
	x, err := p.start(l.From, true)
	if err != nil {
		return 0, err
	}
	x.Plan.Coming = nil
	var costs [2]money.Amount
	for i, at := range []int64{l.From, p.now} {
		x.Now = at
		q, err := x.Resume()
		if err != nil {
			return 0, err
		}
		costs[i] = contract.Total(slices.DeleteFunc(q.Opening, func(o contract.QuoteLine) bool {
			return o.Component != l.Component
		}))
	}
	return costs[0] - costs[1], nil
}
