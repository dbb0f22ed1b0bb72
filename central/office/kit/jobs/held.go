package jobs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// due returns the jobs of these kinds that have been due longest, and are not held.
func (q *Queue) due(ctx context.Context, tx store.Tx, kinds []string, now time.Time) ([]Job, error) {
	read := func(kinds []string) ([]Job, error) {
		const most = 8
		found, err := db.PerKey[Job](ctx, tx, "due jobs", `SELECT id, kind, attempt, run_at FROM jobs
			WHERE kind = ? AND finished_at IS NULL AND run_at <= $1 ORDER BY run_at LIMIT 8`, keys(kinds), now)
		slices.SortFunc(found, func(a, b Job) int { return cmp.Or(a.RunAt.Compare(b.RunAt), cmp.Compare(a.ID, b.ID)) })
		return found[:min(len(found), most)], err
	}
	kinds, err := kindsWaiting(ctx, tx, kinds)
	if err != nil {
		return nil, err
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

// kindsWaiting leaves out the kinds that have no unfinished job. Most have none, and a query for each is slow to plan.
func kindsWaiting(ctx context.Context, tx store.Tx, kinds []string) ([]string, error) {
	if len(kinds) == 1 {
		return kinds, nil
	}
	found, err := db.Matching(ctx, tx, "kinds of waiting jobs",
		`SELECT run_at FROM jobs WHERE kind = ? AND finished_at IS NULL ORDER BY run_at LIMIT 1`,
		db.Column(kinds, func(kind string) []string { return []string{kind} }))
	return db.Column(found, func(i int) string { return kinds[i] }), err
}

// Absorb deletes due jobs of a kind that have never been started, and returns their arguments. The caller must do their
// work in the same transaction. It takes only jobs whose arguments have at most maxBytes.
func (q *Queue) Absorb(ctx context.Context, tx store.Tx, kind string, limit, maxBytes int) ([]Job, error) {
	return db.Rows[Job](ctx, tx, "absorb jobs", `DELETE FROM jobs WHERE id IN (
			SELECT id FROM jobs WHERE kind = $1 AND finished_at IS NULL AND run_at <= $2 AND attempt = 0
			ORDER BY run_at LIMIT $3)
		AND octet_length(args) <= $4 RETURNING id, args`, kind, q.Now(), limit, maxBytes)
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

// keys makes the keys of db.PerKey from kinds or states.
func keys[T ~string](values []T) [][]any {
	return db.Column(values, func(v T) []any { return []any{string(v)} })
}
