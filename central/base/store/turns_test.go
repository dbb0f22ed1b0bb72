package store

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestWorkRunsBetweenSerializableBatches(t *testing.T) {
	const patience = 10 * time.Second
	for name, c := range map[string]struct {
		first, second string
		takes         time.Duration // the first
		overlap       bool
	}{
		"a batch waits":       {"between", "serializable", time.Second, false},
		"the work waits":      {"serializable", "between", time.Second, false},
		"a snapshot does not": {"between", "snapshot", time.Second, true},
		"the work hangs":      {"between", "serializable", 2 * patience, true},
		"a batch hangs":       {"serializable", "between", 2 * patience, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			turns, finished := NewTurns(2), make(chan string, 2)
			var all sync.WaitGroup
			start := func(kind string, takes time.Duration) {
				write := func() error {
					time.Sleep(takes)
					finished <- kind
					return nil
				}
				all.Go(func() {
					var err error
					if kind == "between" {
						err = turns.Between(t.Context(), patience, write)
					} else {
						err = turns.Do(t.Context(), kind == "snapshot", func(context.Context) error { return write() })
					}
					if err != nil {
						t.Error(err)
					}
				})
				synctest.Wait()
			}
			start(c.first, c.takes)
			start(c.second, 0)
			all.Wait()
			want := []string{c.first, c.second}
			if c.overlap {
				slices.Reverse(want)
			}
			if got := []string{<-finished, <-finished}; !slices.Equal(got, want) {
				t.Errorf("%s: they finished in the order %v, want %v", name, got, want)
			}
		})
	}
}
