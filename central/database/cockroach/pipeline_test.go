package cockroach_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/buckets"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

// A write that waits for the next round trip fails its transaction, whatever the closure makes of the error.
func TestQueuedWriteFailsItsTransaction(t *testing.T) {
	db := open(t, testdb.Used(t), cockroach.DefaultConfig())
	answer := func(ctx context.Context, tx store.Tx, key string) error {
		return db.Access(tx).InsertAnswers(ctx, []access.Answer{{Operator: "o", Key: key, Body: []byte("{}")}}, nil)
	}
	if err := db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error { return answer(ctx, tx, "taken") }); err != nil {
		t.Fatal(err)
	}
	writes := map[error]func(context.Context, store.Tx) error{
		store.ErrExists: func(ctx context.Context, tx store.Tx) error { return answer(ctx, tx, "taken") },
		store.ErrNotFound: func(ctx context.Context, tx store.Tx) error {
			return db.Buckets(tx).SaveBuckets(ctx, []buckets.Bucket{{ID: "none"}})
		},
	}
	read := func(ctx context.Context, tx store.Tx) error {
		_, err := db.Feed(tx).Heads(ctx)
		return err
	}
	endings := map[string]func(context.Context, store.Tx) error{
		"commit": func(context.Context, store.Tx) error { return nil },
		"read":   read,
		"ignore": func(ctx context.Context, tx store.Tx) error {
			_ = read(ctx, tx)
			_ = db.Feed(tx).CreateHead(ctx, "later")
			return nil
		},
		"mistake": func(ctx context.Context, tx store.Tx) error {
			_ = read(ctx, tx)
			return errors.New("the name is taken")
		},
	}
	for want, write := range writes {
		for name, end := range endings {
			err := db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
				return errors.Join(db.Feed(tx).CreateHead(ctx, "earlier"), write(ctx, tx), end(ctx, tx))
			})
			heads, _ := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) ([]string, error) {
				return cockroach.Query(ctx, tx, "heads", pgx.RowTo[string], `SELECT region FROM feed_heads`)
			})
			if !errors.Is(err, want) || len(heads) > 0 {
				t.Errorf("%s after %v: got %v, and %v are stored", name, want, err, heads)
			}
		}
	}
}

func TestReadsShareRoundTrips(t *testing.T) {
	proxy := testdb.NewProxy(t, testdb.Used(t))
	db := open(t, proxy.URL(), cockroach.DefaultConfig())
	sums := make([]int64, 3)
	trips := proxy.Record()
	err := db.View(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		add := func(to int, values ...int64) func() error {
			return func() error {
				for _, v := range values {
					got, err := cockroach.Query(ctx, tx, "echo", pgx.RowTo[int64], `SELECT $1::INT8`, v)
					if err != nil {
						return err
					}
					sums[to] += got[0]
				}
				return nil
			}
		}
		return store.Together(ctx, tx, add(0, 1), func() error { return store.Together(ctx, tx, add(1, 20, 30), add(2, 400)) }, add(0))
	})
	var sizes []int
	for _, trip := range trips() {
		if n := len(trip.Statements); n > 0 && trip.Statements[0] != "-- ping" {
			sizes = append(sizes, n)
		}
	}
	if err != nil || !slices.Equal(sums, []int64{1, 50, 400}) || !slices.Equal(sizes, []int{4, 1, 1}) {
		t.Errorf("sums %v in round trips of %v statements: %v", sums, sizes, err)
	}
}

func TestWatcherWakesWorkThatIsDue(t *testing.T) {
	url := testdb.Used(t)
	w, err := open(t, url, cockroach.DefaultConfig()).StartWatcher(t.Context(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	var due, state atomic.Int64
	ticks := make(chan struct{})
	w.Add(cockroach.Probe{State: `SELECT last FROM feed_heads WHERE region = $1`, Args: func() []any { return []any{"a"} }}, func() { state.Add(1) })
	w.Add(cockroach.Probe{Due: []string{`SELECT 1 FROM feed_heads WHERE last > $1`}, Args: func() []any { return []any{5} }}, func() { due.Add(1) })
	w.Add(cockroach.Probe{}, func() {
		select {
		case ticks <- struct{}{}:
		default:
		}
	})
	// settles waits for a tick that wakes just what is wanted. A loaded machine may fail some ticks.
	settles := func(what string, wantDue, wantState int64) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
			d, s := due.Load(), state.Load()
			if <-ticks; due.Load()-d == wantDue && state.Load()-s == wantState {
				return
			}
		}
		t.Fatalf("%s: no tick woke %d and %d times", what, wantDue, wantState)
	}
	<-ticks
	settles("nothing to do", 0, 0)
	before := state.Load()
	execSQL(t, url, `INSERT INTO feed_heads (region, last) VALUES ('a', 6)`)
	settles("work stays due", 1, 0)
	if state.Load() == before || !w.Well() {
		t.Errorf("a change woke nothing, or the database is not well (%t)", w.Well())
	}
	execSQL(t, url, `DELETE FROM feed_heads WHERE region = 'a'`)
	settles("the work is done", 0, 0)
	w.Add(cockroach.Probe{Due: []string{`SELECT 1 FROM no_such_table`}}, func() {})
	settles("the statement fails", 1, 1)
	if w.Well() {
		t.Error("a failing watcher vouches for the database")
	}
}
