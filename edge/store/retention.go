package store

import (
	"os"
	"time"
)

// Retention limits the acknowledged entries that a node keeps, so that it can resend them to a centre that was restored
// from a backup. It is local to the node: the state machine does not know it.
type Retention struct {
	Age   time.Duration // since a segment file was last written
	Bytes int64         // of all such files together
}

// expired returns how many of the first n files, which nothing else needs, are beyond the retention. The lock is held.
func (s *segments) expired(n int) int {
	var size int64
	for _, f := range s.files[:n] {
		size += f.size
	}
	for i, f := range s.files[:n] {
		if size <= s.retain.Bytes {
			if info, err := os.Stat(f.path); err == nil && time.Since(info.ModTime()) < s.retain.Age {
				return i
			}
		}
		size -= f.size
	}
	return n
}

// retainFor changes the retention and removes the files that are beyond it.
func (s *segments) retainFor(r Retention) {
	s.mu.Lock()
	s.retain = r
	epoch, known := s.epoch, s.acked > 0 && !s.gone
	s.mu.Unlock()
	if known {
		s.trim(epoch, 0)
	}
}

// limitRetention gives the retained entries up while the disk is low.
func (s *Store) limitRetention(low bool) {
	r := s.cfg.Retention
	if r == (Retention{}) {
		return
	}
	if low {
		r = Retention{}
	}
	s.live.Load().adapter.segments.retainFor(r)
}
