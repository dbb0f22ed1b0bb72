package events

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Move gives all events of one customer to another.
func Move(ctx context.Context, tx store.Tx, from, to string) error {
	_, err := db.Exec(ctx, tx, "move events", `UPDATE events SET customer = $2 WHERE customer = $1`, from, to)
	return err
}

// Since returns the events of some kinds that customers have had from an instant on, oldest first.
func Since(ctx context.Context, tx store.Tx, customers []string, from time.Time, kinds ...Kind) ([]Event, error) {
	return db.Rows[Event](ctx, tx, "read customers' events", `SELECT customer, at, id, kind, account, subscription, actor, amount, currency, data::JSONB AS data
		FROM events WHERE customer = ANY($1::TEXT[]) AND at >= $2 AND kind = ANY($3::TEXT[]) ORDER BY at, id`, customers, from, kinds)
}

// OfOrders returns the events with which a customer's orders were placed, and sales orders created or cancelled, oldest
// first. Its kinds are those of the index events_orders.
func OfOrders(ctx context.Context, tx store.Tx, customer string) ([]Event, error) {
	return db.Rows[Event](ctx, tx, "read the events of orders", `SELECT customer, at, id, kind, account, subscription, actor,
			amount, currency, data::JSONB AS data
		FROM events WHERE customer = $1 AND kind IN ('order.placed', 'sales_order.created', 'sales_order.cancelled')
		ORDER BY at, id`, customer)
}
