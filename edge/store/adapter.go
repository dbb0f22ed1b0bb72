package store

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/raftnode"
)

// adapter is the raft.FSM: it decodes, applies and stores what came out. There is
// no rule in it.
type adapter struct {
	node     string
	dir      string // of the node
	retained int    // snapshots; an older one that could not be removed keeps no entries
	levels   levels // that this node can do
	segments *segments
	changed  func(feed, acked bool)
	heads    *heads
	written  func(...verify.RawEntry) // is told of new entries; may be nil
	spawn    func(func())             // runs something that the store waits for when it closes
	damage   atomic.Pointer[error]    // see noted
	hurt     func(error)              // is told of it

	snapshotFailed func(error)
	writing        *atomic.Bool // a snapshot
	unread         unread
	entries        entryReader   // raft applies from one goroutine
	level          atomic.Uint64 // of the state
	receipts       Receipts
	receipt        fsm.Receipt // scratch

	mu      sync.RWMutex
	state   *fsm.State
	applied uint64     // the last log entry that was applied to it; 0: none
	named   named      // by the newest snapshot
	held    *holdMeter // by snapshots

	auditMu sync.Mutex
	audit   *verify.EdgeReport
}

// Apply implements raft.FSM.
func (a *adapter) Apply(l *raft.Log) any { return a.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM. A log entry that no version can read ends
// the process: going on would make this replica differ from its peers. When the disk
// has failed, or holds other entries than the log makes, or an entry needs another
// version, nothing is applied any more and the results are that error. What is
// committed is applied when the files are opened anew, or by the version that can.
func (a *adapter) ApplyBatch(logs []*raft.Log) []any {
	results := make([]any, len(logs))
	if err := a.unfit(); err != nil {
		return fill(results, err)
	}
	before, acked := a.state.RegistryVersion(), a.state.Acked // which nobody else changes
	var err error
	for i, l := range logs {
		if l.Type == raft.LogCommand && err == nil {
			results[i], err = a.applyLocked(l)
		}
	}
	a.level.Store(a.state.Level)
	epoch, nowAcked := a.state.Epoch, a.state.Acked
	feed := a.state.RegistryVersion() != before
	if err != nil {
		return fill(results, err)
	}
	if nowAcked != acked {
		a.segments.trim(epoch, nowAcked)
	}
	a.changed(feed, nowAcked != acked)
	return results
}

// applyLocked holds the state for one log entry only: a node that was just started has
// hundreds to catch up with, and others read the state meanwhile.
func (a *adapter) applyLocked(l *raft.Log) ([]command.Result, error) {
	commands, err := a.read(l)
	if err != nil {
		return nil, err
	}
	a.mu.Lock()
	results, err := a.applyEntry(l.Index, commands)
	entries := a.state.TakeEntries()
	a.applied = l.Index
	a.mu.Unlock()
	if err == nil {
		err = a.keep(entries)
	}
	return results, err
}

func fill(results []any, err error) []any {
	for i := range results {
		results[i] = err
	}
	return results
}

// unfit is why this replica applies nothing more, nil while it does.
func (a *adapter) unfit() error {
	if damage := a.damage.Load(); damage != nil {
		return *damage
	}
	return a.segments.disk.Err()
}

// keep appends entries to the segments. The error is the disk's, or that it holds
// other entries.
func (a *adapter) keep(entries []verify.RawEntry) error {
	if a.written != nil {
		a.written(entries...)
	}
	return a.onlyDisk(a.noted(a.segments.append(entries)))
}

// noted keeps an error that says the segments were altered, or this version does not
// fit: from then on this replica applies nothing.
func (a *adapter) noted(err error) error {
	if (errors.Is(err, ErrDamaged) || errors.Is(err, ErrVersion)) && a.damage.CompareAndSwap(nil, &err) {
		a.hurt(err)
	}
	return err
}

// notedOf is noted of entries that somebody asked for. Those of an epoch that had ended before
// the newest snapshot are needed by no replica: it goes on without them.
func (a *adapter) notedOf(epoch uint64, err error) error {
	a.mu.RLock()
	idle := max(epoch, 1) < a.named.epoch
	a.mu.RUnlock()
	if idle {
		return err
	}
	return a.noted(err)
}

// onlyDisk returns an error of the disk, which is opened anew, or of what lies on
// it, and panics with any other.
func (a *adapter) onlyDisk(err error) error {
	var fault *disk.Error
	if err != nil && !errors.As(err, &fault) && !errors.Is(err, ErrDamaged) {
		panic(fmt.Sprintf("edge/store: node %s cannot keep ledger entries: %v", a.node, err))
	}
	return err
}

// read decodes a log entry, also the feed's rows in it, which takes longer than to apply
// them: nobody waits for the state meanwhile.
func (a *adapter) read(l *raft.Log) ([]command.Command, error) {
	commands, err := a.entries.read(l.Data)
	if errors.Is(err, command.ErrUnknown) {
		return nil, a.noted(fmt.Errorf("%w: log index %d: %w", ErrVersion, l.Index, err))
	}
	if err == nil {
		err = a.noted(a.levels.allow(l.Index, commands))
	}
	if errors.Is(err, ErrVersion) {
		return nil, err
	}
	if err != nil {
		panic(fmt.Sprintf("edge/store: node %s stops at log index %d: %v", a.node, l.Index, err))
	}
	a.entries.readAhead(commands)
	return commands, nil
}

func (a *adapter) applyEntry(index uint64, commands []command.Command) ([]command.Result, error) {
	out := make([]command.Result, len(commands))
	for i, c := range commands {
		if i%fsm.WarmBatch == 0 && len(commands) > 1 {
			a.state.Warm(commands[i:])
		}
		var err error
		switch c := c.(type) {
		case *command.Audit:
			out[i] = a.state.Apply(c)
			err = a.report(index, c.Meta)
		case *command.Tick:
			turn := a.state.StateTurn()
			out[i] = a.state.Apply(c)
			err = a.head(index, a.state.StateTurn() != turn)
		case *command.Accounting:
			out[i] = a.applyAccounting(c)
		default:
			out[i] = a.state.Apply(c)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// head keeps where this replica stands after a tick, with the hash of a part of the
// state when region time has come to its turn. The part is hashed while commands go
// on, unless the one before still is: a replica that replays its log has many turns.
func (a *adapter) head(index uint64, withState bool) error {
	if a.state.Epoch == 0 {
		return nil
	}
	h := a.state.HeadAt(a.node, index)
	if !withState {
		a.heads.add(h)
		return nil
	}
	if err := a.keep(a.state.TakeEntries()); err != nil {
		return err
	}
	began := time.Now()
	frozen := a.state.FreezePart(&h)
	if !a.heads.begin(h) {
		h.State = frozen.Hash(unguarded{})
		frozen.Thaw()
		a.heads.count(time.Since(began))
		a.heads.add(h)
		return nil
	}
	held := &held{guard: a.mu.RLocker(), sum: time.Since(began)}
	a.spawn(func() {
		state := frozen.Hash(held)
		a.mu.Lock()
		frozen.Thaw()
		a.mu.Unlock()
		a.heads.count(held.sum)
		a.heads.end(state)
	})
	return nil
}

// held is a guard that notes for how long it was held.
type held struct {
	guard sync.Locker
	began time.Time
	sum   time.Duration
}

// Lock implements fsm.Locker.
func (h *held) Lock() {
	h.guard.Lock()
	h.began = time.Now()
}

// Unlock implements fsm.Locker.
func (h *held) Unlock() {
	h.sum += time.Since(h.began)
	h.guard.Unlock()
	runtime.Gosched()
}

// unguarded is for who holds the state already.
type unguarded struct{}

// Lock implements fsm.Locker.
func (unguarded) Lock() {}

// Unlock implements fsm.Locker.
func (unguarded) Unlock() {}

// report keeps this replica's totals at an audit. Entries that this very run of
// Apply wrote are not in the segments yet: they are read when the report is.
func (a *adapter) report(index uint64, asked command.Meta) error {
	if err := a.keep(a.state.TakeEntries()); err != nil {
		return err
	}
	r := a.state.Report()
	r.Node, r.Index, r.AskedBy, r.AskedAt = a.node, index, asked.Node, asked.At
	a.auditMu.Lock()
	a.audit = &r
	a.auditMu.Unlock()
	return nil
}

// Snapshot implements raft.FSM: the state is noted now. It is written by Persist, while
// commands go on.
func (a *adapter) Snapshot() (raft.FSMSnapshot, error) {
	if err := a.unfit(); err != nil { // the state may be ahead of the segments
		return nil, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	began := time.Now()
	defer func() { a.held.note(time.Since(began)) }()
	s := &snapshot{
		state: a.state.Freeze(), guard: &a.mu, segments: a.segments, release: a.segments.pin(), held: a.held,
		written: a.keepNamed, failed: a.snapshotFailed, writing: a.writing,
	}
	s.named, s.head = namedBy(a.state, a.named)
	return s, nil
}

// keepNamed keeps the entries that snapshots on the disk name; known is what the newest
// of them does.
func (a *adapter) keepNamed(known named) error {
	a.mu.Lock()
	a.named = known
	a.mu.Unlock()
	var from place
	err := raftnode.PeekSnapshots(a.dir, a.retained, func(_ string, begins io.Reader) error {
		h, err := readHeader(begins, a.segments.ring)
		if err != nil { // it may be read at the next start
			h.epoch, h.after.seq = known.epoch, 0
		}
		if first := h.after.seq + 1; h.epoch > from.epoch || h.epoch == from.epoch && first < from.seq {
			from = place{h.epoch, first}
		}
		return nil
	})
	if err == nil {
		a.segments.need(from)
	}
	return err
}

// Restore implements raft.FSM. The entries that the snapshot names are in the segments,
// or came before it, from another node.
func (a *adapter) Restore(rc io.ReadCloser) error {
	return a.noted(errors.Join(a.restore(bufio.NewReaderSize(rc, 1<<16)), rc.Close()))
}

func (a *adapter) restore(from *bufio.Reader) error {
	sent, err := a.takeCarried(from)
	if err != nil {
		return err
	}
	h, err := readHeader(from, a.segments.ring)
	if err != nil {
		return err
	}
	known := h.named
	if epoch, _ := a.segments.end(); sent && h.epoch < epoch { // it ended: those that are acknowledged are gone, and not taken in again
		known.marks = nil
	}
	held := make(chan error, 1)
	go func() { held <- a.segments.check(&known, nil) }() // which takes as long as the state
	state, err := readState(from, a.segments.ring, &h.named)
	if err := errors.Join(err, <-held); err != nil {
		return err
	}
	if err := a.levels.allowState(state); err != nil {
		return err
	}
	if err := a.segments.goOnAfter(state.Epoch, state.Acked); err != nil {
		return err
	}
	a.mu.Lock()
	a.state = state
	a.mu.Unlock()
	a.level.Store(state.Level)
	a.changed(true, true)
	return a.keepNamed(known)
}
