package requests

import (
	"net/http"
	"slices"
	"sync"
	"time"
)

// Bounds returns the upper bounds of the latency buckets, in seconds.
func Bounds() []float64 { return []float64{0.005, 0.025, 0.1, 0.25, 0.5, 1, 2.5, 10, 30} }

// Totals are the requests of one route.
type Totals struct {
	Counts                     []uint64 // for each of Bounds, and for the slower ones
	Seconds                    float64
	ClientErrors, ServerErrors uint64
}

// Meter adds up requests. Its size is bounded by the number of routes. The zero value is ready.
type Meter struct {
	mu     sync.Mutex
	routes map[string]*Totals
}

func (m *Meter) add(route string, status int, took time.Duration) {
	bounds := Bounds()
	bucket, _ := slices.BinarySearch(bounds, took.Seconds())
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.routes == nil {
		m.routes = map[string]*Totals{}
	}
	t := m.routes[route]
	if t == nil {
		t = &Totals{Counts: make([]uint64, len(bounds)+1)}
		m.routes[route] = t
	}
	t.Counts[bucket]++
	t.Seconds += took.Seconds()
	switch {
	case status >= http.StatusInternalServerError:
		t.ServerErrors++
	case status >= http.StatusBadRequest:
		t.ClientErrors++
	}
}

// Routes returns a copy of the totals of each route that has had a request.
func (m *Meter) Routes() map[string]Totals {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := make(map[string]Totals, len(m.routes))
	for route, t := range m.routes {
		copied := *t
		copied.Counts = slices.Clone(t.Counts)
		out[route] = copied
	}
	return out
}
