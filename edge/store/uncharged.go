package store

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

const (
	// UnchargedKept is how many entries of uncharged usage a node remembers. At the limit the oldest are dropped.
	UnchargedKept = 10_000
	// unchargedLookBack is how many ledger entries on disk are searched for those from before the node's start.
	unchargedLookBack = 500_000
)

// uncharged holds the newest ledger entries of usage that was acknowledged but not charged. Every replica applies the
// same entries, so every node has the region's list. It is kept in memory because the ledger on disk is trimmed soon
// after the centre has acknowledged it. It is not part of the replicated state.
type uncharged struct {
	mu      sync.Mutex
	entries []*journal.Entry // by epoch and sequence number, never modified

	loading sync.Mutex
	loaded  bool // the entries on disk were searched
}

// note picks the uncharged usage out of ledger entries. One that is already known, as in a replay, is ignored.
func (u *uncharged) note(entries ...verify.RawEntry) {
	for _, raw := range entries {
		if journal.KindOf(raw.Raw) != journal.KindQuarantine {
			continue
		}
		e, err := journal.DecodeEntry(raw.Raw)
		if err == nil && e.Usage != nil && !e.IsFreeUsage() && (e.Usage.InOctets > 0 || e.Usage.OutOctets > 0 || e.Usage.Seconds > 0) {
			u.add(&e)
		}
	}
}

func (u *uncharged) add(e *journal.Entry) {
	u.mu.Lock()
	defer u.mu.Unlock()
	i, known := slices.BinarySearchFunc(u.entries, e, func(a, b *journal.Entry) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Seq, b.Seq))
	})
	if known {
		return
	}
	if u.entries = slices.Insert(u.entries, i, e); len(u.entries) > UnchargedKept {
		u.entries[0] = nil
		u.entries = u.entries[1:]
	}
}

// LastUncharged returns the newest entry of uncharged usage, or nil. It does not read the disk. It passes over flows
// across a change of their address's holder, which are routine.
func (s *Store) LastUncharged() *journal.Entry {
	u := &s.uncharged
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, e := range slices.Backward(u.entries) {
		if !e.Session.OfFlows() || e.IsImplausible() {
			return e
		}
	}
	return nil
}

// Uncharged returns the entries of uncharged usage, oldest first. The caller must not modify them. The first call also
// searches the ledger on disk.
func (s *Store) Uncharged() ([]*journal.Entry, error) {
	if err := s.loadUncharged(); err != nil {
		return nil, err
	}
	u := &s.uncharged
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.entries), nil
}

func (s *Store) loadUncharged() error {
	u := &s.uncharged
	u.loading.Lock()
	defer u.loading.Unlock()
	epoch, first, last := s.Kept()
	if u.loaded || last < first {
		return nil
	}
	err := s.Between(epoch, max(first, last-min(last, unchargedLookBack)), last, func(raw verify.RawEntry) error {
		u.note(raw)
		return nil
	})
	u.loaded = err == nil
	if errors.Is(err, ErrTrimmed) { // trimmed just now: the next call searches what is left
		return nil
	}
	return err
}
