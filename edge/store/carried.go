package store

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"

	"meridian/internal/pure/verify"
	"meridian/replication/seal"
)

// carriedMagic begins what another node needs before a snapshot of this one: the entries
// that the snapshot names. Behind it are the oldest key that sealed any of it, the
// snapshot's header, the frames as they lie in the segments, and a frame of length 0. The
// node that gets it keeps it so until it has written snapshots of its own.
const carriedMagic = "MENT\x01"

var carriedEnd = make([]byte, 4)

// carried is what another node needs before a snapshot that lies here, and its length:
// nothing where the snapshot names no entries, or has them before it already.
func (a *adapter) carried(from io.Reader) (io.ReadCloser, int64, error) {
	h, err := readHeader(from, a.segments.ring)
	if err != nil || h.carried || len(h.marks) == 0 {
		return nil, 0, err
	}
	frames, size, oldest, err := a.segments.carry(&h.named)
	if err != nil {
		return nil, 0, err
	}
	frames.failed = func(err error) { _ = a.noted(err) }
	begins := binary.BigEndian.AppendUint32([]byte(carriedMagic), min(oldest, h.key))
	begins = append(begins, h.record...)
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(begins), frames, bytes.NewReader(carriedEnd)), frames}, int64(len(begins)+len(carriedEnd)) + size, nil
}

// carry are the frames that hold what a snapshot names, and stay until they are closed;
// their length, and the oldest key that sealed one.
func (s *segments) carry(n *named) (_ *frameReader, size int64, oldest uint32, err error) {
	of, err := s.of(n.epoch)
	if err != nil {
		return nil, 0, 0, err
	}
	defer of.mu.Unlock()
	from, to := n.after.seq+1, n.end().seq
	if first, last := of.first(), of.next-1; first > from || last < to {
		return nil, 0, 0, fmt.Errorf("%w: entries %d to %d are named, %d to %d are there", ErrTrimmed, from, to, first, last)
	}
	for _, sp := range of.spans(from) {
		for _, f := range sp.frames {
			if f.last() < from || f.first > to {
				continue
			}
			size += frameHeader + int64(f.length)
			if oldest == 0 || f.key < oldest {
				oldest = f.key
			}
		}
	}
	resets := of.resets
	next, stop := iter.Pull2(func(yield func([]byte, error) bool) {
		err := of.frames(n.epoch, from, func(f frame, b []byte, _ []verify.RawEntry) (bool, error) {
			if of.resetSince(resets) {
				return false, fmt.Errorf("%w: the files were taken from under what was being sent", ErrTrimmed)
			}
			return f.first <= to && yield(b, nil), nil
		})
		if err != nil {
			yield(nil, err)
		}
	})
	of.pins++
	return &frameReader{next: next, stop: stop, unpin: sync.OnceFunc(of.unpin)}, size, oldest, nil
}

// frameReader reads sealed frames, each of which was opened to see that it is whole.
type frameReader struct {
	next   func() ([]byte, error, bool)
	stop   func()
	unpin  func()
	failed func(error)
	b      []byte // of a frame, not read yet
}

// Read implements io.Reader.
func (r *frameReader) Read(p []byte) (int, error) {
	if len(r.b) == 0 {
		b, err, more := r.next()
		if err != nil {
			r.failed(err)
			return 0, err
		}
		if !more {
			return 0, io.EOF
		}
		r.b = b
	}
	n := copy(p, r.b)
	r.b = r.b[n:]
	return n, nil
}

// Close implements io.Closer.
func (r *frameReader) Close() error {
	r.stop()
	r.unpin()
	return nil
}

// takeCarried puts the entries that came before a snapshot into the segments, if any did.
func (a *adapter) takeCarried(from *bufio.Reader) (bool, error) {
	have, err := readCarried(from, a.segments.ring, func(h *header, entries []verify.RawEntry) error {
		if len(entries) == 0 {
			return a.segments.goOnAfter(h.epoch, h.after.seq)
		}
		return a.segments.append(entries)
	})
	if err == nil && have {
		err = a.segments.sync()
	}
	return have, err
}

// readCarried calls fn with the entries that came before a snapshot, first with none.
// It returns false when there are none and the snapshot begins.
func readCarried(from *bufio.Reader, ring *seal.Ring, fn func(*header, []verify.RawEntry) error) (bool, error) {
	if begins, err := from.Peek(len(carriedMagic)); err != nil || string(begins) != carriedMagic {
		return false, nil // what else it is, who reads it says
	}
	h, err := readHeader(from, ring)
	if err != nil {
		return false, err
	}
	var entries []verify.RawEntry
	for {
		if err := fn(&h, entries); err != nil {
			return false, err
		}
		if entries, err = readFrame(from, ring, h.epoch); err != nil {
			return false, fmt.Errorf("%w: the entries before it: %w", errSnapshot, err)
		}
		if len(entries) == 0 {
			return true, nil
		}
		entries = slices.DeleteFunc(entries, func(e verify.RawEntry) bool { return e.Seq <= h.after.seq || e.Seq > h.end().seq })
	}
}

// readFrame returns the entries of the next frame, none at the end.
func readFrame(from io.Reader, ring *seal.Ring, epoch uint64) ([]verify.RawEntry, error) {
	b := make([]byte, frameHeader)
	if _, err := io.ReadFull(from, b[:4]); err != nil || bytes.Equal(b[:4], carriedEnd) {
		return nil, err
	}
	if _, err := io.ReadFull(from, b[4:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(b)
	if n > maxFrame {
		return nil, fmt.Errorf("frame of %d octets", n)
	}
	b = append(b, make([]byte, n)...)
	if _, err := io.ReadFull(from, b[frameHeader:]); err != nil {
		return nil, err
	}
	f, err := parseFrame(b)
	if err != nil {
		return nil, err
	}
	return openFrame(ring, epoch, f, b[frameHeader:])
}
