package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// KeptUntil returns the end of the last period that runs at an instant, and that is paid in advance by a fee without a
// refund rule. It returns 0 if there is none.
func (l *Line) KeptUntil(at int64) (until int64, _ error) {
	x, err := l.Staying().At(at)
	if err != nil {
		return 0, err
	}
	note := func(fee *tariff.Recurring, part *contract.Part) {
		paid := part.Paid > 0 || fee.Price > 0 && x.State.Rest > x.Now // here or elsewhere
		if fee.Due != tariff.Arrears && !contract.Refundable(fee) && paid && part.To > x.Now {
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
	return until, nil
}

// RunningElsewhere returns the periods that run at an instant, and that another billing system or holder has paid.
// They are never refunded, whatever the rule of their fee.
func RunningElsewhere(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, at time.Time,
) ([]*Period, error) {
	if sub.PaidUntil <= at.Unix() {
		return nil, nil
	}
	past, err := Past(ctx, tx, env, []string{sub.ID})
	return slices.DeleteFunc(past[sub.ID], func(p *Period) bool {
		return p.Origin == Charged || p.Value == 0 || !p.Stop.After(at)
	}), err
}
