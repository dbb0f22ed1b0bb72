package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/pprof"
	"strings"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
)

// ErrLost is returned by Commit when the job was cancelled or another server has taken it over.
var ErrLost = errors.New("the job was cancelled or taken over")

// Progress is how far a job has come.
type Progress struct {
	Checkpoint  string // where to resume; empty at the start
	Done, Total int64  // for display
	Finished    bool   `db:"-"` // set it to complete the job with this step
}

// Step is one transaction of a job. It gets the stored progress and changes it. Like any
// transaction it may run more than once, so it must have no effect outside tx.
type Step func(ctx context.Context, tx store.Tx, job *Job, p *Progress) error

// Steps makes the Run function of a job that repeats one step until it sets Finished.
func Steps(step Step) func(context.Context, *Run) error {
	return func(ctx context.Context, r *Run) error {
		for !r.finished {
			if err := r.Commit(ctx, step); err != nil {
				return err
			}
		}
		return nil
	}
}

// Run is one attempt at a job.
type Run struct {
	Job
	q        *Queue
	lease    lease
	finished bool
}

// Commit runs a step and stores its progress in one transaction, and renews the lease.
func (r *Run) Commit(ctx context.Context, step Step) error {
	ctx, cancel := context.WithTimeout(ctx, r.q.cfg.Lease)
	defer cancel()
	ctx = pprof.WithLabels(ctx, pprof.Labels("work", r.Kind)) // see cockroach.DB.Busy
	var leaseEnd time.Time
	locked := false
	defer func() {
		if locked {
			r.lease.locked.Add(-1)
		}
	}()
	p, err := store.Run(ctx, r.q.DB, "jobs.step", func(ctx context.Context, tx store.Tx) (Progress, error) {
		p, err := db.Row[Progress](ctx, tx, "fence a job", `SELECT checkpoint, done, total FROM jobs
			WHERE id = $1 AND attempt = $2 AND state = 'running' FOR UPDATE`, r.ID, r.Attempt)
		if errors.Is(err, store.ErrNotFound) {
			err = ErrLost
		}
		if err != nil {
			return p, err
		}
		if !locked {
			locked = true
			r.lease.locked.Add(1)
		}
		if err := step(ctx, tx, &r.Job, &p); err != nil {
			return p, err
		}
		now, state, finishedAt := r.q.Now(), Running, (*time.Time)(nil)
		if p.Finished {
			state, finishedAt = Done, &now
		}
		leaseEnd = now.Add(r.q.cfg.Lease)
		_, err = db.Exec(ctx, tx, "store a job's progress", `UPDATE jobs SET checkpoint = $2, done = $3, total = $4, state = $5,
			finished_at = $6, run_at = $7, failures = 0, error = '' WHERE id = $1`,
			r.ID, p.Checkpoint, p.Done, p.Total, state, finishedAt, leaseEnd)
		return p, err
	})
	if err == nil {
		r.lease.end.Store(&leaseEnd)
	}
	r.finished = p.Finished
	return err
}

// Serve fires the schedules and runs due jobs until ctx ends. It then hands its jobs back.
func (q *Queue) Serve(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	lanes := newWorkers(q.cfg.Workers)
	poll := time.NewTicker(q.cfg.Poll)
	defer poll.Stop()
	for failing, look := false, true; ; {
		var err error
		if q.Agenda.Begin() {
			err = q.Fire(ctx, true)
			q.Agenda.End()
		}
		for look && err == nil && q.Agenda.Begin() {
			var r *Run
			if r, err = q.claim(ctx, q.startable(&lanes)); r == nil {
				q.Agenda.End()
				break
			}
			slots := lanes[laneOf(r.Kind)]
			slots <- struct{}{}
			wg.Go(func() {
				q.workAlone(ctx, r)
				q.Agenda.End()
				<-slots
				q.poke()
			})
		}
		if err != nil && !failing && ctx.Err() == nil {
			q.Log.Warn("jobs cannot be started", slog.Any("error", err))
		}
		failing = err != nil
		select {
		case <-ctx.Done():
			return
		case <-poll.C: // for the schedules
			look = failing || !q.watched
		case <-q.wake:
			look = true
		}
	}
}

