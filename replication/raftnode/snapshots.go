package raftnode

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

const (
	snapshotDir  = "snapshots"
	unfinishedAs = ".tmp"

	snapshotState = "state.bin" // raft's name for the state in a snapshot's folder

	// retainAll has raft list all snapshots and remove none: see reap.
	retainAll = 1 << 30
)

// snapshots is raft's file store behind a disk.Layer. A snapshot that cannot be
// written loses nothing, for the log is kept until there is one; but what was
// written of it must go, or a full disk only gets fuller.
type snapshots struct {
	*raft.FileSnapshotStore
	dir    string
	retain int
	disk   *disk.Layer
	log    *slog.Logger
	before func(io.Reader) (io.ReadCloser, int64, error) // see Config.Before
	start  string                                        // the newest that was whole when the node was started
	stored atomic.Uint64

	mu      sync.Mutex
	writing map[string]bool // folders of those that are being written
	// sent are those that are open, or were just now: then until when who was sent one is
	// given to take what follows it from the log.
	sent map[*opened]time.Time
}

func openSnapshots(dir string, retain int, layer *disk.Layer, log *slog.Logger) (*snapshots, error) {
	s := &snapshots{dir: filepath.Join(dir, snapshotDir), retain: retain, disk: layer, log: log, writing: map[string]bool{}, sent: map[*opened]time.Time{}}
	var err error
	if s.FileSnapshotStore, err = raft.NewFileSnapshotStoreWithLogger(dir, retainAll, newHCLog(log, "snapshot")); err != nil {
		return nil, fmt.Errorf("raftnode: snapshots in %s: %w", dir, err)
	}
	return s, s.clean()
}

// clean removes what is left of snapshots that nobody goes on with.
func (s *snapshots) clean() error {
	unfinished, err := filepath.Glob(filepath.Join(s.dir, "*"+unfinishedAs))
	for _, path := range unfinished {
		if !s.writing[path] {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}
	if err != nil {
		return fmt.Errorf("raftnode: remove an unfinished snapshot: %w", err)
	}
	return nil
}

// ended is told of a snapshot that counts, or of which nothing is to be left. Raft may keep the
// file of one that it could not write open: so that goes empty.
func (s *snapshots) ended(path string, counts bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.writing, path)
	if counts {
		return nil
	}
	_ = os.Truncate(filepath.Join(path, snapshotState), 0) // it may be gone
	return os.RemoveAll(path)
}

// Create implements raft.SnapshotStore.
func (s *snapshots) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var sink raft.SnapshotSink
	err := s.disk.Try(disk.Create, s.dir, func() (err error) {
		last, _ := SnapshotBytes(filepath.Dir(s.dir)) // 0: nobody knows
		if err := s.room(last); err != nil {
			return err
		}
		sink, err = s.FileSnapshotStore.Create(v, index, term, c, at, t)
		return err
	})
	if err != nil {
		return nil, errors.Join(err, s.clean())
	}
	path := filepath.Join(s.dir, sink.ID()+unfinishedAs)
	s.writing[path] = true
	return &snapshotSink{SnapshotSink: sink, of: s, path: path, disk: s.disk}, nil
}

// room refuses a snapshot for which there is none: it would fail in the middle, and until then
// take the room of what the log and the state machine write.
func (s *snapshots) room(needs uint64) error {
	free, _, err := s.disk.Free()
	if err == nil && needs > free {
		err = fmt.Errorf("a snapshot needs about %d octets, %d are free: %w", needs, free, syscall.ENOSPC)
	}
	return err
}

// takes tells whether there is room for what the leader sends.
func (s *snapshots) takes(octets uint64) error {
	return s.disk.Try(disk.Create, s.dir, func() error { return s.room(octets) })
}

// List implements raft.SnapshotStore. Raft would restore the next when a snapshot is not
// restored; the log was found to lead on from start, not from those before it.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	all, err := s.FileSnapshotStore.List()
	all = all[:min(len(all), s.retain)]
	if i := slices.IndexFunc(all, func(m *raft.SnapshotMeta) bool { return m.ID == s.start }); i >= 0 {
		all = all[:i+1]
	}
	return all, err
}

// reap removes the snapshots beyond those that are retained. The new one counts also when that
// fails: the next one tries again.
func (s *snapshots) reap() {
	all, err := s.FileSnapshotStore.List()
	if err != nil {
		s.log.Error("raft: old snapshots keep their room", "err", err)
	}
	for _, m := range all[min(len(all), s.retain):] {
		_ = s.disk.Shed(filepath.Join(s.dir, m.ID)) // which tells
	}
}

