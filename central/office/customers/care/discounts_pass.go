package care

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
)

// PassDiscounts gives a service's personal discounts to the subscription that the same transaction puts in its place.
func PassDiscounts(ctx context.Context, tx store.Tx, env *feature.Env, from *accounts.Subscription, to string) error {
	list, err := readDiscounts(ctx, tx, from.Home, from.ID)
	if err != nil || list == nil {
		return err
	}
	return regionsettings.Put(ctx, env, tx, discountsRef(from.Home, to), list)
}
