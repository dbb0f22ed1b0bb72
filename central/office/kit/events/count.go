package events

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// Total is the number and the sum of the events of one kind and currency.
type Total struct {
	Kind     Kind
	Currency money.Currency
	Count    int64
	Amount   money.Amount
}

// Totals adds up the events from an instant on, by kind. It scans the table, so tx should come from the reports' pool.
func Totals(ctx context.Context, tx store.Tx, from time.Time) ([]Total, error) {
	return db.Rows[Total](ctx, tx, "count events", `SELECT kind, currency, count(*) AS count, sum(amount)::INT8 AS amount
		FROM events WHERE at >= $1 GROUP BY kind, currency ORDER BY kind, currency`, from)
}
