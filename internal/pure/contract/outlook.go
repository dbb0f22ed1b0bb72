package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Charges returns what falls due from now until an instant, if the service runs on its plan and is paid.
func (x Position) Charges(until int64) (all []Charge, _ error) {
	x, first, err := x.Running()
	if err != nil {
		return nil, err
	}
	_, later, err := x.Walk(until)
	for _, step := range slices.Concat(first, later) {
		all = append(all, step.Charge)
	}
	return all, err
}

// Changed returns the position just after a change to another plan.
func (x Position) Changed(to *Plan) (Position, error) {
	w := walker{x: x}
	w.execute(Event{Kind: Changes, To: to, Sold: x.Sold})
	return w.x, w.err
}

// PerMonth returns what a price for a period comes to in an average month, which is a twelfth of 365 days.
func PerMonth(price money.Amount, every tariff.Period) money.Amount {
	return (yearly(&tariff.Recurring{Price: price, Every: every}) + monthsPerYear/2) / monthsPerYear
}

// MonthlyPrice returns what a fee costs in an average month at its list price.
func MonthlyPrice(r *tariff.Recurring) money.Amount { return PerMonth(r.ListPrice(), r.Listed().Every) }

// At returns the version that will be in force at an instant.
func (p *Plan) At(at int64) *Plan {
	for p.Coming != nil && p.Coming.Since <= at {
		p = p.Coming
	}
	return p
}

// Under returns the plan and its coming versions with some old rules.
func (p *Plan) Under(before rating.Before) *Plan {
	if p == nil {
		return nil
	}
	out := *p
	out.Before, out.Coming = before, p.Coming.Under(before)
	return &out
}

// periodsPerYear is in millionths.
func periodsPerYear(r *tariff.Recurring) int64 {
	return max(int64(yearly(&tariff.Recurring{Price: money.Micro, Every: r.Every})), 1)
}

// LongestMonths returns the longest period of an offering's fees in whole months, and at least 1.
func LongestMonths(o *tariff.Offering) int64 {
	months := int64(1)
	for i := range o.Recurring {
		months = max(months, monthsOf(&o.Recurring[i]))
	}
	return months
}

// LongerPeriod reports whether to asks for payment for a longer time at once than from. Four weeks count as a month.
func LongerPeriod(from, to *tariff.Offering) bool {
	const fourWeeks = 4 * daysPerWeek
	if was := longestDays(from); was > 0 && was < fourWeeks {
		return longestDays(to) > was
	}
	return LongestMonths(to) > LongestMonths(from)
}

// longestDays returns the longest period of an offering's fees in whole days, or 0 without a fee.
func longestDays(o *tariff.Offering) (days int64) {
	for i := range o.Recurring {
		days = max(days, int64(o.Recurring[i].Every.NominalDays()))
	}
	return days
}

// monthsOf rounds a fee's period to whole months.
func monthsOf(r *tariff.Recurring) int64 {
	periods := periodsPerYear(r)
	return (monthsPerYear*money.Micro + periods/2) / periods
}

// Monthly returns what each fee costs in an average month after its discounts. It goes by the fee's first whole period
// that begins at or after an instant.
func (x Position) Monthly(from int64) (fees []Charge, _ error) {
	p := x.Plan.At(from)
	charges, err := x.Charges(from + 3*31*secondsPerDay*LongestMonths(p.Offering))
	for _, r := range p.Recurring {
		whole := func(c Charge) bool {
			return c.Kind == Fee && c.Component == r.Name && c.From >= from && !c.Part() && !c.Waived
		}
		if r.InShares() {
			if sum, ok := p.monthOfShares(charges, r.Name, from); ok {
				r.SetListPrice(sum)
			}
		} else if i := slices.IndexFunc(charges, whole); i >= 0 {
			r.Price = charges[i].Amount + charges[i].Counted
		}
		fees = append(fees, Charge{Kind: Fee, Component: r.Name, Amount: MonthlyPrice(&r)})
	}
	return fees, err
}
