package store

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/forward"
)

const (
	// lentBytes is about what one answer has of entries.
	lentBytes = 1 << 20
	// lentTimeout is how long another node may take for it.
	lentTimeout = 5 * time.Second
	// askAgain is the wait before nodes are asked again that did not answer.
	askAgain = time.Second
)

// errRots is the disk's failure when it gives other than was written.
var errRots = errors.New("ledger entries do not read as they were written: what is lost is taken from the other nodes; the log names the file")

// hurt takes notice of damage: the files are opened anew, and mended first.
func (s *Store) hurt(err error) {
	if errors.Is(err, ErrVersion) {
		s.damage.CompareAndSwap(nil, &err)
		return
	}
	s.cfg.Logger.Error("the ledger on this node's disk is damaged", "error", err)
	_ = s.disk.Do(disk.Read, s.segmentsDir(), func() error { return errRots })
}

func (s *Store) segmentsDir() string { return filepath.Join(s.cfg.Raft.Dir, "segments") }

// heal mends the segments of a stopped replica. Its error is the damage itself where nothing
// can be done about it. It waits that long for each node that may have what lacks and does not
// answer; 0: until ctx ends.
func (s *Store) heal(ctx context.Context, damage error, wait time.Duration) error {
	h := s.shelve()
	n, err := s.namedOffline()
	if err != nil { // then the log may not make again what follows
		h.named.Store(&nothingMade)
		return fmt.Errorf("%w: the ledger's segments are not mended before: %v", err, damage)
	}
	h.named.Store(&place{n.epoch, n.end().seq})
	newest, err := newestEpoch(s.segmentsDir())
	if err != nil {
		return err
	}
	amiss := 0
	for epoch := max(n.epoch, 1); epoch <= max(newest, n.epoch); epoch++ {
		m := mending{
			root: s.segmentsDir(), epoch: epoch, dir: epochDir(s.segmentsDir(), epoch), ring: s.cfg.Ring, disk: s.disk.Apart(), maxSize: s.cfg.SegmentBytes,
			marks:  append([]mark{n.after}, n.marks...),
			borrow: func(after, upTo mark) ([]verify.RawEntry, error) { return s.borrow(ctx, wait, epoch, after, upTo) },
		}
		err := m.run()
		s.healed.Add(uint64(m.lent))
		if errors.Is(err, errLost) {
			return fmt.Errorf("%w: %w", damage, err)
		} else if err != nil {
			return err
		}
		if amiss += len(m.amiss); len(m.amiss) > 0 {
			s.cfg.Logger.Warn("the ledger's segments are whole again", "files", m.amiss, "entries_of_other_nodes", m.lent)
		}
		n = named{}
	}
	if amiss == 0 {
		if errors.As(damage, new(contradiction)) {
			return damage
		}
		s.cfg.Logger.Warn("the ledger's segments read as they were written now: the disk had given something else", "error", damage)
	}
	s.mended.Add(1)
	return nil
}

// namedOffline is what the newest snapshot names, if all but the segments is whole. One that
// another node sent has these entries before it: with it they are put back.
func (s *Store) namedOffline() (n named, err error) {
	o, err := s.lock.Offline(s.cfg.Ring)
	if err != nil {
		return n, err
	}
	if _, rc, ok := o.Snapshot(); ok {
		var h header
		h, err = readHeader(rc, s.cfg.Ring)
		if n = h.named; h.carried {
			n = named{epoch: h.epoch}
		}
		err = errors.Join(err, rc.Close())
	}
	return n, errors.Join(err, o.Damage(), o.Close())
}

// borrow gets the entries between two marks. As long as a node does not answer that may have
// what nobody gives, it is asked again.
func (s *Store) borrow(ctx context.Context, wait time.Duration, epoch uint64, after, upTo mark) ([]verify.RawEntry, error) {
	began := time.Now()
	for told := false; ; told = true {
		entries, silent, why := s.assemble(ctx, epoch, after, upTo)
		if why == nil {
			return entries, nil
		}
		if !silent {
			return nil, fmt.Errorf("%w: %w", errLost, why)
		}
		if !told {
			s.cfg.Logger.Warn("the ledger's segments wait for other nodes", "error", why)
		}
		if wait > 0 && time.Since(began) >= wait || !pause(ctx, askAgain) {
			return nil, fmt.Errorf("%w: %w: start this node again while the others run", ErrSegments, why)
		}
	}
}

