package store

import (
	"errors"
	"fmt"

	"meridian/edge/fsm"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// markEach is how many entries lie between two marks at most: what is altered is told
// that closely.
const markEach = 1024

// mark is the hash of the ledger's chain at an entry.
type mark struct {
	seq  uint64
	hash journal.Hash
}

// next is the mark of the entry behind it.
func (m mark) next(raw []byte) mark { return mark{m.seq + 1, journal.Chain(m.hash, raw)} }

// named are the entries that a snapshot needs and does not hold: those that the centre
// had not acknowledged. They lie in the node's segments.
type named struct {
	epoch uint64
	after mark   // the last that was acknowledged
	marks []mark // those after it, the last entry's included
}

// end is the mark of the last entry.
func (n *named) end() mark {
	if len(n.marks) == 0 {
		return n.after
	}
	return n.marks[len(n.marks)-1]
}

// namedBy are the entries that a state needs, with the marks that are known of them;
// head is the ledger's.
func namedBy(s *fsm.State, known named) (n named, head mark) {
	n, head = named{epoch: max(s.Epoch, 1), after: mark{s.Acked, s.AckedHash}}, mark{s.Seq, s.Head}
	if known.epoch != n.epoch {
		return n, head
	}
	for _, m := range known.marks {
		if m.seq > n.after.seq && m.seq <= head.seq {
			n.marks = append(n.marks, m)
		}
	}
	return n, head
}

func (n *named) encode() []byte {
	var w canon.Writer
	w.Uvarint(n.epoch)
	w.Uvarint(n.after.seq)
	w.Hash(n.after.hash)
	w.Uvarint(uint64(len(n.marks)))
	at := n.after.seq
	for _, m := range n.marks {
		w.Uvarint(m.seq - at)
		w.Hash(m.hash)
		at = m.seq
	}
	return w.B
}

func decodeNamed(b []byte) (n named, err error) {
	r := canon.NewReader(b)
	n.epoch, n.after = r.Uvarint(), mark{r.Uvarint(), r.Hash()}
	n.marks = make([]mark, r.Count(1+len(journal.Hash{})))
	at := n.after.seq
	for i := range n.marks {
		more := r.Uvarint()
		if at += more; more == 0 || at < more {
			r.Fail("mark %d does not lie behind the one before", i)
		}
		n.marks[i] = mark{at, r.Hash()}
	}
	return n, r.Close()
}

// name reads the entries back that have come since the last mark, up to the ledger's
// head, and marks them: what the log made of them is on the disk as it was made.
func (s *segments) name(n *named, head mark) error {
	at, marked := n.end(), n.end().seq
	err := s.read(n.epoch, at.seq+1, func(e verify.RawEntry) (bool, error) {
		if at.seq == head.seq {
			return false, nil
		}
		at = at.next(e.Raw)
		if at.seq == head.seq || at.seq-marked == markEach {
			n.marks, marked = append(n.marks, at), at.seq
		}
		return true, nil
	})
	if err == nil && at != head {
		err = fmt.Errorf("entries up to %d are not those that the log made up to %d", at.seq, head.seq)
		if at.seq == head.seq {
			err = contradiction{err}
		}
		err = s.contradicts(n.epoch, n.after.seq+1, err)
	}
	return err
}

// check refuses segments that lack entries which a snapshot names, or have others in
// their place. fn, if there is one, is given each.
func (s *segments) check(n *named, fn func(verify.RawEntry)) error {
	at, i := n.after, 0
	if len(n.marks) == 0 {
		return nil
	}
	err := s.read(n.epoch, at.seq+1, func(e verify.RawEntry) (bool, error) {
		if fn != nil {
			fn(e)
		}
		if at = at.next(e.Raw); at.seq == n.marks[i].seq {
			if at != n.marks[i] {
				first := n.after.seq + 1
				if i > 0 {
					first = n.marks[i-1].seq + 1
				}
				return false, s.contradicts(n.epoch, first, contradiction{fmt.Errorf("entries %d to %d are others than those which the snapshot names", first, at.seq)})
			}
			i++
		}
		return i < len(n.marks), nil
	})
	if errors.Is(err, ErrTrimmed) || err == nil && i < len(n.marks) {
		err = s.contradicts(n.epoch, at.seq+1, fmt.Errorf("it lacks entries %d to %d, which the snapshot names", at.seq+1, n.end().seq))
	}
	return err
}

// contradiction is damage that is no rot and no misread: the entries are as they were sealed,
// and are not those that the log made.
type contradiction struct{ error }

// contradicts is the damage of the file that has an entry, or should have it.
func (s *segments) contradicts(epoch, seq uint64, err error) error {
	of, fault := s.of(epoch)
	if fault != nil {
		return errors.Join(fault, err)
	}
	defer of.mu.Unlock()
	path := of.dir
	for i, f := range of.files {
		if i == 0 || f.frames[0].first <= seq {
			path = f.path
		}
	}
	return damaged(path, err)
}
