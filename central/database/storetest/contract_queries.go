package storetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/replication/link"
)

// testQueries: a query goes to whoever has the region's stream, once, and its answer to
// who waits for it; what nobody waits for is forgotten.
func testQueries(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	ctx, stop := context.WithCancel(w.Ctx)
	defer stop()
	var given []string
	done := make(chan struct{})
	go func() { // the region's stream
		defer close(done)
		for {
			list, err := w.Regions.Next(ctx, "north")
			if err != nil {
				return
			}
			for _, q := range list {
				given = append(given, q.Kind+" "+q.Subject)
				if err := w.Regions.Answer(ctx, "south", link.Answer{ID: q.ID, Body: []byte("not asked")}); err != nil {
					t.Error(err)
				}
				a := link.Answer{ID: q.ID}
				if q.Subject != "nobody" {
					a.Body = []byte("all of " + q.Subject)
				}
				if err := w.Regions.Answer(ctx, "north", a); err != nil {
					t.Error(err)
				}
			}
		}
	}()
	for subject, want := range map[string]string{"ann": "all of ann", "nobody": ""} {
		if got, err := w.Regions.Ask(w.Ctx, "north", "live", subject); err != nil || string(got) != want {
			t.Errorf("of %s: %q, %v", subject, got, err)
		}
	}
	stop()
	<-done
	if len(given) != 2 {
		t.Errorf("the region was asked %q", given)
	}
	if _, err := w.Regions.Ask(w.Ctx, "north", "live", "ann"); !errors.Is(err, regions.ErrNoAnswer) {
		t.Errorf("of a region that is away: %v", err)
	}
	askBesideADeadStream(t, w)
	// A server that died left one behind; it is not asked for for ever.
	put := func(id string, at time.Time) {
		w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
			return w.Backend.Regions(tx).PutQuery(ctx, "north", regions.Query{ID: id, Kind: "live", Subject: id}, at.UnixMicro(), at.Add(-time.Minute).UnixMicro())
		}))
	}
	now := time.UnixMicro(start)
	put("left", now)
	put("later", now.Add(2*time.Minute))
	waiting, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]regions.Query, error) {
		return w.Backend.Regions(tx).WaitingQueries(ctx, "north", 10)
	})
	if err != nil || len(waiting) != 1 || waiting[0] != (regions.Query{ID: "later", Kind: "live", Subject: "later"}) {
		t.Errorf("%+v wait, %v", waiting, err)
	}
}

// askBesideADeadStream: this server's stream takes queries and answers none, and the region is at another server.
func askBesideADeadStream(t *testing.T, w *World) {
	ctx, stop := context.WithCancel(w.Ctx)
	var streams sync.WaitGroup
	var swallowed atomic.Int32
	streams.Go(func() {
		for ctx.Err() == nil {
			list, _ := w.Regions.Next(ctx, "north") // it fails when ctx ends
			swallowed.Add(int32(len(list)))
		}
	})
	other := regions.New(w.Regions.Deps)
	streams.Go(func() {
		for ctx.Err() == nil {
			list, _ := other.Next(ctx, "north")
			for _, q := range list {
				_ = other.Answer(ctx, "north", link.Answer{ID: q.ID, Body: []byte("here")}) // else Ask fails
			}
		}
	})
	time.Sleep(50 * time.Millisecond) // so that the dead stream is likely to get the query first
	got, err := w.Regions.Ask(w.Ctx, "north", "live", "ann")
	stop()
	if streams.Wait(); err != nil || string(got) != "here" || swallowed.Load() > 1 {
		t.Errorf("beside a dead stream, which took %d queries: %q, %v", swallowed.Load(), got, err)
	}
}
