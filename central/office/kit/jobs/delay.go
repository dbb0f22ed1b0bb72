package jobs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Delays returns for each kind how long its oldest due job has waited for a worker. Held jobs wait too.
func (q *Queue) Delays(ctx context.Context, tx store.Tx) (map[string]time.Duration, error) {
	now, delays := q.Now(), map[string]time.Duration{}
	for kind := range q.kinds {
		delays[kind] = 0
	}
	oldest, err := db.PerKey[Job](ctx, tx, "oldest due jobs", `SELECT kind, run_at FROM jobs
		WHERE kind = ? AND finished_at IS NULL AND run_at <= $1 ORDER BY run_at LIMIT 1`, keys(q.Kinds()), now)
	for i := range oldest {
		delays[oldest[i].Kind] = now.Sub(oldest[i].RunAt)
	}
	return delays, err
}
