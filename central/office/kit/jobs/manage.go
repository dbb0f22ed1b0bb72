package jobs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Get returns a job, or a not-found fault.
func (q *Queue) Get(ctx context.Context, tx store.Tx, id string) (Job, error) {
	job, err := db.Row[Job](ctx, tx, "job", `SELECT `+columns+` FROM jobs WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return job, fault.Missing("id", id, "the job", "check the id; old jobs are deleted")
	}
	q.describe(&job)
	return job, err
}

func (q *Queue) describe(j *Job) {
	j.Parked = j.State == Failed && j.Crashes >= MaxCrashes
	j.CanCancel = j.State == Failed || j.FinishedAt == nil && !q.kinds[j.Kind].Irrevocable
	j.CanRetry = j.State == Failed || j.State == Cancelled || j.State == Queued && j.Failures > 0
}

// Filter selects jobs. Empty fields match all.
type Filter struct {
	State State
	Kind  string
	After string // the Cursor of the previous page's last job
	Limit int
}

// Cursor is the job's position in a list.
func (j Job) Cursor() string { return db.Cursor(j.CreatedAt, j.ID) }

// List returns jobs, newest first.
func (q *Queue) List(ctx context.Context, tx store.Tx, f Filter) ([]Job, error) {
	_, before := Once(time.Time{})
	var id string
	if err := db.ParseCursor(f.After, &before, &id); err != nil {
		return nil, err
	}
	states := States()
	if f.State != "" {
		states = []State{f.State}
	}
	list, err := db.PerKey[Job](ctx, tx, "jobs", `SELECT `+columns+` FROM jobs
		WHERE state = ? AND (created_at, id) < ($1, $2) AND ($3::TEXT = '' OR kind = $3::TEXT)
		ORDER BY created_at DESC, id DESC LIMIT $4`, keys(states), before, id, f.Kind, f.Limit)
	slices.SortFunc(list, func(a, b Job) int { return cmp.Or(b.CreatedAt.Compare(a.CreatedAt), cmp.Compare(b.ID, a.ID)) })
	list = list[:min(len(list), f.Limit)]
	for i := range list {
		q.describe(&list[i])
	}
	return list, err
}

// Unfinished returns the ids of some queued or running jobs of a kind.
func Unfinished(ctx context.Context, tx store.Tx, kind string) ([]string, error) {
	return db.Values[string](ctx, tx, "unfinished jobs", `SELECT id FROM jobs WHERE kind = $1 AND finished_at IS NULL ORDER BY run_at LIMIT 100`, kind)
}

// Count returns the numbers of queued, running and failed jobs.
func Count(ctx context.Context, tx store.Tx) (map[State]int64, error) {
	type count struct {
		State State
		N     int64
	}
	rows, err := db.Rows[count](ctx, tx, "count jobs", `SELECT state, count(*) AS n FROM jobs WHERE state IN ('queued', 'running', 'failed') GROUP BY state`)
	out := map[State]int64{Queued: 0, Running: 0, Failed: 0}
	for _, r := range rows {
		out[r.State] = r.N
	}
	return out, err
}

// Cancel stops a job before its next step, or dismisses a failed one. Committed steps stay.
func (q *Queue) Cancel(ctx context.Context, tx store.Tx, id string) (Job, error) {
	job, err := q.Get(ctx, tx, id)
	switch {
	case err != nil:
		return job, err
	case !job.CanCancel && job.FinishedAt == nil:
		return job, fault.New(fault.Conflict, "id", id, "this kind of job cannot be stopped", "wait until it is done")
	case !job.CanCancel:
		return job, fault.New(fault.Conflict, "id", id, "the job is already "+string(job.State), "cancel only queued, running or failed jobs")
	}
	if _, err := db.Exec(ctx, tx, "cancel a job", `UPDATE jobs SET state = 'cancelled', finished_at = $2 WHERE id = $1`, id, q.Now()); err != nil {
		return job, err
	}
	return q.Get(ctx, tx, id)
}

// Retry resumes a failed, cancelled or backed-off job now, from its checkpoint.
func (q *Queue) Retry(ctx context.Context, tx store.Tx, id string) (Job, error) {
	job, err := q.Get(ctx, tx, id)
	if err != nil {
		return job, err
	}
	if !job.CanRetry {
		return job, fault.New(fault.Conflict, "id", id, "the job is "+string(job.State), "retry only jobs that failed or were cancelled")
	}
	if _, err := db.Exec(ctx, tx, "retry a job", `UPDATE jobs SET state = 'queued', run_at = $2, failures = 0,
		crashes = 0, finished_at = NULL WHERE id = $1`, id, q.Now()); err != nil {
		return job, err
	}
	tx.AfterCommit(q.poke)
	return q.Get(ctx, tx, id)
}
