package jobs

import (
	"context"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
)

// The methods of this file serve a sandbox while its clock advances. Serve is paused then.

// RunKind runs the job that has been due longest and then the other due jobs of its kind. They run one at a time, unless
// the kind is AnyOrder. It reports whether there was any.
func (q *Queue) RunKind(ctx context.Context) (ran bool, err error) {
	var wg sync.WaitGroup
	defer wg.Wait()
	slots := make(chan struct{}, q.cfg.Workers)
	for kinds := q.Kinds(); ; ran = true {
		r, err := q.claim(ctx, kinds)
		if r == nil {
			return ran, err
		}
		if kinds = []string{r.Kind}; !q.kinds[r.Kind].AnyOrder {
			q.work(ctx, r)
			continue
		}
		slots <- struct{}{}
		wg.Go(func() {
			q.work(ctx, r)
			<-slots
		})
	}
}

// Next returns when the next job is due. Schedules of an hour or less do not count: they fire whenever the clock stops.
// Neither do daily ones, if the advance leaves out midnights.
func (q *Queue) Next(ctx context.Context, tx store.Tx) (next time.Time, err error) {
	kinds, err := kindsWaiting(ctx, tx, q.Kinds())
	if err != nil {
		return next, err
	}
	firsts, err := db.PerKey[Job](ctx, tx, "find the next job", `SELECT run_at FROM jobs
		WHERE kind = ? AND finished_at IS NULL ORDER BY run_at LIMIT 1`, keys(kinds))
	if len(firsts) > 0 {
		next = slices.MinFunc(firsts, func(a, b Job) int { return a.RunAt.Compare(b.RunAt) }).RunAt
	}
	now, frequent := q.Now(), time.Hour
	if agenda.PaceOf(q.Agenda).Days() > 1 {
		frequent = 24 * time.Hour
	}
	for _, s := range q.schedules {
		if start, end := s.period(now); !s.chore && end.Sub(start) > frequent && (next.IsZero() || end.Before(next)) {
			next = end
		}
	}
	return next, err
}

// Reclaim ends the leases of the running jobs. Only the sole server of a database may call it, before it runs any.
func (q *Queue) Reclaim(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "reclaim jobs", `UPDATE jobs SET run_at = created_at WHERE state = 'running'`)
	return err
}
