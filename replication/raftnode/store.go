package raftnode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"go.etcd.io/bbolt"

	"meridian/replication/disk"
	"meridian/replication/seal"
)

const (
	// logAdditional prefixes what binds a sealed entry to its place.
	logAdditional = "raftlog/1"
	markFile      = "end.mark"
	// keptRoom bounds the memory that is kept to seal the next entries in.
	keptRoom = 4 << 20

	remedy = "empty this node's directory, remove it from the region and let it join anew; " +
		"if it is the only node, restore the directory from a copy"
)

// store is the log on disk: an engine's log whose entries are sealed, each
// bound to its index, term and type, and the mark of its end. It implements
// raft.LogStore, raft.StableStore and raft.MonotonicLogStore.
type store struct {
	logEngine // the stable store, FirstIndex, IsMonotonic
	ring      *seal.Ring
	mark      *mark
	disk      *disk.Layer
	termed    atomic.Bool   // a term was stored
	running   atomic.Bool   // raft has goroutines of its own: until then who opens the member takes an error
	cut       atomic.Bool   // its end was taken back, which raft only notes when it stores what comes instead: that needs no room
	command   atomic.Uint64 // the last one that the log had or has; before a snapshot that was there at the start: 0
	other     atomic.Uint64 // the same of entries that are no commands
	sealed    []byte        // of the entries that were stored last; the engines keep none of it
	counters  *counters

	owner   owner                   // set before running is
	overlap atomic.Pointer[overlap] // the newest
}

// counters are shared by the parts of a node; see Stats.
type counters struct {
	entriesStored, bytesStored, openFailures atomic.Uint64
	peersRefused, acceptsDropped             atomic.Uint64
}

func openStore(dir string, engine Engine, segmentBytes int, ring *seal.Ring, layer *disk.Layer, log *slog.Logger, c *counters) (_ *store, err error) {
	path := filepath.Join(dir, logDir)
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("raftnode: %w", err)
	}
	if err := layer.SyncDir(dir); err != nil { // which has the log's folder, and the snapshots'
		return nil, fmt.Errorf("raftnode: open log: %w", err)
	}
	m, err := openMark(filepath.Join(path, markFile), layer)
	if err != nil {
		return nil, err
	}
	e, err := openEngine(engine, path, segmentBytes, layer, log)
	if err != nil {
		return nil, errors.Join(err, m.close())
	}
	s := &store{logEngine: e, ring: ring, mark: m, disk: layer, counters: c}
	term, err := s.GetUint64(keyCurrentTerm)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: term in %s: %w; %s", ErrLogDamaged, path, err, remedy), s.Close())
	}
	s.termed.Store(term > 0)
	return s, nil
}

// logFault tells a log that cannot be read from a disk that does not work, and from a process or
// machine that has no more files or memory to open it with.
func logFault(path string, err error) error {
	var fault *disk.Error
	if errors.As(err, &fault) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM) {
		return fmt.Errorf("raftnode: open log: %w", err)
	}
	return fmt.Errorf("%w: %s: %w; %s", ErrLogDamaged, path, err, remedy)
}

// check refuses a log that lost entries it had stored, or whose entries do not
// open, and a term or vote that rotted. Entries up to snapshotIndex, of inTerm, are not
// needed to start and not read. It runs before raft does, which would panic.
func (s *store) check(snapshotIndex, inTerm uint64) error {
	first, err := s.FirstIndex()
	if err != nil {
		return fmt.Errorf("raftnode: %w", err)
	}
	last, err := s.LastIndex()
	if err != nil {
		return fmt.Errorf("raftnode: %w", err)
	}
	marked, err := s.mark.read()
	if err != nil {
		return err
	}
	if marked > max(last, snapshotIndex) {
		return fmt.Errorf("%w: the log ends at %d, but entries up to %d had been stored; %s", ErrLogDamaged, last, marked, remedy)
	}
	if last == 0 {
		return s.checkStable(inTerm)
	}
	if err := s.holdsKeys(); err != nil {
		return err
	}
	if first > snapshotIndex+1 {
		return fmt.Errorf("%w: the log starts at %d, the newest snapshot ends at %d; entries between are missing; %s",
			ErrLogDamaged, first, snapshotIndex, remedy)
	}
	var l raft.Log
	for i := max(first, snapshotIndex+1); i <= last; i++ {
		if err := s.GetLog(i, &l); err != nil {
			if errors.Is(err, seal.ErrUnknownKey) {
				return fmt.Errorf("%w: %w; if there never was such a key the log is damaged: %s", ErrWrongKeys, err, remedy)
			}
			return fmt.Errorf("%w: %w; %s", ErrLogDamaged, err, remedy)
		}
		inTerm = max(inTerm, l.Term)
		s.see(&l)
	}
	return s.checkStable(inTerm)
}

// see notes an entry. Raft stores from one goroutine.
func (s *store) see(l *raft.Log) {
	last := &s.other
	if l.Type == raft.LogCommand {
		last = &s.command
	}
	last.Store(max(last.Load(), l.Index))
}

// goOnAfter removes a log that ends before the newest snapshot, or has another entry at its end, of
// inTerm. Raft does it when it has restored what its leader sent: a node that died before has a gap
// there, behind which the log takes nothing, or what its leader overruled.
func (s *store) goOnAfter(snapshotIndex, inTerm uint64) error {
	last, err := s.LastIndex()
	if err != nil || last == 0 {
		return err
	}
	var l raft.Log
	if last >= snapshotIndex && (s.GetLog(snapshotIndex, &l) != nil || l.Term == inTerm) {
		return nil
	}
	return s.DeleteRange(0, last)
}

