package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"sort"
	"strings"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/seal"
)

// span is where entries lie: frames of one file, as they were when it was taken.
type span struct {
	epoch  uint64
	path   string
	frames []frame
}

// spans are where the entries from seq on lie. The lock is held.
func (s *segments) spans(seq uint64) []span {
	i := sort.Search(len(s.files), func(i int) bool {
		fr := s.files[i].frames
		return fr[len(fr)-1].last() >= seq
	})
	out := make([]span, 0, len(s.files)-i)
	for _, f := range s.files[i:] {
		out = append(out, span{epoch: s.epoch, path: f.path, frames: slices.Clip(f.frames)})
	}
	return out
}

// of are the segments of an epoch, be it ended or the newest, with their lock held. Of a
// later one there is nothing yet.
func (s *segments) of(epoch uint64) (*segments, error) {
	s.mu.Lock()
	if epoch = max(epoch, 1); epoch == s.epoch {
		return s, nil
	}
	newest := s.epoch
	s.mu.Unlock()
	other := &segments{epoch: epoch, dir: epochDir(s.root, epoch), next: 1}
	if epoch < newest {
		var err error
		if other, err = s.endedEpoch(epoch); err != nil {
			return nil, err
		}
	}
	other.mu.Lock()
	return other, nil
}

// read calls fn with the entries of an epoch from seq on that are on disk when it
// begins, until fn returns false. ErrTrimmed: the first of them is gone. Nothing is
// locked meanwhile.
func (s *segments) read(epoch, from uint64, fn func(verify.RawEntry) (bool, error)) error {
	return s.frames(epoch, from, func(_ frame, _ []byte, entries []verify.RawEntry) (bool, error) {
		return eachFrom(from, entries, fn)
	})
}

// frames is read by whole frames: fn is given each as it lies on the disk, too.
func (s *segments) frames(epoch, from uint64, fn func(frame, []byte, []verify.RawEntry) (bool, error)) error {
	s, err := s.of(epoch)
	if err != nil {
		return err
	}
	if first := s.first(); from < first {
		s.mu.Unlock()
		return fmt.Errorf("%w: %d was asked for, %d is the first", ErrTrimmed, from, first)
	}
	spans, resets := s.spans(from), s.resets
	s.pins++
	s.mu.Unlock()
	defer s.unpin()
	for _, sp := range spans {
		more, err := s.walk(sp, from, fn)
		if errors.Is(err, ErrDamaged) && s.resetSince(resets) {
			return fmt.Errorf("%w: the files were taken from under what was being read: %s", ErrTrimmed, err) // not damage
		}
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// eachFrom calls fn with the entries from seq on, until it returns false.
func eachFrom(from uint64, entries []verify.RawEntry, fn func(verify.RawEntry) (bool, error)) (bool, error) {
	for _, e := range entries {
		if e.Seq < from {
			continue
		}
		if more, err := fn(e); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}

func (s *segments) resetSince(resets uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.gone || s.resets != resets
}

// pin keeps files from being trimmed until the returned function is called.
func (s *segments) pin() func() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pins++
	return s.unpin
}

func (s *segments) unpin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pins--
}

// bounds returns the first seq on disk and the last; last < first when empty.
func (s *segments) bounds() (first, last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.first(), s.next - 1
}

func (s *segments) first() uint64 {
	if len(s.files) == 0 {
		return s.next
	}
	return s.files[0].frames[0].first
}

// compare holds entries of one epoch, which replay makes again, against those that are on
// disk, and returns those that are to follow. Trimmed ones are acknowledged and cannot be
// compared; what an ended epoch has no place for is, too. Nobody else waits for it.
func (s *segments) compare(epoch uint64, made []verify.RawEntry) (more []verify.RawEntry, err error) {
	of, err := s.of(epoch)
	if err != nil {
		return nil, err
	}
	first, next := of.first(), of.next
	of.mu.Unlock()
	place := func(seq uint64) int {
		i, _ := slices.BinarySearchFunc(made, seq, func(e verify.RawEntry, seq uint64) int { return cmp.Compare(e.Seq, seq) })
		return i
	}
	known := made[place(first):place(next)]
	more = made[place(next):]
	if newest, _ := s.end(); epoch < newest && len(more) > 0 && more[0].Seq != next {
		more = nil
	}
	if len(known) == 0 {
		return more, nil
	}
	err = s.read(epoch, known[0].Seq, func(e verify.RawEntry) (bool, error) {
		if len(known) == 0 {
			return false, nil
		}
		if !bytes.Equal(e.Raw, known[0].Raw) {
			return false, s.contradicts(epoch, e.Seq, contradiction{fmt.Errorf("entry %d is not what the log makes: %s", e.Seq, difference(e.Raw, known[0].Raw))})
		}
		known = known[1:]
		return true, nil
	})
	if errors.Is(err, ErrTrimmed) { // acknowledged meanwhile
		err = nil
	}
	return more, err
}

// reading does what reads a file. That the file is gone or too short is damage; every
// other failure is the disk's, which is opened anew, and says nothing of the entries. What
// is not given of an ended epoch stops only who needs it.
func (s *segments) reading(path string, do func() error) error {
	var lacks error
	read := func() error {
		err := do()
		if errors.Is(err, os.ErrNotExist) || errors.Is(err, io.EOF) {
			lacks, err = err, nil
		}
		return err
	}
	err := error(nil)
	switch {
	case s.disk == nil: // a stopped node's directory
		err = read()
	case s.over:
		err = s.disk.Try(disk.Read, path, read)
	default:
		err = s.disk.Do(disk.Read, path, read)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrSegments, err)
	case lacks != nil:
		return damaged(path, lacks)
	}
	return nil
}

