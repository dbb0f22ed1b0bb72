package cockroach

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// results holds the rows of queries, by their text and arguments. See store.ReuseReads.
type results map[[2]string]any

// reused is rows for a query whose result may be kept.
func reused[T any](
	ctx context.Context, t *tx, kept *results, what string, scan func(pgx.CollectableRow) (T, error), sql string, args ...any,
) ([]T, error) {
	if !store.ReusesReads(ctx) || t.park != nil || t.failed != nil {
		return rows(ctx, t, what, scan, sql, args...)
	}
	t.forgetAfter(t.queue)
	key := [2]string{sql, fmt.Sprintf("%#v", args)}
	if found, ok := (*kept)[key].([]T); ok {
		return slices.Clone(found), nil
	}
	found, err := rows(ctx, t, what, scan, sql, args...)
	if err != nil {
		return nil, err
	}
	if *kept == nil {
		*kept = results{}
	}
	(*kept)[key] = slices.Clone(found)
	return found, nil
}

// forgetAfter drops the rows that some statements may change.
func (t *tx) forgetAfter(statements []queued) {
	if len(t.keptRows) > 0 && countWrites(statements) > 0 {
		clear(t.keptRows)
	}
}

// countWrites counts the statements that may change something.
func countWrites(statements []queued) (n int) {
	for i := range statements {
		if !strings.HasPrefix(statements[i].sql, "SELECT ") {
			n++
		}
	}
	return n
}

// noteWrite records a statement that is sent outside the queue.
func (t *tx) noteWrite() {
	t.sent++
	t.writes++
	clear(t.keptRows)
}

// Writes counts the statements that may change something, including the queued ones. See package readahead.
func (t *tx) Writes() int { return t.writes + countWrites(t.queue) }

// Sent counts all statements, including the queued ones.
func (t *tx) Sent() int { return t.sent + len(t.queue) }

// Pipelining reports whether a read of Together is running.
func (t *tx) Pipelining() bool { return t.park != nil }
