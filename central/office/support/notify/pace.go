package notify

import (
	"cmp"
	"runtime"
	"sync"

	"golang.org/x/time/rate"
)

const (
	firstWindow = 4
	// After the other side has refused a message, this many must pass before the window grows by one.
	growEvery = 200
)

// maxWindow returns the most messages in flight. That of e-mail grows with the CPUs, which render the attachments.
func (c *channel) maxWindow() int {
	switch c.name {
	case Email:
		return cmp.Or(c.Window, min(32*runtime.GOMAXPROCS(0), 128))
	case SMS:
		return cmp.Or(c.Window, 10)
	default:
		return cmp.Or(c.Window, firstWindow)
	}
}

// window finds how many messages the other side takes at once. It grows with each success, and halves at a failure.
type window struct {
	extra     int // above firstWindow
	careful   bool
	successes int
}

func (w *window) size(c *channel) int { return min(firstWindow+w.extra, c.maxWindow()) }

func (w *window) grow(c *channel) {
	w.successes++
	if w.size(c) < c.maxWindow() && (!w.careful || w.successes%growEvery == 0) {
		w.extra++
	}
}

func (w *window) shrink() { w.extra, w.careful = w.extra/2, w.careful || w.extra > 0 }

// rates holds the channels' rate limiters.
type rates struct {
	mu        sync.Mutex
	byChannel map[Channel]*rate.Limiter
}

// of returns a channel's limiter. It allows a burst of half a second.
func (r *rates) of(c *channel) *rate.Limiter {
	limit := rate.Inf
	if c.PerMinute > 0 {
		limit = rate.Limit(c.PerMinute) / 60
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byChannel == nil {
		r.byChannel = map[Channel]*rate.Limiter{}
	}
	if old := r.byChannel[c.name]; old == nil || old.Limit() != limit {
		r.byChannel[c.name] = rate.NewLimiter(limit, max(c.PerMinute/120, 1))
	}
	return r.byChannel[c.name]
}
