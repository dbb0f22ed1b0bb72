package jobs

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/db"
	"meridian/central/store"
)

// due returns the jobs of these kinds that have been due longest, and are not held.
func (q *Queue) due(ctx context.Context, tx store.Tx, kinds []string, now time.Time) ([]Job, error) {
	read := func(kinds []string) ([]Job, error) {
		return db.Rows[Job](ctx, tx, "due jobs", `SELECT j.id, k.kind, j.attempt FROM unnest($1::TEXT[]) AS k (kind), LATERAL (
				SELECT id, attempt, run_at FROM jobs WHERE kind = k.kind AND finished_at IS NULL AND run_at <= $2 ORDER BY run_at LIMIT 8) AS j
			ORDER BY j.run_at, j.id LIMIT 8`, kinds, now)
	}
	found, err := read(kinds)
	if err != nil || q.Held == nil {
		return found, err
	}
	held, err := q.Held(ctx, tx, db.Column(found, func(j Job) string { return j.Kind }))
	if err != nil || len(held) == 0 {
		return found, err
	}
	return read(slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool { return slices.Contains(held, kind) }))
}

// CountUnfinished counts the queued and running jobs of some kinds.
func CountUnfinished(ctx context.Context, tx store.Tx, kinds ...string) (int64, error) {
	return db.Value[int64](ctx, tx, "count unfinished jobs", `SELECT count(*) FROM jobs WHERE kind = ANY($1::TEXT[]) AND finished_at IS NULL`, kinds)
}

// Discard cancels the unfinished jobs of a kind that were enqueued until an instant, and returns their number.
func (q *Queue) Discard(ctx context.Context, tx store.Tx, kind string, until time.Time) (int64, error) {
	return db.Exec(ctx, tx, "discard jobs", `UPDATE jobs SET state = 'cancelled', finished_at = $3
		WHERE kind = $1 AND finished_at IS NULL AND created_at <= $2`, kind, until, q.Now())
}
