package demo

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

var errStalled = errors.New("no progress")

// watchProgress reads the position of some work every second. The returned context ends with the cause errStalled when
// the position has not changed for as long as patience. The function latest returns the last position that was read.
func watchProgress(
	ctx context.Context, patience time.Duration, read func(context.Context) (string, error),
) (_ context.Context, latest func() string, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stalled := time.AfterFunc(patience, func() { cancel(errStalled) })
	var position atomic.Value
	position.Store("")
	var reading sync.WaitGroup
	reading.Go(func() {
		defer stalled.Stop()
		for ctx.Err() == nil {
			if now, err := read(ctx); err == nil && position.Swap(now) != now {
				stalled.Reset(patience)
			}
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
	})
	latest = func() string { return position.Load().(string) }
	return ctx, latest, func() {
		cancel(nil)
		reading.Wait()
	}
}
