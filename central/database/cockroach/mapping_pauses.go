package cockroach

import (
	"context"

	"meridian/central/core/orders"
)

// PausesOf implements orders.PauseStore.
func (t orderStore) PausesOf(ctx context.Context, subscriptions []string) ([]orders.Order, error) {
	return rows(ctx, t.tx, "pauses", scanOrder, `SELECT `+orderColumns+` FROM orders
		WHERE subscription = ANY($1::TEXT[]) AND action IN ('pause', 'resume') ORDER BY placed_at, id`, subscriptions)
}