// difference names the fields in which an entry on disk differs from the one that the log
// makes. It stands in logs and files that others read, so it has none of their values.
func difference(onDisk, made []byte) string {
	a, err := journal.DecodeEntry(onDisk)
	if err != nil {
		return "it is no entry"
	}
	b, err := journal.DecodeEntry(made)
	if err != nil {
		return "the log makes no entry"
	}
	var out []string
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	for i := range x.NumField() {
		if !reflect.DeepEqual(x.Field(i).Interface(), y.Field(i).Interface()) {
			out = append(out, x.Type().Field(i).Name)
		}
	}
	return "it has another " + strings.Join(out, ", ")
}

// walk calls fn with the frames of a span that hold entries from seq on, until it
// returns false.
func (s *segments) walk(sp span, from uint64, fn func(frame, []byte, []verify.RawEntry) (bool, error)) (bool, error) {
	var file *os.File
	err := s.reading(sp.path, func() (err error) {
		file, err = os.Open(sp.path)
		return err
	})
	if err != nil {
		return false, err
	}
	defer file.Close()
	j := sort.Search(len(sp.frames), func(j int) bool { return sp.frames[j].last() >= from })
	sp.frames = sp.frames[j:]
	for i, f := range sp.frames {
		b := make([]byte, frameHeader+f.length)
		err := s.reading(sp.path, func() error {
			_, err := file.ReadAt(b, f.offset)
			return err
		})
		if err != nil {
			return false, err
		}
		entries, err := openFrame(s.ring, sp.epoch, f, b[frameHeader:])
		if i > 0 && errors.Is(err, seal.ErrUnknownKey) { // the file was sealed anew since, and that key forgotten
			sp.frames = sp.frames[i:]
			return s.walk(sp, from, fn)
		}
		if err != nil {
			return false, damaged(sp.path, err)
		}
		if more, err := fn(f, b, entries); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}

// openFrame returns the entries of a sealed frame. They share its memory.
func openFrame(ring *seal.Ring, epoch uint64, f frame, sealed []byte) ([]verify.RawEntry, error) {
	plain, err := ring.Open(nil, sealed, frameAAD(epoch, f.first))
	if err != nil {
		return nil, fmt.Errorf("entries %d to %d: %w", f.first, f.last(), err)
	}
	r := canon.NewReader(plain)
	if int(f.count) > r.Len() {
		return nil, fmt.Errorf("%d entries in %d octets", f.count, r.Len())
	}
	entries := make([]verify.RawEntry, f.count)
	for i := range entries {
		entries[i] = verify.RawEntry{Epoch: epoch, Seq: f.first + uint64(i), Raw: r.View()}
	}
	return entries, r.Close()
}
