package regions

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
)

// busy notes what begins, and lets it last a second.
type busy struct {
	mu    sync.Mutex
	began []string
}

func (b *busy) Do(_ context.Context, op string, _ func(context.Context, store.Tx) error) error {
	b.mu.Lock()
	b.began = append(b.began, op)
	b.mu.Unlock()
	time.Sleep(time.Second)
	return nil
}

func (b *busy) begun() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.began)
}

func (b *busy) View(ctx context.Context, op string, fn func(context.Context, store.Tx) error) error {
	return b.Do(ctx, op, fn)
}

// Signed heads of a region do not begin while a batch of its ledger is taken in: they would
// find the cursor moved, and begin again.
func TestHeadsWaitForTheBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &busy{}
		s := New(Deps{Runner: b, Now: time.Now})
		entry := journal.Entry{Region: "north", Epoch: 1, Seq: 1, Kind: journal.KindEpoch}
		raw := entry.Encode()
		head := journal.Chain(journal.Hash{}, raw)
		go func() {
			if _, refused, err := s.Ingest(t.Context(), "north", link.Batch{Epoch: 1, FirstSeq: 1, Entries: [][]byte{raw}, HeadHash: head[:]}); refused != nil || err != nil {
				t.Error(refused, err)
			}
		}()
		synctest.Wait()
		for _, region := range []string{"north", "south"} {
			go func() {
				if refused, err := s.Heads(t.Context(), region, nil); refused != nil || err != nil {
					t.Error(refused, err)
				}
			}()
		}
		gone, cancel := context.WithCancel(t.Context())
		go func() {
			if _, err := s.Heads(gone, "north", nil); err == nil {
				t.Error("heads of a stream that has ended had their turn")
			}
		}()
		synctest.Wait()
		if !slices.Equal(b.begun(), []string{"regions.ingest", "regions.heads"}) { // those of south
			t.Errorf("while a batch is taken in: %q", b.begun())
		}
		cancel()
		time.Sleep(time.Second + time.Millisecond)
		synctest.Wait()
		if len(b.begun()) != 3 {
			t.Errorf("after the batch: %q", b.begun())
		}
		time.Sleep(time.Second)
	})
}
