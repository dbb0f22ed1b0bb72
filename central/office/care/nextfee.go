package care

import (
	"context"

	"meridian/central/accounts"
	"meridian/central/office/feature"
	"meridian/central/orders"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// NextFee estimates a subscription's next charge under a version of its plan, from the centre's records. due is in
// Unix seconds. The amount is 0 if the service is unpaid now, or will be paused then.
func NextFee(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, o *tariff.Offering) (amount money.Amount, due int64, err error) {
	position, err := (&service{Env: env}).position(ctx, tx, sub, o, 0)
	if err != nil || position.Unpaid {
		return 0, 0, err
	}
	quote, err := position.Resume()
	if err != nil || len(quote.Next) == 0 {
		return 0, 0, err
	}
	pauses, err := orders.Pauses(ctx, env.DB.Orders(tx), []string{sub.ID})
	if x := (serviceFacts{pauses: livePauses(pauses, sub.ID)}); err != nil || x.pausedAt(quote.Next[0].Due) {
		return 0, 0, err
	}
	return contract.Total(quote.Next), quote.Next[0].Due, nil
}
