package jobs

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// errLeaseEnded is why an attempt is stopped that has not committed in time.
var errLeaseEnded = errors.New("a step took longer than the job's lease, or the database was away")

// lease is what an attempt knows of its right to run.
type lease struct {
	end    atomic.Pointer[time.Time]
	locked atomic.Int32 // steps that have locked the job's row, so that no server can claim it
}

type attempt struct {
	cancel context.CancelCauseFunc
	ended  chan struct{}
}

// workAlone runs an attempt so that no other attempt at its job runs at the same time. It first stops this server's
// earlier attempt, and waits for its end.
func (q *Queue) workAlone(ctx context.Context, r *Run) {
	var wg sync.WaitGroup
	defer wg.Wait()
	watching, done := context.WithCancel(ctx)
	defer done()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	wg.Go(func() { r.watchLease(watching, cancel) })

	own := &attempt{cancel, make(chan struct{})}
	defer close(own.ended)
	defer q.active.CompareAndDelete(r.ID, own)
	replaced, _ := q.active.Swap(r.ID, own)
	if earlier, ok := replaced.(*attempt); ok {
		earlier.cancel(nil)
		<-earlier.ended
	}
	q.work(ctx, r)
}

// watchLease stops an attempt shortly before another server could take its job over. An attempt may be slow to notice,
// so the lease is then extended until ctx ends.
func (r *Run) watchLease(ctx context.Context, stop context.CancelCauseFunc) {
	cfg := r.q.cfg
	margin := cfg.Lease / 10 // for the poll, and for servers whose clocks differ
	poll := time.NewTicker(cfg.Poll)
	defer poll.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-poll.C:
		}
		now := r.q.Now()
		if r.lease.locked.Load() > 0 || now.Add(margin).Before(*r.lease.end.Load()) {
			continue
		}
		stop(errLeaseEnded)
		end := now.Add(cfg.Lease)
		err := r.q.DB.Do(ctx, "jobs.extend", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "extend a job's lease", `UPDATE jobs SET run_at = $3
				WHERE id = $1 AND attempt = $2 AND state = 'running'`, r.ID, r.Attempt, end)
			return err
		})
		if err == nil { // otherwise the next poll tries again
			r.lease.end.Store(&end)
		}
	}
}
