package books

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// ClosedBeforePeriods reports whether a day's month was closed by a release that deferred revenue by the daily charges alone.
func ClosedBeforePeriods(ctx context.Context, tx store.Tx, day time.Time) (bool, error) {
	return db.Value[bool](ctx, tx, "read how a month was closed", `SELECT coalesce((
		SELECT frozen::JSONB ->> 'by_periods' IS NULL FROM accounting_periods WHERE month >= $1 ORDER BY month LIMIT 1), FALSE)`,
		day.Format("2006-01"))
}
