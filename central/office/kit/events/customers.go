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
