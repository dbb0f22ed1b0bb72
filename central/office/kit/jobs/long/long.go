// Package long supports jobs that read the whole customer base, and whose reads may outlast a lease.
package long

import (
	"context"
	"errors"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

const (
	warmUp      = 30 * time.Minute
	renewEvery  = 5 * time.Second
	maxAttempts = 10
)

// Every is jobs.Every, except that nothing starts in a server's first half hour, when it may be catching up with the regions.
func Every(length time.Duration) jobs.Period {
	started := time.Now()
	return func(now time.Time) (start, end time.Time) {
		if time.Since(started) < warmUp {
			return start, end
		}
		return jobs.Every(length)(now)
	}
}

// Schedule runs a chore once in each period. A sandbox has no regions to catch up with, so it does not wait.
func Schedule(q *jobs.Queue, k jobs.Kind, length time.Duration) {
	if q.Agenda != nil {
		q.ScheduleChore(k, jobs.Every(length))
	} else {
		q.ScheduleChore(k, Every(length))
	}
}

// Do renews the job's lease while work runs, and cancels work if the job is lost. work must not call r.Commit.
// A renewal counts as progress, so Do itself ends a job that keeps failing.
func Do(ctx context.Context, r *jobs.Run, work func(context.Context) error) error {
	return DoWithProgress(ctx, r, func(*jobs.Progress) {}, work)
}

// DoWithProgress is Do for work that can say how far it is. Each renewal stores what progress sets.
func DoWithProgress(ctx context.Context, r *jobs.Run, progress func(*jobs.Progress), work func(context.Context) error) error {
	if r.Attempt > maxAttempts {
		return errors.New("the job was started too often: see the centre's log for the cause, then start a new run")
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	wg.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(renewEvery):
				err := r.Commit(ctx, func(_ context.Context, _ store.Tx, _ *jobs.Job, p *jobs.Progress) error {
					progress(p)
					return nil
				})
				if errors.Is(err, jobs.ErrLost) {
					cancel()
				}
			}
		}
	})
	return work(ctx)
}

// Pending returns the id of an unfinished job of a kind, or "".
func Pending(ctx context.Context, tx store.Tx, kind string) (string, error) {
	return db.Value[string](ctx, tx, "find an unfinished job", `SELECT coalesce(min(id), '')
		FROM (SELECT id FROM jobs WHERE kind = $1 AND finished_at IS NULL LIMIT 1) AS j`, kind)
}

// StartedJob is the response of a route that starts a job.
type StartedJob struct {
	Job string `doc:"The id of the job. If one was under way already, it is that one." json:"job"`
}

// Start enqueues a job, unless one of its kind is unfinished.
func Start(ctx context.Context, tx store.Tx, q *jobs.Queue, kind string) (StartedJob, error) {
	if id, err := Pending(ctx, tx, kind); err != nil || id != "" {
		return StartedJob{id}, err
	}
	id := q.NewID()
	_, err := q.Enqueue(ctx, tx, jobs.Request{Kind: kind, ID: id})
	return StartedJob{id}, err
}
