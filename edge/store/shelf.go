package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/forward"
	"meridian/replication/seal"
)

// shelf gives entries of this node's directory while no replica has it open: nodes whose disks
// have lost different entries heal each other by it. It changes nothing, and may read while the
// files are mended.
type shelf struct {
	root  string
	ring  *seal.Ring
	disk  *disk.Layer
	named atomic.Pointer[place] // the last entry that the newest snapshot names; nil: not known yet
	asked atomic.Int64          // when another node asked last, Unix nanoseconds
	gave  string                // the node that mending got entries from last
}

// nothingMade is for who has no log that makes entries again.
var nothingMade = place{math.MaxUint64, math.MaxUint64}

// shelve lends from the files from here on, until a replica has them open.
func (s *Store) shelve() *shelf {
	if s.shelf.Load() == nil {
		s.shelf.Store(&shelf{root: s.segmentsDir(), ring: s.cfg.Ring, disk: s.disk.Apart()})
	}
	return s.shelf.Load()
}

// lend gives entries from one on, as many as fit into an answer: none where the log makes them
// again, forward.ErrNoEntries where they are lost.
func (h *shelf) lend(q forward.EntriesQuery) (out [][]byte, err error) {
	epoch, size := max(q.Epoch, 1), 0
	for read := ""; len(out) == 0; { // mending may put them in another file while one is read
		path, first, err := h.holder(epoch, q.From)
		if err != nil {
			return nil, err
		}
		if path == read {
			break
		}
		read = path
		b, err := readLeft(h.disk, path)
		if err != nil {
			return nil, err
		}
		eachWhole(h.ring, epoch, b, first, q.From, func(e verify.RawEntry) bool {
			if e.Seq != q.From+uint64(len(out)) || e.Seq > q.To || len(out) > 0 && size+len(e.Raw) > lentBytes {
				return false
			}
			out, size = append(out, e.Raw), size+len(e.Raw)
			return true
		})
	}
	if named := h.named.Load(); len(out) == 0 && named != nil && (epoch < named.epoch || epoch == named.epoch && q.From <= named.seq) {
		return nil, fmt.Errorf("%w: entry %d cannot be read here either", forward.ErrNoEntries, q.From)
	}
	return out, nil
}

// holder is the file that has an entry, or had it, and the first entry in it; "" when there
// is none.
func (h *shelf) holder(epoch, seq uint64) (path string, first uint64, err error) {
	names, err := segmentFiles(epochDir(h.root, epoch))
	for i := len(names) - 1; i >= 0 && err == nil; i-- {
		if first, err = firstIn(names[i]); err == nil && first <= seq {
			return names[i], first, nil
		}
	}
	return "", 0, err
}

// eachWhole calls fn with the entries from one on in the frames of a file that are as they were
// written, wherever they lie, until fn returns false.
func eachWhole(ring *seal.Ring, epoch uint64, b []byte, first, from uint64, fn func(verify.RawEntry) bool) {
	end := first + uint64(len(b)) // no entry is shorter than an octet
	for at := 0; at+frameHeader <= len(b); at++ {
		if seq := binary.BigEndian.Uint64(b[at+8:]); seq < first || seq > end {
			continue
		}
		f, err := parseFrame(b[at:])
		if err != nil {
			continue
		}
		begins := at + frameHeader
		at = begins + int(f.length) - 1
		if f.last() < from {
			continue
		}
		entries, err := openFrame(ring, epoch, f, b[begins:at+1])
		if err != nil {
			continue
		}
		for _, e := range entries {
			if e.Seq >= from && !fn(e) {
				return
			}
		}
	}
}

// openHealed is openReplica of damaged files, once what they lack was taken from other nodes.
// Meanwhile these are given what they lack.
func (s *Store) openHealed(damage error) (r *replica, err error) {
	h := s.shelve()
	if s.cfg.Lending != nil && len(s.others()) > 0 {
		end, err := s.cfg.Lending(s.Lend)
		if err != nil {
			return nil, errors.Join(damage, err)
		}
		defer end()
	}
	if !errors.Is(damage, ErrDamaged) { // it is the log's: the directory will be of no use to this node, but to others
		h.named.Store(&nothingMade)
		err = damage
	} else if err = s.heal(s.ctx, damage, s.cfg.HealWait); err == nil {
		s.disk.Reset()
		r, err = s.openReplica()
	}
	if err != nil && s.cfg.Lending != nil && len(s.others()) > 0 {
		h.lendOn(s)
	}
	return r, err
}

// lendOn waits as long as others ask for what they lack: this node may be the only one that has it.
func (h *shelf) lendOn(s *Store) {
	began := time.Now()
	for time.Since(began) < s.cfg.HealWait {
		if last := max(began.UnixNano(), h.asked.Load()); time.Since(time.Unix(0, last)) > 2*askAgain || !pause(s.ctx, askAgain/10) {
			return
		}
	}
}
