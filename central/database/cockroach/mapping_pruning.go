package cockroach

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// feedPruning is a row of feed_pruning.
type feedPruning struct{ UpTo, Pruned int64 }

func (t *tx) feedPruning(ctx context.Context, region string) (feedPruning, error) {
	return row(ctx, t, "how far a feed is pruned", pgx.RowToStructByPos[feedPruning],
		`SELECT coalesce(max(up_to), 0), coalesce(max(pruned), 0) FROM feed_pruning WHERE region = $1`, region)
}

// AgeFeeds notes how far each feed has been sent. Once that note is older than keep, PruneFeed may go that far.
// It returns the regions that have rows to look at.
func AgeFeeds(ctx context.Context, t store.Tx, now time.Time, keep time.Duration) ([]string, error) {
	x := running(t)
	if _, err := x.exec(ctx, "age the feeds", `INSERT INTO feed_pruning AS p (region, up_to, pruned, next_up_to, noted_at)
		SELECT region, 0, 0, sent, $1::TIMESTAMPTZ FROM feed_marks WHERE region > '' AND NOT diverged
		ON CONFLICT (region) DO UPDATE SET up_to = p.next_up_to, next_up_to = excluded.next_up_to, noted_at = excluded.noted_at WHERE p.noted_at <= $2`,
		now, now.Add(-keep)); err != nil {
		return nil, err
	}
	return rows(ctx, x, "feeds to prune", pgx.RowTo[string], `SELECT region FROM feed_pruning WHERE region > '' AND up_to > 0 ORDER BY region`)
}

// PruneFeed deletes the superseded rows of one page after a number. It returns how many, and the number to continue
// after, which is 0 at the end.
//
// A region that reads these numbers later is told that they are left out, as by feed.Sequencer.Newest. Only an open
// order keeps the rows before it: an answered one has been applied, and a new epoch ignores it.
func PruneFeed(ctx context.Context, t store.Tx, region string, after int64) (deleted, next int64, err error) {
	const page = 2000
	x := running(t)
	p, err := x.feedPruning(ctx, region)
	if err != nil {
		return 0, 0, err
	}
	open, err := rows(ctx, x, "rows of open orders", pgx.RowTo[int64], `SELECT f.number FROM orders AS o
		JOIN feed_rows AS f ON f.region = $1 AND f.kind = 'order' AND f.entity = o.id WHERE o.status = 'open' AND f.number > $2`, region, after)
	if err != nil {
		return 0, 0, err
	}
	upTo := slices.Min(append(open, p.UpTo))
	list, err := someRows(ctx, x, "feed rows to prune", feedRowSize, scanFeedRow, `SELECT number, kind, entity, version, body FROM feed_rows
		WHERE region = $1 AND number > $2 AND number <= $3 ORDER BY number LIMIT $4`, region, after, upTo, page)
	if err != nil || len(list) == 0 {
		return 0, 0, err
	}
	next = int64(list[len(list)-1].Number)
	list = slices.DeleteFunc(list, func(r feedrow.Row) bool { return !feed.Supersedable(&r) })
	overtaken, err := feedStore{x}.Overtaken(ctx, region, uint64(upTo), list)
	if err != nil {
		return 0, 0, err
	}
	var numbers []int64
	for i := range overtaken {
		if overtaken[i] {
			numbers = append(numbers, int64(list[i].Number))
		}
	}
	if deleted, err = x.exec(ctx, "prune feed rows", `DELETE FROM feed_rows
		WHERE region = $1 AND number = ANY($2::INT8[])`, region, numbers); err != nil || deleted == 0 {
		return 0, next, err
	}
	_, err = x.exec(ctx, "count pruned feed rows", `UPDATE feed_pruning SET pruned = pruned + $2::INT8 WHERE region = $1`, region, deleted)
	return deleted, next, err
}

func feedRowSize(f feedrow.Row) int { return len(f.Body) }

func scanFeedRow(r pgx.CollectableRow) (f feedrow.Row, err error) {
	return f, r.Scan(&f.Number, &f.Kind, &f.ID, &f.Version, &f.Body)
}

// Rows names the last number, too: before PostgreSQL has looked at a table that grew it reads all that follows, and
// sorts it, for a LIMIT. Numbers have gaps only as far as the feed is pruned, and Skipped counts those.
func (t feedStore) Rows(ctx context.Context, region string, after uint64, limit int) ([]feedrow.Row, error) {
	p, err := t.feedPruning(ctx, region)
	if err != nil {
		return nil, err
	}
	list, err := someRows(ctx, t.tx, "feed rows", feedRowSize, scanFeedRow, `SELECT number, kind, entity, version, body FROM feed_rows
		WHERE region = $1 AND number > $2 AND number <= $3 ORDER BY number LIMIT $4`, region, int64(after), max(int64(after), p.UpTo)+int64(limit), limit)
	for i := range list {
		if r := &list[i]; r.Number <= uint64(p.UpTo) {
			r.Skipped, after = r.Number-after-1, r.Number
		}
	}
	return list, err
}

// withPruned wraps a walk over a region's feed, so that it gets a row for each pruned number. If more rows are
// missing than were pruned, a gap remains for the walk to find.
func (r *Reader) withPruned(
	ctx context.Context, region string, after uint64, fn func(number uint64, kind, id string, version uint64) error,
) (func(feedrow.Row) error, error) {
	var p feedPruning
	has, err := r.t.hasArchive(ctx)
	if has {
		p, err = r.t.feedPruning(ctx, region)
	}
	next := after + 1
	return func(f feedrow.Row) error {
		for ; next < f.Number && f.Number <= uint64(p.UpTo) && p.Pruned > 0; next, p.Pruned = next+1, p.Pruned-1 {
			if err := fn(next, "pruned", "", next); err != nil {
				return err
			}
		}
		next = f.Number + 1
		return fn(f.Number, string(f.Kind), f.ID, f.Version)
	}, err
}
