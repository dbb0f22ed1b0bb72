// Package gcgoal sizes the garbage that a node's or a centre's process lets lie before it
// collects it: by what lives in it, as it changes. The runtime's own rule, as much again as
// what lives, has a centre, and a node with few subscribers, collect many times a second
// under load, and a node with a million hold twice their memory.
package gcgoal

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

const (
	garbage  = 512 << 20 // octets of garbage, unless they are beyond the bounds
	least    = 50        // per cent of what lives
	most     = 1000
	tight    = 5
	lookEach = 500 * time.Millisecond
)

// Percent is the garbage collector's percentage (GOGC) for so many octets that live.
func Percent(live uint64) int {
	return int(min(max(garbage*100/max(live, 1), least), most))
}

// next is the percentage that follows on one, when so many octets live of the used ones. It is
// lowered no further than to a quarter above what is used already: else every request that takes
// memory would have to collect first, for as long as a collection lasts.
func next(percent int, live, used uint64) int {
	roomy := int(used/4*5*100/live) - 100
	return max(Percent(live), min(percent, roomy))
}

// Keep sets the percentage now and again until ctx ends. It leaves one that the
// operator has set by the variable GOGC as it is. It returns at once.
func Keep(ctx context.Context) { Start(ctx) }

// Start is Keep. While a call of tighten is not done, garbage is collected much sooner: reading a file makes several
// copies of it in less time than passes between two looks.
func Start(ctx context.Context) (tighten func() (done func())) {
	if os.Getenv("GOGC") != "" {
		return func() func() { return func() {} }
	}
	var mu sync.Mutex
	percent, tightened := look(0), 0
	go func() {
		t := time.NewTicker(lookEach)
		defer t.Stop()
		for {
			select {
			case <-t.C:
				mu.Lock()
				if tightened == 0 {
					percent = look(percent)
				}
				mu.Unlock()
			case <-ctx.Done():
				return
			}
		}
	}()
	return func() func() {
		mu.Lock()
		defer mu.Unlock()
		if tightened++; percent != tight {
			percent = tight
			debug.SetGCPercent(percent)
		}
		if tightened == 1 {
			debug.FreeOSMemory() // or the garbage of the file before this one would set the goal
		}
		return func() {
			mu.Lock()
			defer mu.Unlock()
			tightened--
		}
	}
}

// look sets the percentage that follows on one, and returns it.
func look(percent int) int {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(samples)
	octets := func(s metrics.Sample) uint64 {
		if s.Value.Kind() != metrics.KindUint64 {
			return 0
		}
		return s.Value.Uint64()
	}
	to := next(percent, max(octets(samples[0]), 16<<20), octets(samples[1]))
	if to != percent { // it stops the world
		debug.SetGCPercent(to)
	}
	return to
}
