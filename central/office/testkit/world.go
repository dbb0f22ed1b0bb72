package testkit

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/platform/restored"
)

// This file is what the suites of the office's areas share: a running centre with a clock that the test sets,
// regions' ledgers, SQL and assertions. A suite adds only the steps of its own features.

// Body is a JSON object.
type Body = map[string]any

// World is a centre that StartCentre has set up.
type World struct {
	*Centre
	T testing.TB

	offset  atomic.Int64 // of the office's clock
	ledgers map[string]*Ledger
	shared  bool // see Shared
}

// Start runs a centre until the test ends. Each change may edit the configuration first.
func Start(t testing.TB, changes ...func(*central.Config)) *World {
	t.Helper()
	return StartAt(t, time.Time{}, changes...)
}

// StartAt is Start with the office's clock set to an instant. The zero time leaves it at the present.
func StartAt(t testing.TB, now time.Time, changes ...func(*central.Config)) *World {
	t.Helper()
	w := &World{T: t, ledgers: map[string]*Ledger{}}
	if !now.IsZero() {
		w.SetClock(now)
	}
	clock := func(cfg *central.Config) { cfg.OfficeClock = w.Now }
	w.Centre = StartCentre(t, append([]func(*central.Config){clock}, changes...)...)
	return w
}

// Now reads the office's clock. The core keeps the real time.
func (w *World) Now() time.Time { return time.Now().Add(time.Duration(w.offset.Load())) }

// SetClock sets the office's clock, which runs on from there.
func (w *World) SetClock(now time.Time) {
	w.needOwnCentre("the clock")
	w.offset.Store(int64(time.Until(now)))
}

// Pass moves the office's clock forward.
func (w *World) Pass(d time.Duration) {
	w.needOwnCentre("the clock")
	w.offset.Add(int64(d))
}

// Tx runs fn in a write transaction, which must succeed.
func (w *World) Tx(fn func(ctx context.Context, tx store.Tx) error) {
	w.T.Helper()
	Must(w.T, w.Env.DB.Do(w.T.Context(), "test", fn))
}

// Exec runs a statement.
func (w *World) Exec(sql string, args ...any) {
	w.T.Helper()
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "test", sql, args...)
		return err
	})
}

// Texts returns the rows of a query with one text column.
func (w *World) Texts(sql string, args ...any) []string {
	w.T.Helper()
	return Values[string](w.T, w.Env.DB, sql, args...)
}

// Text returns the first row of a query with one text column.
func (w *World) Text(sql string, args ...any) string {
	w.T.Helper()
	return Value[string](w.T, w.Env.DB, sql, args...)
}

// Number returns the first row of a query with one integer column.
func (w *World) Number(sql string, args ...any) int64 {
	w.T.Helper()
	return Value[int64](w.T, w.Env.DB, sql, args...)
}

// Await waits until done returns true.
func (w *World) Await(what string, done func() bool) {
	w.T.Helper()
	Eventually(w.T, what, done)
}

// Values returns the rows of a query with one column.
func Values[T any](t testing.TB, runner store.Runner, sql string, args ...any) []T {
	t.Helper()
	rows, err := store.Read(t.Context(), runner, "test", func(ctx context.Context, tx store.Tx) ([]T, error) {
		return db.Values[T](ctx, tx, "test", sql, args...)
	})
	Must(t, err)
	return rows
}

// Value returns the first row of a query with one column.
func Value[T any](t testing.TB, runner store.Runner, sql string, args ...any) T {
	t.Helper()
	rows := Values[T](t, runner, sql, args...)
	if len(rows) == 0 {
		t.Fatalf("no row: %s", sql)
	}
	return rows[0]
}

// Restored records a restore of a backup that is an hour old. The data stays as it is, and staff need not wait.
func (w *World) Restored() {
	w.T.Helper()
	w.needOwnCentre("the holds")
	now := w.Env.Now()
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		if err := restored.Record(ctx, tx, now, restored.Restore{BackupAt: now.Add(-time.Hour)}); err != nil {
			return err
		}
		state, err := w.Env.Holds.Load(ctx, tx)
		if err != nil {
			return err
		}
		state.Staff = ""
		return hold.Save(ctx, tx, state)
	})
}

// Release ends a hold after a restore, and returns how much it has discarded.
func (w *World) Release(kind string, discard bool) int64 {
	w.T.Helper()
	var out restored.ReleasedHold
	w.Post(restored.HoldsPath+"/release", restored.HoldRelease{Kind: kind, Discard: &discard}, &out)
	return out.Discarded
}

// Waiting returns how much waits for the release of a kind, or -1 if it is not held.
func (w *World) Waiting(kind string) int64 {
	w.T.Helper()
	var holds restored.RestoreHolds
	w.Get(restored.HoldsPath, &holds)
	for _, h := range holds.Items {
		if h.Kind == kind && h.Held() {
			return h.Waiting
		}
	}
	return -1
}