// claim takes the job of these kinds that has been due longest, or returns nil. An idle server only reads.
func (q *Queue) claim(ctx context.Context, kinds []string) (*Run, error) {
	now := q.Now()
	due, err := store.Read(ctx, q.DB, "jobs.due", func(ctx context.Context, tx store.Tx) ([]Job, error) {
		return q.due(ctx, tx, kinds, now)
	})
	if err != nil {
		return nil, err
	}
	// A claim changes one row. If it were serializable, it would abort running jobs that enqueue others.
	ctx = store.WithSnapshot(ctx)
	for i := range due {
		job, err := store.Run(ctx, q.DB, "jobs.claim", func(ctx context.Context, tx store.Tx) (Job, error) { return q.take(ctx, tx, &due[i], now) })
		switch {
		case err == nil && job.State == Failed:
			q.Log.Error("a job was running at two crashes and is parked", slog.String("job", job.ID), slog.String("kind", job.Kind))
			continue
		case err == nil:
			q.unsettled.Store(job.ID, job.Attempt)
			r := &Run{Job: job, q: q}
			r.lease.end.Store(&job.RunAt)
			return r, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
	}
	return nil, nil //nolint:nilnil // no job is due
}

// MaxCrashes is the number of crashes at which a running job is parked. Progress does not reset the count, because a job
// may commit some steps before each crash.
const MaxCrashes = 2

const parkedReason = "parked: the job was running at two crashes of the centre, and may be their cause; " +
	"check the server's log and memory, then retry or cancel it"

// take claims a due job, or parks it. A job that is due and still running has lost its lease. That is a failure, and also
// a crash unless this server ran the attempt.
func (q *Queue) take(ctx context.Context, tx store.Tx, due *Job, now time.Time) (Job, error) {
	crash := 1
	if attempt, ours := q.unsettled.Load(due.ID); ours && attempt == due.Attempt {
		crash = 0
	}
	job, err := db.Row[Job](ctx, tx, "claim a job", `UPDATE jobs SET attempt = attempt + 1, state = 'running', run_at = $4,
			failures = CASE WHEN state = 'running' THEN failures + 1 ELSE failures END,
			crashes = CASE WHEN state = 'running' THEN crashes + $5::INT8 ELSE crashes END, started_at = coalesce(started_at, $3)
		WHERE id = $1 AND attempt = $2 AND finished_at IS NULL AND run_at <= $3 RETURNING `+columns,
		due.ID, due.Attempt, now, q.Now().Add(q.cfg.Lease), crash)
	if err != nil || job.Crashes < MaxCrashes {
		return job, err
	}
	return db.Row[Job](ctx, tx, "park a job", `UPDATE jobs SET state = 'failed', attempt = attempt - 1, error = $2, finished_at = $3
		WHERE id = $1 RETURNING `+columns, job.ID, parkedReason, now)
}

// work runs a claimed job and records how the attempt ended.
func (q *Queue) work(ctx context.Context, r *Run) {
	err := errors.New("in each attempt a step took longer than the lease, or the database was away")
	if r.Failures < q.cfg.MaxFailures {
		err = r.call(ctx)
	}
	if err == nil && !r.finished {
		err = r.Commit(ctx, func(_ context.Context, _ store.Tx, _ *Job, p *Progress) error {
			p.Finished = true
			return nil
		})
	}
	switch {
	case err == nil:
		q.completed.Add(1)
		fallthrough
	case errors.Is(err, ErrLost):
		q.unsettled.CompareAndDelete(r.ID, r.Attempt)
		return
	case errors.Is(context.Cause(ctx), errLeaseEnded):
		err = errLeaseEnded
	case ctx.Err() != nil:
		err = nil // the server is stopping, or a later attempt has taken over
	case errors.Is(err, hold.ErrHeld): // it has its own alarm
	default:
		q.errors.Add(1)
		q.Log.Warn("a job's attempt failed", slog.String("job", r.ID), slog.String("kind", r.Kind), slog.Any("error", err))
	}
	const releaseTimeout = 2 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	if err := q.DB.Do(ctx, "jobs.release", func(ctx context.Context, tx store.Tx) error { return q.release(ctx, tx, r, err) }); err != nil {
		q.Log.Warn("a job stays claimed until its lease ends", slog.String("job", r.ID), slog.Any("error", err))
		return
	}
	q.unsettled.CompareAndDelete(r.ID, r.Attempt)
}

// call runs the job's function. A panic fails the attempt and not the server, as in an HTTP handler.
func (r *Run) call(ctx context.Context) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("internal error: %v", p)
		}
	}()
	return r.q.kinds[r.Kind].Run(ctx, r)
}

// release queues a job again, after a back-off if it failed, or gives it up.
func (q *Queue) release(ctx context.Context, tx store.Tx, r *Run, failure error) error {
	const maxError, maxDoublings = 1000, 10
	job, err := db.Row[Job](ctx, tx, "fence a job", `SELECT failures, error FROM jobs
		WHERE id = $1 AND attempt = $2 AND state = 'running' FOR UPDATE`, r.ID, r.Attempt)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	now := q.Now()
	job.State, job.RunAt = Queued, now
	if errors.Is(failure, hold.ErrHeld) {
		job.Error, job.RunAt = hold.ErrHeld.Error(), now.Add(q.cfg.Backoff)
	} else if failure != nil {
		text := strings.ReplaceAll(failure.Error(), "\x00", "")
		job.Error = strings.ToValidUTF8(text[:min(len(text), maxError)], "")
		if !errors.Is(failure, errLeaseEnded) { // that attempt has taken a lease's time already
			job.RunAt = now.Add(q.cfg.Backoff << min(job.Failures, maxDoublings))
		}
		if job.Failures++; job.Failures >= q.cfg.MaxFailures {
			job.State, job.FinishedAt = Failed, &now
		}
	}
	_, err = db.Exec(ctx, tx, "release a job", `UPDATE jobs SET state = $2, run_at = $3, failures = $4, error = $5, finished_at = $6 WHERE id = $1`,
		r.ID, job.State, job.RunAt, job.Failures, job.Error, job.FinishedAt)
	return err
}