// others are the region's nodes that may be asked.
func (s *Store) others() []string {
	if s.cfg.Others == nil {
		return nil
	}
	return s.cfg.Others()
}

// assemble puts the entries between two marks together: each node may lack some of them, and
// this one may have some behind what it has lost. What does not lead from the one mark to the
// other is not taken; then another node is asked first. silent: one did not answer that may
// have what lacks.
func (s *Store) assemble(ctx context.Context, epoch uint64, after, upTo mark) (out []verify.RawEntry, silent bool, err error) {
	nodes := append(s.others(), s.cfg.Raft.NodeID)
	if gave := slices.Index(nodes, s.shelf.Load().gave); gave > 0 { // others may not answer for long
		nodes = slices.Concat(nodes[gave:], nodes[:gave])
	}
	for i := range nodes {
		order, at := slices.Concat(nodes[i:], nodes[:i]), after
		for out = nil; at.seq < upTo.seq; {
			list, by, mute, why := s.ask(ctx, order, forward.EntriesQuery{Epoch: epoch, From: at.seq + 1, To: upTo.seq})
			silent = silent || mute
			if why != nil {
				return nil, mute, fmt.Errorf("entries %d to %d cannot be read, and no other node gives them: %w", at.seq+1, upTo.seq, why)
			}
			for _, raw := range list {
				at = at.next(raw)
				out = append(out, verify.RawEntry{Epoch: epoch, Seq: at.seq, Raw: raw})
			}
			order = slices.Concat(order[by:], order[:by])
		}
		if at == upTo {
			return out, false, nil
		}
		err = fmt.Errorf("what the nodes have of entries %d to %d is not what the snapshot names", after.seq+1, at.seq)
	}
	return nil, silent, err
}

// ask gets entries from the first of the nodes that has the first of them. Half of the line's
// time is left to others.
func (s *Store) ask(ctx context.Context, nodes []string, q forward.EntriesQuery) (list [][]byte, by int, silent bool, err error) {
	var faults []error
	for i, node := range nodes {
		if node == s.cfg.Raft.NodeID {
			list, err = s.shelf.Load().lend(q)
		} else {
			began := time.Now()
			list, err = s.askNode(ctx, node, q)
			if len(list) > 0 {
				s.shelf.Load().gave = node
				pause(ctx, time.Since(began))
			}
		}
		if err == nil && len(list) > 0 {
			return list, i, silent, nil
		}
		if err == nil {
			err = fmt.Errorf("it has no entry %d yet", q.From)
		}
		silent = silent || !errors.Is(err, forward.ErrNoEntries)
		faults = append(faults, fmt.Errorf("node %s: %w", node, err))
	}
	return nil, 0, silent, errors.Join(faults...)
}

func (s *Store) askNode(ctx context.Context, node string, q forward.EntriesQuery) ([][]byte, error) {
	addr, ok := s.address(node)
	if !ok {
		return nil, errors.New("its address is not known")
	}
	ctx, cancel := context.WithTimeout(ctx, lentTimeout)
	defer cancel()
	return s.forward.Entries(ctx, addr, q)
}

// pause returns false when ctx ended before.
func pause(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Lend gives entries to a node whose disk has lost them: as many as fit into an answer.
// forward.ErrNoEntries: the first of them is gone here, or cannot be read either.
func (s *Store) Lend(q forward.EntriesQuery) (out [][]byte, err error) {
	if h := s.shelf.Load(); h != nil {
		h.asked.Store(time.Now().UnixNano())
		return h.lend(q)
	}
	a, size := s.live.Load().adapter, 0
	err = a.segments.read(q.Epoch, q.From, func(e verify.RawEntry) (bool, error) {
		if e.Seq > q.To || len(out) > 0 && size+len(e.Raw) > lentBytes {
			return false, nil
		}
		out, size = append(out, e.Raw), size+len(e.Raw)
		return true, nil
	})
	if err == nil || len(out) > 0 {
		return out, nil
	}
	if why := a.unfit(); why != nil && s.Damage() == nil { // its files are opened anew, or mended: later it may have them
		return nil, why
	}
	if err = a.notedOf(q.Epoch, err); errors.Is(err, ErrTrimmed) || errors.Is(err, ErrDamaged) {
		err = fmt.Errorf("%w: %w", forward.ErrNoEntries, err)
	}
	return nil, err
}