// Open implements raft.SnapshotStore. Raft sends another node as many octets as the meta
// data says; for this node's own state it calls Open too, and reads what ownPart leaves.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, own, err := s.FileSnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	if s.before == nil {
		return meta, s.sending(&opened{index: meta.Index, own: own}), nil
	}
	f, err := os.Open(filepath.Join(s.dir, id, snapshotState))
	if err != nil {
		return nil, nil, errors.Join(err, own.Close())
	}
	before, size, err := s.before(f)
	_ = f.Close() // only read
	whole := *meta
	whole.Size += size
	return &whole, s.sending(&opened{index: meta.Index, own: own, before: before, err: err}), nil
}

func (s *snapshots) sending(o *opened) *opened {
	s.mu.Lock()
	defer s.mu.Unlock()
	o.of, o.began, s.sent[o] = s, time.Now(), time.Time{}
	return o
}

// followed is the last entry of the oldest snapshot that is being sent, or was just now; none is:
// the highest number.
func (s *snapshots) followed() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	oldest := uint64(math.MaxUint64)
	for o, until := range s.sent {
		if !until.IsZero() && time.Now().After(until) {
			delete(s.sent, o)
			continue
		}
		oldest = min(oldest, o.index)
	}
	return oldest
}

// opened is a snapshot as another node needs it.
type opened struct {
	of     *snapshots
	began  time.Time
	index  uint64
	own    io.ReadCloser
	before io.ReadCloser // nil: nothing
	err    error         // why that is not known: only this node can use the snapshot
}

// Read implements io.Reader.
func (o *opened) Read(b []byte) (int, error) {
	if o.err != nil {
		return 0, o.err
	}
	if o.before != nil {
		n, err := o.before.Read(b)
		if !errors.Is(err, io.EOF) {
			return n, err
		}
		o.err = o.before.Close()
		o.before = nil
		return n, o.err
	}
	return o.own.Read(b)
}

// Close implements io.Closer.
func (o *opened) Close() error {
	o.of.mu.Lock()
	o.of.sent[o] = time.Now().Add(time.Since(o.began))
	o.of.mu.Unlock()
	err := o.own.Close()
	if o.before != nil {
		err = errors.Join(err, o.before.Close())
	}
	return err
}

// ownPart is what this node restores of a snapshot that raft has opened, and the last entry in it.
func ownPart(from io.ReadCloser) (own io.ReadCloser, index uint64) {
	if wrapped, ok := from.(raft.ReadCloserWrapper); ok {
		if o, ok := wrapped.WrappedReadCloser().(*opened); ok {
			return struct {
				io.Reader
				io.Closer
			}{o.own, from}, o.index
		}
	}
	return from, 0
}

const (
	// writeEach is how many octets of a snapshot are given to the disk together, and
	// syncEach how many are synced. Hundreds of megabytes at the end would keep the log
	// waiting behind them; and so would each sync, if the file system's journal had
	// to wait for what it had not begun to write.
	writeEach = 1 << 20
	syncEach  = 16 << 20
)

type snapshotSink struct {
	raft.SnapshotSink
	of        *snapshots
	path      string
	disk      *disk.Layer
	written   int64
	unwritten int
	unsynced  int
	closed    bool
}

// Write implements io.Writer.
func (s *snapshotSink) Write(b []byte) (n int, err error) {
	err = s.disk.Try(disk.Write, s.path, func() error {
		n, err = s.SnapshotSink.Write(b)
		return err
	})
	s.unsynced += n
	if s.unwritten += n; err != nil || s.unwritten < writeEach {
		return n, err
	}
	return n, s.disk.Try(disk.Sync, s.path, s.sync)
}

// sync brings to the disk what was written so far; only Close makes it count.
func (s *snapshotSink) sync() error {
	f, err := os.OpenFile(filepath.Join(s.path, snapshotState), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	err = disk.SyncRange(f, s.written, int64(s.unwritten))
	if err == nil {
		err = disk.Forget(f, s.written, int64(s.unwritten))
	}
	s.written, s.unwritten = s.written+int64(s.unwritten), 0
	if err == nil && s.unsynced >= syncEach {
		s.unsynced = 0
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// Close implements raft.SnapshotSink: the snapshot is synced and counts, or
// nothing of it is left.
func (s *snapshotSink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	if err := s.disk.Try(disk.Sync, s.path, s.SnapshotSink.Close); err != nil {
		// Cancel: the operation may not have come to closing the file.
		return errors.Join(err, s.SnapshotSink.Cancel(), s.of.ended(s.path, false))
	}
	s.of.stored.Add(1)
	s.of.reap()
	return s.of.ended(s.path, true)
}

// Cancel implements raft.SnapshotSink.
func (s *snapshotSink) Cancel() error {
	if s.closed {
		return nil
	}
	s.closed = true
	err := s.SnapshotSink.Cancel() // fails where the disk is full
	if gone := s.of.ended(s.path, false); gone != nil {
		return errors.Join(err, gone)
	}
	return nil
}