// GetLog implements raft.LogStore.
func (s *store) GetLog(index uint64, l *raft.Log) error {
	_ = s.synced(index) // else it is not found
	if err := s.logEngine.GetLog(index, l); err != nil {
		return err // raft compares with its own sentinel
	}
	plain, err := s.ring.OpenInPlace(l.Data, entryAdditional(index, l.Term, l.Type))
	if err == nil && l.Index != index {
		err = fmt.Errorf("%w: the log holds index %d at the place of %d", seal.ErrCorrupt, l.Index, index)
	}
	if err != nil {
		s.counters.openFailures.Add(1)
		return fmt.Errorf("raftnode: log entry %d, term %d: %w", index, l.Term, err)
	}
	l.Data = plain
	return nil
}

// isCommand tells whether the log holds a command at index, or cannot say.
func (s *store) isCommand(index uint64) bool {
	if index > s.command.Load() {
		return false
	}
	if index > s.other.Load() { // as nearly all are, and one may be a megabyte to read
		return true
	}
	var l raft.Log
	err := s.logEngine.GetLog(index, &l)
	return err == nil && l.Type == raft.LogCommand || err != nil && !errors.Is(err, raft.ErrLogNotFound)
}

// LastIndex implements raft.LogStore.
func (s *store) LastIndex() (uint64, error) {
	_ = s.synced(allEntries) // else it ends before them
	return s.logEngine.LastIndex()
}

// StoreLog implements raft.LogStore.
func (s *store) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore. It returns after the entries are synced, but for a leader's
// commands: see overlap.go.
func (s *store) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	if err := s.synced(allEntries); err != nil {
		return err
	}
	if err := s.disk.Room(); err != nil && !s.cut.Load() {
		return fmt.Errorf("raftnode: store entries from %d: %w", logs[0].Index, err)
	}
	sealed := make([]*raft.Log, len(logs))
	room := s.sealed[:0]
	for i, l := range logs {
		s.see(l)
		c := *l // the caller, and the cache above us, keep the clear text
		from := len(room)
		room = s.ring.SealOften(room, l.Data, entryAdditional(l.Index, l.Term, l.Type))
		c.Data = room[from:]
		sealed[i] = &c
	}
	if cap(room) <= keptRoom {
		s.sealed = room
	}
	if s.overlaps(logs) {
		s.writeBeside(sealed)
		return nil
	}
	return s.write(sealed)
}

// write appends sealed entries and syncs them.
func (s *store) write(sealed []*raft.Log) error {
	last := sealed[len(sealed)-1].Index
	if err := s.logEngine.StoreLogs(sealed); err != nil {
		return fmt.Errorf("raftnode: store entries %d to %d: %w", sealed[0].Index, last, s.broken(err))
	}
	s.cut.Store(false)
	s.counters.entriesStored.Add(uint64(len(sealed)))
	for _, l := range sealed {
		s.counters.bytesStored.Add(uint64(len(l.Data)))
	}
	return s.mark.write(last)
}

// DeleteRange implements raft.LogStore: the range is a prefix, a suffix, or all.
func (s *store) DeleteRange(low, high uint64) error {
	first, err := s.FirstIndex()
	if err != nil {
		return err
	}
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	if low <= last && high >= last {
		keep := uint64(0)
		if low > first {
			keep = low - 1
		}
		if err := s.mark.writeSync(keep); err != nil {
			return err
		}
		s.cut.Store(true)
	}
	if err := s.logEngine.DeleteRange(low, high); err != nil {
		err = s.broken(err)
		return fmt.Errorf("raftnode: delete entries %d to %d: %w", low, high, err)
	}
	return nil
}

// broken makes any failure of the log final: the write-ahead log itself does not
// know what it has on disk after one (a failed rotation is only logged there and
// shows as another error later).
func (s *store) broken(err error) error {
	var fault *disk.Error
	if errors.As(err, &fault) || errors.Is(err, wal.ErrClosed) || errors.Is(err, bbolt.ErrDatabaseNotOpen) {
		return err
	}
	return s.disk.Do(disk.Write, s.mark.f.Name(), func() error { return err })
}

// keyCurrentTerm is raft's name for its term in the stable store.
var keyCurrentTerm = []byte("CurrentTerm")

// SetUint64 implements raft.StableStore. Raft panics when it cannot store its
// term. The process has other work, and it is the owner that opens the member
// anew when the disk works, so only raft's goroutine ends here; what it had to
// answer, it answers with a refusal. A first term is set by Bootstrap, which
// takes an error.
func (s *store) SetUint64(key []byte, val uint64) error {
	err := s.setStable(key, binary.BigEndian.AppendUint64(nil, val))
	if !bytes.Equal(key, keyCurrentTerm) {
		return err
	}
	if err != nil && s.termed.Load() && s.running.Load() {
		runtime.Goexit()
	}
	s.termed.Store(s.termed.Load() || err == nil)
	return err
}

// Close closes the log and its mark.
func (s *store) Close() error {
	_ = s.synced(allEntries) // the disk's layer has the error
	return errors.Join(s.logEngine.Close(), s.mark.close())
}

func entryAdditional(index, term uint64, kind raft.LogType) []byte {
	b := make([]byte, 0, len(logAdditional)+17)
	b = append(b, logAdditional...)
	b = binary.BigEndian.AppendUint64(b, index)
	b = binary.BigEndian.AppendUint64(b, term)
	return append(b, byte(kind))
}
