package cockroach_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

// A series of batches holds a counter nearly all the time. Each attempt of the clerk reads before a batch commits, and
// so fails, unless no batch follows.
func TestAWriteGetsPastASeriesOfBatches(t *testing.T) {
	cfg := cockroach.DefaultConfig()
	cfg.MaxRetries = 25
	db := open(t, testdb.Used(t), cfg)
	count := func(ctx context.Context, tx store.Tx) error {
		_, err := cockroach.Exec(ctx, tx, "count", `INSERT INTO counters (name, used) VALUES ($1, 1)
			ON CONFLICT (name) DO UPDATE SET used = counters.used + 1`, "test")
		return err
	}
	ctx, stop := context.WithCancel(t.Context())
	committed := make(chan struct{})
	var batches sync.WaitGroup
	defer batches.Wait()
	defer stop()
	batches.Go(func() {
		for db.Do(ctx, "batch", count) == nil {
			select {
			case committed <- struct{}{}:
			default:
			}
		}
	})
	err := db.Do(ctx, "clerk", func(ctx context.Context, tx store.Tx) error {
		if _, err := db.Feed(tx).Heads(ctx); err != nil {
			return err
		}
		for range 2 { // the first may have committed before the read
			select {
			case <-committed:
			case <-time.After(100 * time.Millisecond):
			}
		}
		return count(ctx, tx)
	})
	if err != nil {
		t.Error(err)
	}
}
