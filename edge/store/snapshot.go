package store

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"meridian/edge/fsm"
	"meridian/replication/seal"
)

// A snapshot is a stream of sealed records: the entries that it names (see named), the
// state's dump in pieces, and an empty record behind them.
const (
	snapshotMagic = "MSNP\x03"
	snapshotPiece = 1 << 20 // octets in a record
)

var errSnapshot = errors.New("snapshot")

// snapshot is the state at one index, while commands go on.
type snapshot struct {
	state    *fsm.Frozen
	guard    *sync.RWMutex // of the state
	named    named         // as far as the snapshot before says
	head     mark
	segments *segments
	release  func()
	held     *holdMeter
	writing  *atomic.Bool
	written  func(named) error // is told when it counts
	failed   func(error)       // is told why it was not written
}

// Persist implements raft.FSMSnapshot. The segments were read back and are synced before
// the snapshot counts: then raft drops the log entries that would write them again.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	s.writing.Store(true)
	defer s.writing.Store(false)
	err := s.segments.name(&s.named, s.head)
	if err == nil {
		err = s.write(sink)
	}
	if err == nil {
		err = s.segments.sync()
	}
	if err != nil {
		err = errors.Join(err, sink.Cancel())
	} else if err = sink.Close(); err == nil {
		err = s.written(s.named)
	}
	if err != nil {
		s.failed(err)
	}
	return err
}

// Release implements raft.FSMSnapshot.
func (s *snapshot) Release() {
	s.guard.Lock()
	s.state.Thaw()
	s.guard.Unlock()
	s.release()
	s.segments.trim(s.named.epoch, s.named.after.seq)
}

// holdMeter measures how long snapshots keep commands from the state.
type holdMeter struct {
	guard sync.Locker
	began time.Time
	most  *atomic.Int64 // nanoseconds
}

// Lock implements fsm.Locker.
func (h *holdMeter) Lock() {
	h.guard.Lock()
	h.began = time.Now()
}

// Unlock implements fsm.Locker. What waits for a processor gets it: on two of them
// commands would otherwise wait several times for what the runtime lets a goroutine
// run, 10 ms.
func (h *holdMeter) Unlock() {
	h.note(time.Since(h.began))
	h.guard.Unlock()
	runtime.Gosched()
}

func (h *holdMeter) note(d time.Duration) { h.most.Store(max(h.most.Load(), int64(d))) }

func (s *snapshot) write(to io.Writer) error {
	b := bufio.NewWriterSize(to, 1<<16)
	w := recordWriter{to: b, ring: s.segments.ring}
	if _, err := b.WriteString(snapshotMagic); err != nil {
		return err
	}
	w.record(s.named.encode())
	err := s.state.Dump(s.held, func(piece []byte) error {
		for ; len(piece) > 0; piece = piece[min(len(piece), snapshotPiece):] {
			w.record(piece[:min(len(piece), snapshotPiece)])
		}
		return w.err
	})
	if err != nil {
		return err
	}
	w.record(nil)
	return errors.Join(w.err, b.Flush())
}

type recordWriter struct {
	to   io.Writer
	ring *seal.Ring
	n    uint64
	buf  []byte
	err  error
}

func recordAAD(n uint64) []byte { return binary.BigEndian.AppendUint64([]byte("edge-snapshot/"), n) }

func (w *recordWriter) record(plain []byte) {
	if w.err != nil {
		return
	}
	w.buf = w.ring.SealOften(append(w.buf[:0], 0, 0, 0, 0), plain, recordAAD(w.n))
	binary.BigEndian.PutUint32(w.buf, uint32(len(w.buf)-4))
	w.n++
	_, w.err = w.to.Write(w.buf)
}

// readRecord returns the n-th record.
func readRecord(from io.Reader, ring *seal.Ring, n uint64) ([]byte, error) {
	sealed, err := readSealed(from)
	if err != nil {
		return nil, err
	}
	plain, err := ring.OpenInPlace(sealed[4:], recordAAD(n))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errSnapshot, err)
	}
	return plain, nil
}

// readSealed reads a record as it was written, its length included.
func readSealed(from io.Reader) ([]byte, error) {
	b := make([]byte, 4)
	_, err := io.ReadFull(from, b)
	n := binary.BigEndian.Uint32(b)
	if n > maxFrame {
		return nil, fmt.Errorf("%w: record of %d octets", errSnapshot, n)
	}
	if err == nil {
		b = append(b, make([]byte, n)...)
		_, err = io.ReadFull(from, b[4:])
	}
	if err != nil {
		return nil, fmt.Errorf("%w: cut off: %w", errSnapshot, err)
	}
	return b, nil
}

// header is what a snapshot begins with, or the entries that came before it.
type header struct {
	named
	carried bool
	key     uint32 // the oldest that what follows needs
	record  []byte // as it was written
}

func readHeader(from io.Reader, ring *seal.Ring) (h header, err error) {
	magic := make([]byte, len(snapshotMagic))
	if _, err := io.ReadFull(from, magic); err != nil {
		return h, fmt.Errorf("%w: cut off: %w", errSnapshot, err)
	}
	switch string(magic) {
	case snapshotMagic:
	case carriedMagic:
		h.carried = true
		if err := binary.Read(from, binary.BigEndian, &h.key); err != nil {
			return h, fmt.Errorf("%w: cut off: %w", errSnapshot, err)
		}
	default:
		return h, fmt.Errorf("%w: is of another build, whose snapshots this one does not read: go on with that build, or set the region up anew", errSnapshot)
	}
	if h.record, err = readSealed(from); err != nil {
		return h, err
	}
	if !h.carried {
		h.key, _ = seal.KeyID(h.record[4:])
	}
	plain, err := ring.Open(nil, h.record[4:], recordAAD(0))
	if err == nil {
		h.named, err = decodeNamed(plain)
	}
	if err != nil {
		return h, fmt.Errorf("%w: %w", errSnapshot, err)
	}
	return h, nil
}

// readState reads what follows a snapshot's header, to its end.
func readState(from io.Reader, ring *seal.Ring, n *named) (*fsm.State, error) {
	var pieces [][]byte // joined once: a dump that grew piece by piece would leave four times its size behind
	for i := uint64(1); ; i++ {
		piece, err := readRecord(from, ring, i)
		if err != nil {
			return nil, err
		}
		if len(piece) == 0 {
			break
		}
		pieces = append(pieces, piece)
	}
	if rest, err := io.Copy(io.Discard, from); err != nil || rest > 0 {
		return nil, fmt.Errorf("%w: %d octets lie behind its end, %v", errSnapshot, rest, err)
	}
	state, err := fsm.Load(slices.Concat(pieces...))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errSnapshot, err)
	}
	if needs, head := namedBy(state, named{}); needs.epoch != n.epoch || needs.after != n.after || head != n.end() {
		return nil, fmt.Errorf("%w: names entries %d/%d to %d, its state needs %d/%d to %d", errSnapshot,
			n.epoch, n.after.seq+1, n.end().seq, needs.epoch, needs.after.seq+1, head.seq)
	}
	return state, nil
}
