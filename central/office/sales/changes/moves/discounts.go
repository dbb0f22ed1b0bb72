package moves

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// Months returns the starts of the first n months after a move, and the end of the last, in Unix seconds.
func Months(at time.Time, n int) []int64 {
	day := time.Date(at.Year(), at.Month(), at.Day(), 0, 0, 0, 0, at.Location())
	starts := []int64{day.Add(-time.Hour).Unix()} // the order comes a little early
	for month := range n {
		starts = append(starts, calendar.AddMonths(day, month+1).Unix())
	}
	return starts
}

// giveDiscounts gives a service the discounts of a move at an instant, in place of those for an earlier instant.
func (p *Planner) giveDiscounts(ctx context.Context, tx store.Tx, x *Subject, m *Move, at time.Time, setUp bool) error {
	starts := Months(at, len(m.Taper))
	for i := range m.Taper {
		m.Taper[i].From, m.Taper[i].Until = starts[i], starts[i+1]
	}
	old := m.Given
	m.Given = slices.Clone(m.Taper)
	if setUp && !orders.ByOperator.Rules().SetUp {
		// The time is wide, because the region's clock may lag and the order may be late. The order's result ends it.
		m.Given = append(m.Given, contract.Discount{Offering: m.Target, SetUp: true, Percent: tariff.Hundred,
			From: m.AnnouncedAt.Add(-time.Hour).Unix(), Until: at.AddDate(1, 0, 0).Unix()})
	}
	if x.Trial {
		x.assumed = m.Given
		return nil
	}
	return p.Discounts.Replace(ctx, tx, &x.Subscription, m.Reason, old, m.Given)
}

// Discounts lists the personal discounts that last beyond the move. The list is never nil.
func (a *Arrival) Discounts() []contract.Discount {
	lasting := []contract.Discount{}
	for _, d := range a.line.Discounts {
		if d.AppliesTo(a.held().ID) && !d.SetUp && d.Until > a.at.Unix() {
			lasting = append(lasting, d)
		}
	}
	return lasting
}

// EndsDiscount reports whether one of them is bound to the old plan.
func (a *Arrival) EndsDiscount() bool {
	return slices.ContainsFunc(a.Discounts(), func(d contract.Discount) bool { return !d.Follows() })
}

// checkDiscounts refuses a move that would end a discount which its forecast did not know. Until the notice is sent,
// it also refuses one whose discounts have changed, because the notice would state a wrong bill.
func (a *Arrival) checkDiscounts(m *Move) error {
	if m.Loses == nil {
		return nil
	}
	lasting, known := a.Discounts(), slices.Clone(m.Loses)
	contract.BindToPlans(known)
	endsUnknown := func(d contract.Discount) bool { return !d.Follows() && !slices.Contains(known, d) }
	if slices.ContainsFunc(lasting, endsUnknown) || m.AnnouncedAt.IsZero() && len(lasting) != len(known) {
		return refuse("the personal discount has changed since the forecast")
	}
	return nil
}
