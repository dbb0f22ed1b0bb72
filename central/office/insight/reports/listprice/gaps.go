package listprice

import (
	"maps"
	"slices"
	"time"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// expectation is what the books should have on one day.
type expectation struct {
	difference
	fees   int  // each may be rounded
	recent bool // the books may still be behind
}

// gaps returns what the books lack of each day's fees, going by the timeline and the catalog. A gap is negative if they
// have too much.
func (b *batch) gaps(s *service) ([]difference, error) {
	days := map[time.Time]*expectation{}
	on := func(day time.Time, plan *tariff.Offering, component string) *expectation {
		if days[day] == nil {
			unexplained := part{bar: Unexplained, plan: plan, component: component}
			days[day] = &expectation{difference: difference{unexplained, earning{due: day}}}
		}
		return days[day]
	}
	missed, err := b.missedFees(s)
	if err != nil {
		return nil, err
	}
	for _, p := range slices.Concat(s.periods, missed) {
		if p.Origin != timeline.Charged {
			continue
		}
		due, err := dueFor(p)
		if err != nil {
			return nil, err
		}
		x := on(p.Day, p.Plan.Offering, p.Component)
		x.earning = earningOf(s, p, b.turns[s.Account])
		x.kept, x.whole = 1, 1 // the refund is compared on its own day
		x.amount, x.fees = x.amount+due, x.fees+1
		x.recent = x.recent || p.BookedAt() > s.Watermark
		for _, r := range p.Reductions {
			if r.Kind == timeline.Refunded {
				x := on(r.Day, p.Plan.Offering, p.Component)
				x.amount -= r.Amount
				x.recent = x.recent || p.CutBookedAt() > s.Watermark
			}
		}
	}
	for _, f := range s.booked {
		versions := b.catalog.Versions(f.Offering)
		if len(versions) > 0 && !isMinimum(versions, f.Component) {
			on(f.Day, versions[len(versions)-1], f.Component).amount -= f.Amount
		}
	}
	return s.significant(days), nil
}

// significant leaves out rounding. It returns nothing if the days add up, because the fees then only have other dates.
func (s *service) significant(days map[time.Time]*expectation) (out []difference) {
	var total money.Amount
	for _, day := range slices.SortedFunc(maps.Keys(days), time.Time.Compare) {
		x := days[day]
		if max(x.amount, -x.amount) <= money.Amount(x.fees)*x.plan.Currency.MinorUnit() {
			continue
		}
		if x.recent {
			s.reviewAt(atOnce)
		} else {
			out, total = append(out, x.difference), total+x.amount
		}
	}
	if total == 0 {
		return nil
	}
	return out
}

// dueFor returns what a period should have cost in money: the catalog's price, less its discounts and carried value.
func dueFor(p *timeline.Period) (money.Amount, error) {
	if !p.Priced() {
		return p.Paid, nil
	}
	price, err := catalogPrice(p)
	return price - p.Discount - (p.Value - p.Paid), err
}

func catalogPrice(p *timeline.Period) (money.Amount, error) {
	if days, of := p.Share(); of > 0 {
		return p.Plan.ListValue(p.Fee, p.From.Unix(), days, of)
	}
	if p.Fee.InShares() {
		return p.Plan.ListValue(p.Fee, p.From.Unix(), 1, 1)
	}
	return p.Fee.Price, nil
}

// isMinimum reports whether a fee in the books is the minimum charge of some usage, which has no period.
func isMinimum(versions []*tariff.Offering, component string) bool {
	return slices.ContainsFunc(versions, func(o *tariff.Offering) bool {
		return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Name == component })
	})
}
