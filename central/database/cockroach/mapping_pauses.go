package cockroach

import (
	"context"

	"meridian/central/base/readahead"
	"meridian/central/core/orders"
)

// PausesOf implements orders.PauseStore.
func (t orderStore) PausesOf(ctx context.Context, subscriptions []string) ([]orders.Order, error) {
	read := func(ids []string) ([]orders.Order, error) {
		return rows(ctx, t.tx, "pauses", scanOrder, `SELECT `+orderColumns+` FROM orders
			WHERE subscription = ANY($1::TEXT[]) AND action IN ('pause', 'resume') ORDER BY placed_at, id`, ids)
	}
	return readahead.Rows(ctx, t.tx, "pauses", readahead.Subscription, subscriptions, read,
		func(o *orders.Order) string { return o.Subscription })
}
