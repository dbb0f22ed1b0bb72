package timeline

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// PastAndAccrued returns a running service's periods, with those in arrears that have begun and are not charged yet.
func PastAndAccrued(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, x *contract.Position,
) ([]*Period, error) {
	plan := x.Plan.At(x.Now)
	if !slices.ContainsFunc(plan.Recurring, func(r tariff.Recurring) bool { return r.Due == tariff.Arrears }) {
		return PastAfter(ctx, tx, env, subscription, plan, nil)
	}
	fees, err := readFees(ctx, tx, env, []string{subscription})
	if err != nil {
		return nil, err
	}
	accrued, err := accruedCharges(plan, x, feed.FeesOf(fees[subscription]))
	if err != nil {
		return nil, err
	}
	return PastAfter(ctx, tx, env, subscription, plan, accrued)
}

// accruedCharges returns the fees in arrears from where the ledger ends. The position has passed those that an
// offline region has charged since.
func accruedCharges(plan *contract.Plan, x *contract.Position, booked feed.Fees) (charges []contract.Charge, _ error) {
	state, last := x.State.Clone(), int64(0)
	for i := range plan.Recurring {
		fee := &plan.Recurring[i]
		k := slices.IndexFunc(state.Parts, func(p contract.Part) bool { return p.Component == fee.Name })
		if k < 0 || fee.Due != tariff.Arrears {
			continue
		}
		part := &state.Parts[k]
		for _, b := range booked {
			if b.Component == fee.Name {
				part.Next = min(part.Next, b.Until)
			}
		}
		last = max(last, plan.DaysOf(fee, part.Anchor, x.Now).End())
	}
	var facts *contract.Facts
	if x.Facts != nil {
		facts = x.Facts(plan)
	}
	for {
		c, due, err := plan.Next(state, facts, last)
		if !due {
			return charges, err
		}
		plan.Take(state, &c)
		if c.Arrears && c.From <= x.Now {
			charges = append(charges, c)
		}
	}
}
