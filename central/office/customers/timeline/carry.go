package timeline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// endMargin is how long before the end of a period a region counts a change as made at that end.
const endMargin = 30 * time.Minute

// Carry describes the unused days that would count towards the fees of a service's next plan.
type Carry struct {
	From []string // the offerings whose prices they were paid at

	// Undervalued is set if they were paid elsewhere and run on under a cheaper plan. A region knows only that plan's price.
	Undervalued bool
}

// CarriedByChange returns the Carry of a change to an offering. The zero time means now.
func CarriedByChange(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, offering string, at time.Time,
) (out Carry, _ error) {
	line, err := LoadOne(ctx, tx, env, sub)
	if err != nil {
		return out, err
	}
	x, err := line.beforeChange(offering, at)
	if err != nil {
		return out, err
	}
	at = time.Unix(x.Now, 0)
	to, err := OnSale(ctx, tx, offering, at)
	if err != nil {
		return out, err
	}
	if len(to.Recurring) == 0 {
		return out, nil
	}
	if x.State.Carry > 0 {
		out.From = append(out.From, line.lastWithFees(x.Plan))
	}
	elsewhere, err := RunningElsewhere(ctx, tx, env, sub, at.Add(endMargin))
	if err != nil {
		return out, err
	}
	if held := x.Plan.At(x.Now).Offering; len(elsewhere) > 0 && contract.Dearer(held, to) {
		paid, err := planPaidElsewhere(ctx, tx, env, sub.ID, elsewhere[0], at)
		if err != nil {
			return out, err
		}
		out.From = append(out.From, paid.ID)
		out.Undervalued = paid.ID != held.ID && contract.Dearer(held, paid)
		return out, nil
	}
	closing, err := closingCharges(ctx, tx, &x, offering, at)
	if slices.ContainsFunc(closing, func(c contract.Charge) bool { return c.Kind == contract.Carried && c.Amount > 0 }) {
		out.From = append(out.From, paidPlan(&x))
	}
	return out, err
}

// planPaidElsewhere returns the plan on which a running period was paid. Inherited days are traced through their holders.
func planPaidElsewhere(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, p *Period, at time.Time,
) (*tariff.Offering, error) {
	if p.Origin != Inherited {
		return p.Plan.Offering, nil
	}
	previous, err := HandedOverFrom(ctx, tx, subscription)
	if err != nil {
		return nil, err
	}
	past, err := Past(ctx, tx, env, []string{previous})
	if err != nil {
		return nil, err
	}
	for _, earlier := range slices.Backward(past[previous]) {
		if earlier.Value > 0 && earlier.Stop.After(at) {
			return planPaidElsewhere(ctx, tx, env, previous, earlier, at)
		}
	}
	return p.Plan.Offering, nil
}

// beforeChange returns the contract that a change to an offering finds, after the other changes that precede it.
func (l *Line) beforeChange(offering string, at time.Time) (contract.Position, error) {
	const maxYears = 10 // bounds the walk
	l = l.Without(func(o Order) bool { return o.Imposed || o.Offering == offering || o.Action == feed.ActionTerminate })
	earliest := l.now
	if slices.ContainsFunc(l.orders, Order.leavesPlan) {
		earliest++ // an order that is due happens in the next second
	}
	latest := time.Unix(l.now, 0).AddDate(maxYears, 0, 0).Unix()
	return l.At(min(max(at.Unix(), earliest), latest))
}

// lastWithFees returns a plan's id or, if it has no fees, that of the plan which has charged the newest one.
func (l *Line) lastWithFees(plan *contract.Plan) string {
	if len(plan.Recurring) > 0 || len(l.history.Periods) == 0 {
		return plan.ID
	}
	return slices.MaxFunc(l.history.Periods, func(a, b contract.PaidPeriod) int { return cmp.Compare(a.From, b.From) }).Offering
}

// paidPlan returns the offering whose period runs on in place of the present plan's fees, or else the present one.
func paidPlan(x *contract.Position) string {
	for i := range x.State.Former {
		f := &x.State.Former[i]
		if !contract.Refundable(&f.Fee) && max(f.To, f.Interrupted.Until) > x.Now {
			return f.Offering
		}
	}
	return x.Plan.ID
}
