package aaa

import (
	"slices"
	"sync"
)

// mostFailing bounds the NAS that an alarm names.
const mostFailing = 10

// failingNAS are those for which requests were given up.
type failingNAS struct {
	mu  sync.Mutex
	ids []string
}

func (f *failingNAS) note(id string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ids) < mostFailing && !slices.Contains(f.ids, id) {
		f.ids = append(f.ids, id)
	}
}

// TakeFailing lists, in order, up to ten NAS for which requests were given up since the last call.
func (e *Effects) TakeFailing() []string {
	e.failing.mu.Lock()
	defer e.failing.mu.Unlock()
	ids := e.failing.ids
	e.failing.ids = nil
	slices.Sort(ids)
	return ids
}
