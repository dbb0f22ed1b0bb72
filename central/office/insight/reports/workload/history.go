package workload

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// LeaveSandbox lets a benchmark's own sandbox run on the real clock. Its daily jobs become due again.
func LeaveSandbox(ctx context.Context, database store.Runner) error {
	return database.Do(ctx, "bench.leave", func(ctx context.Context, tx store.Tx) error {
		for _, sql := range []string{`DELETE FROM sandbox`, `DELETE FROM sandbox_outbox`, `DELETE FROM sandbox_state`,
			`DELETE FROM notification_channels`,
			`DELETE FROM jobs WHERE period_end < now() + INTERVAL '1 day' AND (period_end > now() OR state = 'running')`} {
			if _, err := db.Exec(ctx, tx, "leave the sandbox", sql); err != nil {
				return err
			}
		}
		return nil
	})
}

// JobKind is what the jobs of one kind have done.
type JobKind struct {
	Kind         string
	Busy, Failed int64
	Millis       float64 // of those that are done
}

// Jobs sums up the jobs that were created since an instant. now is the centre's time.
func Jobs(ctx context.Context, database store.Runner, since, now time.Time) ([]JobKind, error) {
	return store.Read(ctx, database, "bench.jobs", func(ctx context.Context, tx store.Tx) ([]JobKind, error) {
		return db.Rows[JobKind](ctx, tx, "sum up jobs", `SELECT kind,
				count(*) FILTER (WHERE state = 'running' OR state = 'queued' AND failures = 0 AND run_at <= $2) AS busy,
				count(*) FILTER (WHERE state <> 'done' AND failures > 0) AS failed,
				coalesce(1000 * sum(extract(epoch FROM finished_at - started_at)), 0)::FLOAT8 AS millis
			FROM jobs WHERE created_at >= $1 GROUP BY kind ORDER BY kind`, since, now)
	})
}
