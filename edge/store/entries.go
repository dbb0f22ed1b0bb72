package store

import (
	"fmt"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// Kept is which entries this node has on disk of the newest epoch that has any: what was
// before first is acknowledged and gone. last < first when there is none.
func (s *Store) Kept() (epoch, first, last uint64) {
	g := s.live.Load().adapter.segments
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.epoch, g.first(), g.next - 1
}

// Between calls fn with the entries of an epoch whose seq is in [from, to] and that are
// on disk; fn keeps nothing of what it is given. ErrTrimmed when the first of them is
// gone.
func (s *Store) Between(epoch, from, to uint64, fn func(verify.RawEntry) error) error {
	a := s.live.Load().adapter
	return a.notedOf(epoch, a.segments.read(epoch, from, func(e verify.RawEntry) (bool, error) {
		if e.Seq > to {
			return false, nil
		}
		return e.Seq < to, fn(e)
	}))
}

// unread is what was read of a frame and did not fit into what was asked for. Who sends a
// backlog asks for what follows next, and a frame has entries for several batches.
type unread struct {
	mu      sync.Mutex
	entries []verify.RawEntry
}

func (u *unread) keep(entries []verify.RawEntry) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.entries = entries
}

// take gives the entries if they begin with this one, and forgets them.
func (u *unread) take(epoch, seq uint64) []verify.RawEntry {
	u.mu.Lock()
	defer u.mu.Unlock()
	entries := u.entries
	u.entries = nil
	if len(entries) == 0 || entries[0].Epoch != max(epoch, 1) || entries[0].Seq != seq {
		return nil
	}
	return entries
}

// portion is entries that follow each other, within bounds.
type portion struct {
	entries    []verify.RawEntry
	bytes      int
	maxEntries int
	maxBytes   int // but one entry however long
}

// add takes what has room and returns the rest.
func (p *portion) add(entries []verify.RawEntry) []verify.RawEntry {
	for i, e := range entries {
		if n := len(p.entries); n >= p.maxEntries || n > 0 && p.bytes+len(e.Raw) > p.maxBytes {
			return entries[i:]
		}
		p.entries = append(p.entries, e)
		p.bytes += len(e.Raw)
	}
	return nil
}

// Entries returns entries after a seq, at most maxEntries and about maxBytes, and
// the chain's hash before and after them. It returns none when there are none,
// and ErrTrimmed when the first of them is gone. Entries that are found altered are
// Damage, here and at HashAt.
func (s *Store) Entries(after uint64, afterHash journal.Hash, maxEntries, maxBytes int) ([]verify.RawEntry, journal.Hash, error) {
	a, epoch := s.live.Load().adapter, s.epoch()
	p := portion{maxEntries: maxEntries, maxBytes: maxBytes}
	rest := p.add(a.unread.take(epoch, after+1))
	if len(rest) == 0 {
		from := after + 1 + uint64(len(p.entries))
		err := a.segments.frames(epoch, from, func(f frame, _ []byte, entries []verify.RawEntry) (bool, error) {
			rest = p.add(entries[max(from, f.first)-f.first:])
			return len(rest) == 0, nil
		})
		if err != nil {
			return nil, journal.Hash{}, a.noted(err)
		}
	}
	a.unread.keep(rest)
	return p.entries, s.chain(afterHash, p.entries), nil
}

// chainStep is how many entries are hashed at once: a third of a millisecond.
const chainStep = 128

// chain is the hash after entries. It gives the processor up between steps: where there is only one,
// logins would wait for the whole of each batch while a backlog is drained. To yield is not enough, since
// the runtime looks for packets only when nothing else can run.
func (s *Store) chain(head journal.Hash, entries []verify.RawEntry) journal.Hash {
	for i, e := range entries {
		if i%chainStep == chainStep-1 {
			pause(s.ctx, 50*time.Microsecond)
		}
		head = journal.Chain(head, e.Raw)
	}
	return head
}

// HashAt returns the chain's hash at a seq that is not trimmed: AckedHash chained
// over the entries after it. ErrTrimmed also when the seq was acknowledged, and
// entries up to it trimmed, while it was looked for.
func (s *Store) HashAt(seq uint64) (journal.Hash, error) {
	var epoch, acked uint64
	var hash journal.Hash
	s.View(func(st *fsm.State) { epoch, acked, hash = st.Epoch, st.Acked, st.AckedHash })
	if seq < acked {
		return hash, fmt.Errorf("%w: hash at %d, acknowledged up to %d", ErrTrimmed, seq, acked)
	}
	if seq == acked {
		return hash, nil
	}
	at := acked
	a := s.live.Load().adapter
	err := a.segments.read(epoch, acked+1, func(e verify.RawEntry) (bool, error) {
		if e.Seq > seq {
			return false, nil
		}
		hash, at = journal.Chain(hash, e.Raw), e.Seq
		return true, nil
	})
	if err == nil && at != seq {
		err = fmt.Errorf("edge/store: no entry %d, the ledger ends at %d", seq, at)
	}
	return hash, a.noted(err)
}
