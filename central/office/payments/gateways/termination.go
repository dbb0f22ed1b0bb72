package gateways

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// EndAutomaticPayment removes an account's saved card, if it has one. Payments that are still open no longer save theirs.
func EndAutomaticPayment(ctx context.Context, tx store.Tx, env *feature.Env, account string) error {
	return SelfCare{&service{Env: env}}.RemoveCard(ctx, tx, account)
}
