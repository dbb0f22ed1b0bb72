package projection

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
)

// LostRegions returns the regions for which a time lies between an epoch's last watermark and its
// end. The next epoch's watermark says nothing about what the ended one had not sent.
func LostRegions(ctx context.Context, tx store.Tx, at time.Time) ([]string, error) {
	return db.Values[string](ctx, tx, "ended epochs", `SELECT e.region FROM epochs AS e
		LEFT JOIN epochs AS n ON n.region = e.region AND n.epoch = e.epoch + 1 LEFT JOIN epoch_closings AS c ON c.region = e.region AND c.epoch = e.epoch
		LEFT JOIN projection_cursors AS p ON p.region = e.region AND p.epoch = e.epoch
		WHERE e.region > '' AND e.closed_until - coalesce(p.daily_lag, 0) <= $1
			AND coalesce(n.started_at, c.closed_at, 0) > $2`, at.Unix(), at.UnixMicro())
}

// RecordedUntil is the time before which all sessions are projected, those with daily records too. It may be nil.
func (r *RegionProgress) RecordedUntil() *time.Time {
	if r.CompleteUntil == nil {
		return nil
	}
	return new(r.CompleteUntil.Add(-r.dailyLag))
}

// Covers reports whether all sessions of a time are projected.
func (r *RegionProgress) Covers(at time.Time) bool {
	return r.CompleteUntil != nil && at.Before(*r.RecordedUntil())
}

// Has reports whether a region has listed its open sessions, and all its closed ones are projected.
func (p *Position) Has(region string, live *feed.AddressHolders) bool {
	return live != nil && !live.More && p.seq(region, live.Epoch) >= live.Seq
}
