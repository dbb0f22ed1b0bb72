package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/office/feature"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/tariff"
)

// NotRefundedUntil returns the end of the last period that runs at an instant, and that is paid in advance by a fee
// without a refund rule. It returns the zero time if there is none.
func NotRefundedUntil(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, at time.Time,
) (time.Time, error) {
	x, err := (&service{Env: env}).positionAt(ctx, tx, sub, at)
	if err != nil {
		return time.Time{}, err
	}
	until := int64(0)
	note := func(fee *tariff.Recurring, part *contract.Part) {
		refundable := fee.Cancel == tariff.PartCredit || fee.Cancel == tariff.FullCredit
		if fee.Due != tariff.Arrears && !refundable && part.Paid > 0 && part.To > x.Now {
			until = max(until, part.To)
		}
	}
	for i := range x.Plan.Recurring {
		fee := &x.Plan.Recurring[i]
		if k := slices.IndexFunc(x.State.Parts, func(p contract.Part) bool { return p.Component == fee.Name }); k >= 0 {
			note(fee, &x.State.Parts[k])
		}
	}
	for i := range x.State.Former {
		note(&x.State.Former[i].Fee, &x.State.Former[i].Part)
	}
	return unix(until), nil
}
