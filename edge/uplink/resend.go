package uplink

import (
	"fmt"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/link"
)

// A read of retained entries takes at most this many entries and bytes.
const (
	readEntries = 4096
	readBytes   = 4 << 20
)

// cursor is a position in a ledger.
type cursor struct {
	epoch, seq uint64
	hash       journal.Hash
}

// hashAtCursor returns this ledger's hash at the centre's cursor.
//
// A cursor before the acknowledged position belongs to a centre that was restored from a backup. Its hash is this
// ledger's if the retained entries lead from it to the acknowledged hash. That check can outlast the handshake, so its
// result is kept for the next one.
func (u *Uplink) hashAtCursor(w link.Welcome, acked uint64) (journal.Hash, error) {
	if w.CursorSeq >= acked {
		hash, err := u.log.HashAt(w.CursorSeq)
		if err != nil {
			return hash, fmt.Errorf("uplink: %w", err)
		}
		return hash, nil
	}
	from := cursor{w.Epoch, w.CursorSeq, hashOf(w.CursorHash)}
	u.mu.Lock()
	checked := u.resendFrom == from
	u.mu.Unlock()
	if checked {
		return from.hash, nil
	}
	var want journal.Hash
	u.log.View(func(s *fsm.State) { acked, want = s.Acked, s.AckedHash })
	if gone := u.discardedAfter(from.seq); gone > 0 {
		return from.hash, fmt.Errorf("%w: the centre lacks %d acknowledged entries (%d to %d), and this node no longer has the first %d of them: "+
			"restore a newer backup, or see the runbook ledger_diverged", link.ErrDiverged, acked-from.seq, from.seq+1, acked, gone)
	}
	got, err := u.walk(from, acked, func([]verify.RawEntry) error { return nil })
	if err != nil {
		return got, err
	}
	if got != want {
		return got, fmt.Errorf("%w: the centre has entries up to %d, but acknowledged %d before, and its entries are not this ledger's",
			ErrDiverged, from.seq, acked)
	}
	u.mu.Lock()
	u.resendFrom = from
	u.mu.Unlock()
	u.logger.Warn("the centre has lost entries that it had acknowledged; resending them", "from", from.seq+1, "to", acked)
	return from.hash, nil
}

// discardedAfter counts the entries after seq that this node has deleted.
func (u *Uplink) discardedAfter(seq uint64) uint64 {
	files, ok := u.log.(interface {
		Kept() (epoch, first, last uint64)
	})
	if !ok {
		return 0
	}
	_, first, _ := files.Kept()
	return first - min(first, seq+1)
}

// walk calls fn with the entries after a position up to last, and returns the hash at last.
func (u *Uplink) walk(at cursor, last uint64, fn func([]verify.RawEntry) error) (journal.Hash, error) {
	for at.seq < last {
		entries, hash, err := u.log.Entries(at.seq, at.hash, int(min(last-at.seq, readEntries)), readBytes)
		if err != nil {
			return hash, fmt.Errorf("uplink: read the entries after %d: %w", at.seq, err)
		}
		if len(entries) == 0 {
			return hash, fmt.Errorf("%w: this node has no entry %d", ErrDiverged, at.seq+1)
		}
		if err := fn(entries); err != nil {
			return hash, err
		}
		at.seq, at.hash = at.seq+uint64(len(entries)), hash
	}
	return at.hash, nil
}
