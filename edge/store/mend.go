package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"strings"

	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/seal"
)

// lentDir is where entries that other nodes gave lie until they may take their place.
const lentDir = "lent"

// errLost: what is damaged cannot be mended.
var errLost = errors.New("nothing mends it")

// mending brings an epoch's files to where they have all that the newest snapshot names.
// What follows that may be cut off: the log makes it again.
type mending struct {
	root    string // of all epochs
	epoch   uint64
	dir     string
	ring    *seal.Ring
	disk    *disk.Layer
	maxSize int64
	marks   []mark // the first is of the last entry that was acknowledged
	borrow  func(after, upTo mark) ([]verify.RawEntry, error)

	at     mark     // up to here nothing lacks
	names  []string // of the files
	kept   int      // the first of them that is still there
	lent   int      // entries that others gave
	placed []string // files that have them
	amiss  []string // files in which something was
}

// run goes through the files in order. Nothing that can be read goes before all that lacks
// in its place is there.
func (m *mending) run() (err error) {
	if m.names, err = segmentFiles(m.dir); err != nil {
		return err
	}
	m.at = m.marks[0]
	next, err := m.firstOf(0)
	if err != nil {
		return err
	}
	if upTo := m.needed(next); m.at.seq < upTo {
		if err := m.fill(upTo); err != nil {
			return err
		}
	}
	for i, more := 0, true; more && i < len(m.names); i++ {
		if more, err = m.file(i); err != nil {
			return err
		}
	}
	return nil
}

// firstOf is the entry that a file begins with, by its name; 0 behind the last.
func (m *mending) firstOf(i int) (uint64, error) {
	if i >= len(m.names) {
		return 0, nil
	}
	return firstIn(m.names[i])
}

// firstIn is the entry that a file begins with, by its name.
func firstIn(path string) (uint64, error) {
	first, err := strconv.ParseUint(strings.TrimSuffix(filepath.Base(path), segmentSuffix), 10, 64)
	if err != nil || first == 0 {
		return 0, fmt.Errorf("%w: %s is no segment's name: take it out of there", ErrSegments, path)
	}
	return first, nil
}

// needed is up to where entries must be there before the file that begins with next.
func (m *mending) needed(next uint64) uint64 {
	end := m.marks[len(m.marks)-1].seq
	if next == 0 {
		return end
	}
	return min(end, next-1)
}

// file mends one, and tells whether those behind it are of use.
func (m *mending) file(i int) (more bool, err error) {
	path := m.names[i]
	first, err := m.firstOf(i)
	if err != nil {
		return false, err
	}
	next, err := m.firstOf(i + 1)
	if err != nil {
		return false, err
	}
	last, size, whole, err := m.wholePart(path, first)
	if err != nil {
		return false, err
	}
	joined := next == 0 || next == last+1
	if whole && joined && m.at.seq >= m.needed(next) {
		return true, nil
	}
	m.amiss = append(m.amiss, path)
	if err := m.fill(m.needed(next)); err != nil {
		return false, err
	}
	if err := errors.Join(m.clear(i, first, last, size, whole), m.disk.SyncDir(m.dir)); err != nil {
		return false, err
	}
	if max(m.at.seq, last)+1 >= next {
		return true, nil
	}
	return false, m.remove(m.names[i+1:])
}

// clear takes away what is damaged of a file. All that it had is elsewhere by now, or made again
// by the log: so are all later epochs, to which replay adds nothing behind their end.
func (m *mending) clear(i int, first, last uint64, size int64, whole bool) error {
	if err := m.dropLater(); err != nil {
		return err
	}
	path := m.names[i]
	switch {
	case last < m.marks[0].seq: // acknowledged, as all before it
		gone := m.names[m.kept : i+1]
		m.kept = i + 1
		return m.remove(gone)
	case last < first:
		if slices.Contains(m.placed, path) { // it was written over
			return nil
		}
		return m.remove([]string{path})
	case whole:
		return nil
	}
	return m.disk.Do(disk.Truncate, path, func() error { return os.Truncate(path, size) })
}

