package packets

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"meridian/radius/attr"
	"meridian/replication/seal"
)

// DirName is the record's folder in a node's data directory.
const DirName = "packets"

// Stream is a part of the record with its own share of the space, so that a flood of one kind displaces no other.
type Stream uint8

// Streams.
const (
	Accounting Stream = iota // acknowledged requests, and their receipts
	Accepted                 // logins, with their challenges
	Refused                  // subscribers' logins
	Strays                   // unknown logins, retransmissions and dropped packets
	numStreams
)

// streamKinds say how each stream's files are named, their sixteenths of the space, and how much may wait in memory.
var streamKinds = [numStreams]struct {
	name           string
	share, waiting int
}{
	Accounting: {"accounting", 11, 16 << 20},
	Accepted:   {"accepted", 3, 8 << 20},
	Refused:    {"refused", 1, 2 << 20},
	Strays:     {"strays", 1, wakeAt - 1}, // it never wakes the writer, which bounds what a flood makes it write
}

const (
	flushEvery = time.Second
	wakeAt     = 256 << 10 // bytes that wait in a stream, from which they are written early
	closeWait  = time.Second
)

// Config describes a Record.
type Config struct {
	Dir    string
	Ring   *seal.Ring
	Keep   time.Duration
	Bytes  int64
	Logger *slog.Logger

	// Spare returns how many more bytes the disk can give. If that is negative, the record gives them back.
	Spare func() int64
	// Identify reports whether a name of an entry may be kept. It sets the Subscription of an entry that has none, if
	// the region knows the name. It is called by the writer, so it may take locks.
	Identify func(e *Entry, name string) (keep bool)
}

// Stats counts the entries since the start.
type Stats struct {
	Written, Lost uint64
	Bytes         int64 // on disk
}

// Record is safe for concurrent use. A nil Record keeps nothing.
type Record struct {
	cfg     Config
	streams [numStreams]stream
	turn    chan struct{} // held while the files are changed or listed; unlike a mutex, waiting for it can end
	wake    chan struct{}
	stop    context.CancelFunc
	stopped chan struct{}

	written, lost atomic.Uint64
	size          atomic.Int64

	// Of whoever holds turn.
	failing        bool
	request, reply attr.List
}

// stream is the entries that wait for the writer, and their files.
type stream struct {
	mu      sync.Mutex
	waiting []byte
	count   int

	spare []byte // the previous buffer
	files
}

// Open reads the folder's list and starts the writer. With no time or no space it deletes the folder, and returns nil.
func Open(cfg Config) (*Record, error) {
	if cfg.Keep <= 0 || cfg.Bytes <= 0 {
		return nil, os.RemoveAll(cfg.Dir)
	}
	r := &Record{cfg: cfg, turn: make(chan struct{}, 1), wake: make(chan struct{}, 1), stopped: make(chan struct{})}
	for i, kind := range streamKinds {
		f := &r.streams[i].files
		f.dir, f.name, f.ring = cfg.Dir, kind.name, cfg.Ring
		f.most, f.keep = cfg.Bytes/16*int64(kind.share), cfg.Keep
		if err := f.list(); err != nil {
			return nil, fmt.Errorf("open the packet record: %w", err)
		}
	}
	r.flush(time.Now()) //meridian:wallclock
	ctx, stop := context.WithCancel(context.Background())
	r.stop = stop
	go r.write(ctx)
	return r, nil
}

// Add copies an entry, which still has its secrets. It never waits for the disk.
func (r *Record) Add(to Stream, e *Entry) {
	if r == nil {
		return
	}
	s := &r.streams[to]
	s.mu.Lock()
	before := len(s.waiting)
	s.waiting = e.appendTo(s.waiting)
	fits := len(s.waiting) <= streamKinds[to].waiting
	if fits {
		s.count++
	} else {
		s.waiting = s.waiting[:before]
	}
	due := before < wakeAt && len(s.waiting) >= wakeAt
	s.mu.Unlock()
	if !fits {
		r.lost.Add(1)
	}
	if due {
		select {
		case r.wake <- struct{}{}:
		default:
		}
	}
}

func (r *Record) write(ctx context.Context) {
	defer close(r.stopped)
	tick := time.NewTicker(flushEvery)
	defer tick.Stop()
	for last := false; !last; {
		select {
		case <-tick.C:
		case <-r.wake:
		case <-ctx.Done():
			last = true
		}
		r.turn <- struct{}{}
		r.flush(time.Now()) //meridian:wallclock
		for i := 0; last && i < len(r.streams); i++ {
			r.report(r.streams[i].finish())
		}
		<-r.turn
	}
}

// flush writes what waits, and deletes what is beyond the limits.
func (r *Record) flush(now time.Time) {
	spare := r.cfg.Spare()
	var size int64
	var faults error
	for i := len(r.streams) - 1; i >= 0; i-- { // accounting is the last to give space back
		s := &r.streams[i]
		s.mu.Lock()
		waiting, count := s.waiting, s.count
		s.waiting, s.count = s.spare[:0], 0
		s.mu.Unlock()
		freed, err := s.prune(now, int64(len(waiting)), -spare)
		spare += freed
		written := 0
		if err == nil && spare >= 0 && count > 0 {
			written, err = r.store(&s.files, waiting, now)
		}
		r.written.Add(uint64(written))
		r.lost.Add(uint64(count - written))
		if s.spare = waiting; len(waiting) < cap(waiting)/8 && cap(waiting) > 4*wakeAt {
			s.spare = nil // a burst is over
		}
		size += s.size()
		faults = errors.Join(faults, err)
	}
	r.size.Store(size)
	r.report(faults)
}

// report logs the first of a series of faults.
func (r *Record) report(err error) {
	if err != nil && !r.failing {
		r.cfg.Logger.Warn("packets are not recorded", slog.String("error", err.Error()))
	}
	r.failing = err != nil
}

// store writes entries without their secrets, and returns how many.
func (r *Record) store(f *files, entries []byte, now time.Time) (written int, err error) {
	var e Entry
	added := 0
	for c := newCursor(entries); c.next(&e); {
		r.removeSecrets(&e)
		f.add(&e)
		added++
		if len(f.block) >= f.blockBytes() || c.end == len(entries) {
			if err := f.writeBlock(now); err != nil {
				return written, err
			}
			written = added
		}
	}
	return written, nil
}

func (r *Record) removeSecrets(e *Entry) {
	if e.Login != "" && !r.cfg.Identify(e, e.Login) {
		e.Login = ""
	}
	name := e.Request.Bytes(attr.UserName)
	if e.Login != "" && (string(name) == e.Login || r.cfg.Identify(e, string(name))) {
		name = nil
	}
	if name != nil && repeats([]byte(e.Station), name) {
		e.Station = ""
	}
	c := known()
	r.request, r.reply = c.appendHarmless(r.request[:0], e.Request, name), c.appendHarmless(r.reply[:0], e.Reply, name)
	e.Request, e.Reply = r.request, r.reply
}

// Stats reads the counters.
func (r *Record) Stats() Stats {
	if r == nil {
		return Stats{}
	}
	return Stats{Written: r.written.Load(), Lost: r.lost.Load(), Bytes: r.size.Load()}
}

// Close writes what waits, unless the disk hangs.
func (r *Record) Close() {
	if r == nil {
		return
	}
	r.stop()
	select {
	case <-r.stopped:
	case <-time.After(closeWait):
	}
}
