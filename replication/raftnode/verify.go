package raftnode

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// verified is the store with the leader's checksums in it: at every so many entries the
// leader writes into the log what those before it sum up to, and each member reads them
// back from its disk in the background and compares. What does not open by its seal is
// found without it; this finds that a member holds other entries than the leader wrote.
type verified struct {
	*store
	each    uint64
	running span      // of the entries since the last checkpoint; raft stores from one goroutine
	since   time.Time // of that checkpoint
	check   chan checkpoint
	hurry   chan struct{} // another checkpoint waits, or the log is closed
	done    sync.WaitGroup

	mu    sync.Mutex
	found Verification
}

// checkpoint is an entry with the sum of those before it.
type checkpoint struct {
	raft.Log
	took time.Duration // to store them
}

// slowestReading is how long reading back is drawn out at most.
const slowestReading = time.Second

func newVerified(s *store, each uint64) *verified {
	v := &verified{store: s, each: each, since: time.Now(), check: make(chan checkpoint, 1), hurry: make(chan struct{}, 1)}
	v.done.Go(func() {
		for l := range v.check {
			v.compare(l)
		}
	})
	return v
}

// StoreLog implements raft.LogStore.
func (v *verified) StoreLog(l *raft.Log) error { return v.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore. A checkpoint that has no sum yet gets this node's:
// raft replicates an entry as its leader has stored it.
func (v *verified) StoreLogs(logs []*raft.Log) error {
	running := v.running
	var summed []raft.Log
	for _, l := range logs {
		if v.each > 0 && l.Type == raft.LogCommand && l.Index%v.each == 0 && len(l.Extensions) == 0 && running.next == l.Index {
			l.Extensions = running.append(nil)
		}
		if v.each > 0 && len(l.Extensions) > 0 {
			summed = append(summed, raft.Log{Index: l.Index, Term: l.Term, Extensions: l.Extensions})
			running = span{}
		}
		running.add(l)
	}
	if err := v.store.StoreLogs(logs); err != nil {
		return err
	}
	v.running = running
	for _, l := range summed {
		took := time.Since(v.since)
		v.since = time.Now()
		select {
		case v.check <- checkpoint{l, took}:
			select {
			case v.hurry <- struct{}{}:
			default:
			}
		default: // the disk is slower than the log grows
			v.note(func(f *Verification) { f.Skipped++ })
		}
	}
	return nil
}

// Close ends the comparing; the store's owner closes the store.
func (v *verified) Close() error {
	close(v.hurry)
	close(v.check)
	v.done.Wait()
	return nil
}

// compare reads back the entries that a checkpoint sums up, in three quarters of the time that it took to
// store them. All members come to it at once: at full speed it would hold commands up for tens of milliseconds.
func (v *verified) compare(checkpoint checkpoint) {
	want, known := readSpan(checkpoint.Extensions)
	if !known {
		v.note(func(f *Verification) { f.Unknown++ })
		return
	}
	var is span
	var l raft.Log
	due, step := time.Now(), min(checkpoint.took/4*3, slowestReading)/time.Duration(v.each)
	for i := want.first; i < checkpoint.Index; i++ {
		if due = due.Add(step); time.Until(due) > 5*time.Millisecond && len(v.check) == 0 { // each waking costs as much as an entry
			select {
			case <-time.After(time.Until(due)):
			case <-v.hurry:
			}
		}
		if err := v.GetLog(i, &l); err != nil { // a snapshot has it, or another leader took it back
			v.note(func(f *Verification) { f.Skipped++ })
			return
		}
		is.add(&l)
	}
	switch err := v.GetLog(checkpoint.Index, &l); {
	case is.sum == want.sum:
		v.note(func(f *Verification) { f.Ranges++ })
	case err != nil || l.Term != checkpoint.Term: // it was taken back meanwhile, with some of those before it
		v.note(func(f *Verification) { f.Skipped++ })
	default:
		v.note(func(f *Verification) {
			f.Differ++
			f.Err = fmt.Errorf("%w: entries %d to %d sum up to %016x, the leader wrote %016x", ErrLogDiffers, want.first, checkpoint.Index-1, is.sum, want.sum)
		})
	}
}

func (v *verified) note(what func(*Verification)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	what(&v.found)
}

// Verification is what reading the log back has shown since the start.
type Verification struct {
	Ranges  uint64 // read back and equal
	Skipped uint64 // not there any more, or the disk was too slow
	Unknown uint64 // summed up by a method that this version does not know
	Differ  uint64 // other than the leader wrote
	Err     error  // wraps ErrLogDiffers: the newest of those
}

// Verification reads what was found.
func (n *Node) Verification() Verification {
	n.verified.mu.Lock()
	defer n.verified.mu.Unlock()
	return n.verified.found
}

// sumMethod is how a span sums up entries, and the first octet of what a checkpoint holds.
// Whoever changes what add does takes another number: members of two versions read each
// other's logs. Of 3 are the sums of raft-wal's verifier, which does not say what it summed.
const sumMethod = 1

// span is a stretch of the log and what its entries sum up to.
type span struct {
	first, next uint64 // next is behind the last; 0: nothing yet
	sum         uint64
}

// add takes the next entry in, or begins anew with one that does not follow: another leader
// took back what was there. Extensions do not count: each member may have its own.
func (s *span) add(l *raft.Log) {
	if s.next != l.Index {
		*s = span{first: l.Index}
	}
	s.next = l.Index + 1
	if l.Index == 1 && l.Type == raft.LogConfiguration {
		return // each founder writes its own
	}
	head := make([]byte, 0, 25)
	for _, n := range [...]uint64{l.Index, l.Term, uint64(len(l.Data))} {
		head = binary.BigEndian.AppendUint64(head, n)
	}
	head = append(head, byte(l.Type))
	// Two checksums for which processors have instructions: a sum of 64 bits octet by octet
	// would be a tenth of what a log entry costs.
	one, other := uint32(s.sum>>32), uint32(s.sum)
	one = crc32.Update(crc32.Update(one, castagnoli, head), castagnoli, l.Data)
	other = crc32.Update(crc32.Update(other, crc32.IEEETable, head), crc32.IEEETable, l.Data)
	s.sum = uint64(one)<<32 | uint64(other)
}

func (s span) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(append(b, sumMethod), s.first)
	return binary.BigEndian.AppendUint64(b, s.sum)
}

// readSpan reads what a checkpoint holds; not known: by another method.
func readSpan(b []byte) (s span, known bool) {
	if len(b) != 17 || b[0] != sumMethod {
		return s, false
	}
	return span{first: binary.BigEndian.Uint64(b[1:]), sum: binary.BigEndian.Uint64(b[9:])}, true
}