// wholePart reads the entries that a file begins with, as far as they are what was
// written: the last of them, and where they end.
func (m *mending) wholePart(path string, first uint64) (last uint64, size int64, whole bool, err error) {
	b, err := readLeft(m.disk, path)
	if err != nil || !strings.HasPrefix(string(b[:min(len(b), len(segmentMagic))]), segmentMagic) {
		return first - 1, 0, false, err
	}
	at := len(segmentMagic)
	for at < len(b) {
		f, err := parseFrame(b[at:])
		if err != nil || f.first != first {
			break
		}
		end := at + frameHeader + int(f.length)
		entries, err := openFrame(m.ring, m.epoch, f, b[at+frameHeader:end])
		if errors.Is(err, seal.ErrUnknownKey) {
			return 0, 0, false, fmt.Errorf("%w: %s: %w", ErrSegments, path, err)
		} else if err != nil {
			break
		}
		for _, e := range entries {
			if err := m.follow(e); err != nil {
				return 0, 0, false, fmt.Errorf("%w: %s: %w", errLost, path, err)
			}
		}
		at, first = end, f.last()+1
	}
	return first - 1, int64(at), at == len(b), nil
}

// follow takes an entry that can be read. One that is sealed as this node does it, and is
// another than the snapshot names, did not rot: it was put there.
func (m *mending) follow(e verify.RawEntry) error {
	if e.Seq != m.at.seq+1 {
		return nil
	}
	m.at = m.at.next(e.Raw)
	if i := m.behind(e.Seq - 1); i < len(m.marks) && m.marks[i].seq == e.Seq && m.marks[i] != m.at {
		return fmt.Errorf("entries up to %d are others than those which the snapshot names", e.Seq)
	}
	return nil
}

// behind is the first mark behind an entry.
func (m *mending) behind(seq uint64) int {
	return sort.Search(len(m.marks), func(i int) bool { return m.marks[i].seq > seq })
}

// fill puts what lacks up to an entry where it belongs, once all of it is on the disk. What lay
// there is still there then, or written over: other nodes may lack it, and a crash may come.
func (m *mending) fill(upTo uint64) error {
	if m.at.seq >= upTo {
		return nil
	}
	dir := filepath.Join(m.dir, lentDir)
	lent := &segments{root: dir, epoch: m.epoch, dir: dir, ring: m.ring, disk: m.disk, maxSize: m.maxSize, next: m.at.seq + 1}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return fmt.Errorf("%w: %w", ErrSegments, err)
	}
	for m.at.seq < upTo {
		err := m.disk.Room()
		var entries []verify.RawEntry
		if err == nil {
			entries, err = m.borrow(m.at, m.marks[m.behind(m.at.seq)])
		}
		if err == nil {
			entries = entries[:min(uint64(len(entries)), upTo-m.at.seq)]
			err = lent.append(entries)
		}
		if err != nil {
			return errors.Join(err, lent.abandon(), os.RemoveAll(dir))
		}
		for _, e := range entries {
			m.at = m.at.next(e.Raw)
		}
		m.lent += len(entries)
	}
	if err := lent.close(); err != nil {
		return err
	}
	for _, f := range slices.Backward(lent.files) { // as long as the first is not in its place, what is damaged is not cut off
		to := filepath.Join(m.dir, filepath.Base(f.path))
		if err := m.disk.Do(disk.Rename, to, func() error { return os.Rename(f.path, to) }); err != nil {
			return fmt.Errorf("%w: %w", ErrSegments, err)
		}
		m.amiss, m.placed = append(m.amiss, to), append(m.placed, to)
	}
	return errors.Join(m.disk.SyncDir(m.dir), os.RemoveAll(dir))
}

// dropLater removes the epochs behind this one, the newest first.
func (m *mending) dropLater() error {
	for {
		newest, err := newestEpoch(m.root)
		if err != nil || newest <= m.epoch {
			return err
		}
		dir := epochDir(m.root, newest)
		err = m.disk.Do(disk.Remove, dir, func() error { return os.RemoveAll(dir) })
		if err == nil {
			err = m.disk.SyncDir(m.root)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrSegments, err)
		}
	}
}

func (m *mending) remove(paths []string) error {
	for _, path := range paths {
		if err := m.disk.Do(disk.Remove, path, func() error { return os.Remove(path) }); err != nil {
			return fmt.Errorf("%w: %w", ErrSegments, err)
		}
	}
	return nil
}
