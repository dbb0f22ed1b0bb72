package testkit

import (
	"context"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

// common is the centre that a suite's tests share.
var common struct {
	users atomic.Int64 // tests that have called Shared and have not ended

	turn   sync.Mutex // held by the test that uses the centre
	owner  *owner
	centre *Centre // nil until the first turn, and after a test has failed
}

// Shared is Start for a test that needs no centre of its own, which takes about a second of CPU to start. It makes the
// test parallel, so call it first, only once, and start no parallel subtest. The tests take turns in any order, so each
// of them must:
//
//   - use names that no other test of the suite uses, for logins, users and other records;
//   - expect nothing of records that it has not made, as a count of all customers would;
//   - leave the clock, the settings, the regions' ledgers and the plans of Offerings alone.
func Shared(t *testing.T) *World {
	t.Helper()
	common.users.Add(1) // every test gets here before the first one continues
	t.Parallel()
	common.turn.Lock()
	if common.owner == nil {
		common.owner = &owner{}
	}
	common.owner.lend(t)
	t.Cleanup(func() {
		defer common.turn.Unlock()
		if common.users.Add(-1) == 0 || t.Failed() {
			common.owner.end()
			common.centre = nil
		}
		common.owner.lend(nil)
	})
	if common.centre == nil {
		common.centre = StartCentre(common.owner)
	}
	own := *common.centre
	own.Client = NewClient(t, own.URL, AdminToken)
	return &World{Centre: &own, T: t, shared: true}
}

// needOwnCentre fails a test that would disturb others.
func (w *World) needOwnCentre(what string) {
	if w.shared {
		w.T.Helper()
		w.T.Fatalf("this test changes %s, so it cannot share a centre: use fixture.Start", what)
	}
}

// owner is the test whose turn it is, except that its context, folders and cleanups last until end.
type owner struct {
	testing.TB
	lending  sync.Mutex // for TB, because the centre logs at any time
	cleanups []func()
}

func (o *owner) lend(t testing.TB) {
	o.lending.Lock()
	defer o.lending.Unlock()
	o.TB = t
}

func (o *owner) end() {
	for _, cleanup := range slices.Backward(o.cleanups) {
		cleanup()
	}
	o.cleanups = nil
}

func (o *owner) Cleanup(f func())         { o.cleanups = append(o.cleanups, f) }
func (o *owner) Context() context.Context { return context.Background() }
func (o *owner) Output() io.Writer        { return o }

func (o *owner) TempDir() string {
	dir, err := os.MkdirTemp("", "meridian-shared-")
	Must(o, err)
	o.Cleanup(func() { Must(o, os.RemoveAll(dir)) })
	return dir
}

// Write passes the centre's log to the test whose turn it is.
func (o *owner) Write(p []byte) (int, error) {
	o.lending.Lock()
	defer o.lending.Unlock()
	if o.TB == nil {
		return len(p), nil
	}
	return o.TB.Output().Write(p)
}
