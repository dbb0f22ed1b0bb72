package raftnode

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/types"

	"meridian/replication/disk"
)

const (
	metaFile  = "wal-meta" // two files, .1 and .2
	metaHead  = 8          // length and CRC-32 (Castagnoli) of what follows
	metaBlock = 4096       // a file's length is so many of these: it seldom changes, which makes a sync short
)

// walMeta is what the write-ahead log says of its files, with raft's term and vote: some kilobytes,
// held in memory and kept in two files that are written one after the other. A crash leaves one of
// them whole, and so does a sector that rots. raft-wal's own database is mapped into memory: where
// the disk does not give a page of it, the process ends.
type walMeta struct {
	disk *disk.Layer
	path string // without .1 and .2

	mu    sync.Mutex // held by what writes
	files []*os.File
	kept  atomic.Pointer[metaKept]
}

// metaKept is not changed once it is kept.
type metaKept struct {
	Number uint64                `json:"Number"` // of times that it was written
	State  types.PersistentState `json:"State"`
	Stable map[string][]byte     `json:"Stable"`
}

var _ types.MetaStore = (*walMeta)(nil)

func newWALMeta(dir string, layer *disk.Layer) *walMeta {
	return &walMeta{disk: layer, path: filepath.Join(dir, metaFile)}
}

// Load implements types.MetaStore. What is found is written again: it may never have come to the disk.
func (m *walMeta) Load(string) (types.PersistentState, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.files == nil {
		if err := m.open(); err != nil {
			return types.PersistentState{}, errors.Join(err, m.close())
		}
	}
	s := m.kept.Load().State
	s.Segments = slices.Clone(s.Segments)
	return s, nil
}

func (m *walMeta) open() error {
	var last metaKept
	var faults []error
	for _, name := range []string{m.path + ".1", m.path + ".2"} {
		f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		is, err := readMeta(f)
		if err != nil {
			faults = append(faults, fmt.Errorf("%s: %w", name, err))
		}
		if err == nil && is.Number > last.Number {
			last, m.files = is, append(m.files, f) // written last: it may be the only whole one
		} else {
			m.files = append([]*os.File{f}, m.files...)
		}
	}
	if logs, err := filepath.Glob(filepath.Join(filepath.Dir(m.path), "*.wal")); err != nil || last.Number == 0 && len(logs) > 0 {
		return errors.Join(append(faults, err)...) // no file of the log is made before these are whole
	}
	if err := m.write(last); err != nil {
		return err
	}
	return m.disk.SyncDir(filepath.Dir(m.path))
}

func readMeta(f *os.File) (is metaKept, err error) {
	b, err := io.ReadAll(f)
	if err != nil {
		return is, err
	}
	if len(b) < metaHead {
		return is, errors.New("it is cut off")
	}
	n, body := binary.BigEndian.Uint32(b), b[metaHead:]
	if uint64(n) > uint64(len(body)) || crc32.Checksum(body[:n], castagnoli) != binary.BigEndian.Uint32(b[4:]) {
		return is, errors.New("it does not match its checksum")
	}
	return is, json.Unmarshal(body[:n], &is)
}

// write keeps what is given, or fails for good.
func (m *walMeta) write(next metaKept) error {
	if m.files == nil {
		return os.ErrClosed
	}
	next.Number++
	body, err := json.Marshal(next)
	if err != nil {
		return err
	}
	b := make([]byte, metaHead, metaHead+len(body)+metaBlock)
	binary.BigEndian.PutUint32(b, uint32(len(body)))
	binary.BigEndian.PutUint32(b[4:], crc32.Checksum(body, castagnoli))
	b = append(b, body...)
	b = append(b, make([]byte, -len(b)&(metaBlock-1))...)
	err = m.disk.Do(disk.Commit, m.path, func() error {
		for _, f := range m.files {
			if _, err := f.WriteAt(b, 0); err != nil {
				return err
			}
			if err := syncData(f); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		m.kept.Store(&next)
	}
	return err
}

// CommitState implements types.MetaStore.
func (m *walMeta) CommitState(s types.PersistentState) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := *m.kept.Load()
	next.State = s
	next.State.Segments = slices.Clone(s.Segments)
	return m.write(next)
}

// GetStable implements types.MetaStore.
func (m *walMeta) GetStable(key []byte) ([]byte, error) {
	return slices.Clone(m.kept.Load().Stable[string(key)]), nil
}

// SetStable implements types.MetaStore.
func (m *walMeta) SetStable(key, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := *m.kept.Load()
	next.Stable = map[string][]byte{string(key): slices.Clone(value)}
	for k, v := range m.kept.Load().Stable {
		if k != string(key) {
			next.Stable[k] = v
		}
	}
	return m.write(next)
}

// Close implements io.Closer.
func (m *walMeta) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.close()
}

func (m *walMeta) close() error {
	var errs []error
	for _, f := range m.files {
		errs = append(errs, f.Close())
	}
	m.files = nil
	return errors.Join(errs...)
}
