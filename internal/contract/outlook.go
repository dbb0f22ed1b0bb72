package contract

import (
	"slices"

	"meridian/internal/money"
	"meridian/internal/tariff"
)

// Charges returns what falls due from now until an instant, if the service runs and is paid.
func (x Position) Charges(until int64) (all []Charge, _ error) {
	x.Plan = x.inForce()
	p, s, f := x.Plan, x.begun(), x.facts(x.Plan)
	if s.Paused != 0 {
		p.Resume(s, x.Now)
	}
	for range maxWorth {
		var at int64
		var due bool
		if p, at, due = p.nextRenewal(s); !due || at > until {
			break
		}
		charges, err := p.takeDue(s, f.ahead(), at)
		if err != nil {
			return nil, err
		}
		all = append(all, charges...)
	}
	return all, nil
}

// Changed returns the position just after a change to another plan.
func (x Position) Changed(to *Plan) (Position, error) {
	x.Plan = x.inForce()
	x.State = x.begun()
	if _, err := Change(x.Plan, to, x.State, x.facts(x.Plan), x.Now); err != nil {
		return x, err
	}
	x.Plan, x.State.Promotion = to, x.Sold
	return x, nil
}

// At returns the version that will be in force at an instant.
func (p *Plan) At(at int64) *Plan {
	for p.Coming != nil && p.Coming.Since <= at {
		p = p.Coming
	}
	return p
}

// periodsPerYear is in millionths.
func periodsPerYear(r *tariff.Recurring) int64 {
	return max(int64(yearly(&tariff.Recurring{Price: money.Micro, Every: r.Every})), 1)
}

// LongestMonths returns the longest period of an offering's fees in whole months, and at least 1.
func LongestMonths(o *tariff.Offering) int64 {
	months := int64(1)
	for i := range o.Recurring {
		periods := periodsPerYear(&o.Recurring[i])
		months = max(months, (monthsPerYear*money.Micro+periods/2)/periods)
	}
	return months
}

// Monthly returns what each fee costs in an average month after its discounts. It goes by the fee's first whole period
// that begins at or after an instant.
func (x Position) Monthly(from int64) (fees []Charge, _ error) {
	p := x.Plan.At(from)
	charges, err := x.Charges(from + 3*31*secondsPerDay*LongestMonths(p.Offering))
	for _, r := range p.Recurring {
		whole := func(c Charge) bool { return c.Kind == Fee && c.Component == r.Name && c.From >= from && !c.Part() }
		if i := slices.IndexFunc(charges, whole); i >= 0 {
			r.Price = charges[i].Amount + charges[i].Counted
		}
		fees = append(fees, Charge{Kind: Fee, Component: r.Name, Amount: yearly(&r) / monthsPerYear})
	}
	return fees, err
}
