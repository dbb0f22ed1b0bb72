// Package history tells from positions in PostgreSQL's write-ahead log whether a failover has lost commits.
package history

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Server is what a PostgreSQL server says about its write-ahead log.
type Server struct {
	Started  time.Time
	Replayed int64      // where its last recovery ended; 0 if it had none
	LastSeen *time.Time // the time of the last commit of that recovery
	Position int64      // where the next record goes; 0 on a standby
	Wrote    bool       // the transaction has written to the log
}

// term identifies a primary from its start or promotion until its end.
type term struct{ started, replayed int64 }

// Loss is evidence that the database lacks something that it once had.
type Loss struct{ Subject, Detail string }

// Tracker notices a new primary that lacks a commit which this server has acknowledged. A commit's record lies after
// the position that its transaction read last, so a recovery that ended at or before that position has lost it.
type Tracker struct {
	Loss atomic.Pointer[Loss] // found, and not stored yet

	mu       sync.Mutex
	terms    map[term]bool // all that were seen; a late response of an earlier one means nothing
	current  term
	position int64     // of the newest acknowledged commit; 0 if there is none
	at       time.Time // of that commit
	changed  func()    // may be nil
}

// Observe takes the state that a new connection found, or that an acknowledged commit had.
func (h *Tracker) Observe(s Server) {
	if s.Position == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := term{s.Started.UnixMicro(), s.Replayed}
	if !h.terms[t] {
		h.begin(t, s)
	}
	if s.Wrote && t == h.current && s.Position > h.position {
		h.position, h.at = s.Position, time.Now() //meridian:wallclock
	}
}

func (h *Tracker) begin(t term, s Server) {
	if h.terms == nil {
		h.terms = map[term]bool{}
	} else if h.changed != nil {
		h.changed()
	}
	h.terms[t], h.current = true, t
	end := s.Replayed
	if end == 0 {
		end = s.Position
	}
	if end > h.position {
		return
	}
	period := "before " + h.at.UTC().Format(time.RFC3339)
	if s.LastSeen != nil {
		period = "from " + s.LastSeen.UTC().Format(time.RFC3339) + " until at least " + h.at.UTC().Format(time.RFC3339)
	}
	h.position = 0
	h.Loss.Store(&Loss{fmt.Sprintf("%X/%X", end>>32, end&0xFFFFFFFF),
		"The database's new primary lacks work that was acknowledged " + period +
			". Enter the payments and other changes of that time again."})
}

// OnChange has fn called for each new primary after the first. fn must not block.
func (h *Tracker) OnChange(fn func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.changed = fn
}
