package packets

import (
	"context"
	"encoding/binary"
	"iter"
	"os"
	"slices"
	"time"
)

// Search calls visit with the entries of a stream that have one of the keys, last written first, until it returns
// false. Without keys it visits all. An entry keeps its whole block in memory. Files that do not open are passed over.
func (r *Record) Search(ctx context.Context, in Stream, keys []Key, visit func(*Entry) bool) error {
	if r == nil {
		return nil
	}
	list, err := r.current(ctx, in)
	if err != nil {
		return err
	}
	wanted := newKeySet(keys)
	var found []Entry
	var own []Key
	for _, f := range slices.Backward(list) {
		if err := ctx.Err(); err != nil {
			return err
		}
		for block := range r.blocks(f.path, wanted) {
			found = found[:0]
			var e Entry
			for c := newCursor(block); c.next(&e); {
				if own = e.appendKeys(own[:0]); wanted == nil || slices.ContainsFunc(own, wanted.has) {
					found = append(found, e)
				}
			}
			for i := len(found) - 1; i >= 0; i-- {
				if !visit(&found[i]) {
					return nil
				}
			}
		}
	}
	return nil
}

// current writes what waits, and lists a stream's files.
func (r *Record) current(ctx context.Context, in Stream) ([]file, error) {
	select {
	case r.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { <-r.turn }()
	select {
	case <-r.stopped:
	default:
		r.flush(time.Now()) //meridian:wallclock
	}
	return slices.Clone(r.streams[in].all), nil
}

// keySet answers most questions from its bits, because an index has many keys.
type keySet struct {
	bits [1 << 10]uint64
	keys []Key
}

func newKeySet(keys []Key) *keySet {
	if len(keys) == 0 {
		return nil
	}
	s := &keySet{keys: keys}
	for _, k := range keys {
		s.bits[k>>22] |= 1 << (k & 63)
	}
	return s
}

func (s *keySet) has(k Key) bool { return s.bits[k>>22]&(1<<(k&63)) != 0 && slices.Contains(s.keys, k) }

// span is where a block lies, with its length.
type span struct{ offset, size int64 }

// blocks opens the blocks of a file that may have a wanted key, from the last to the first.
func (r *Record) blocks(path string, wanted *keySet) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		spans, indexed := r.indexed(path, wanted)
		if indexed && len(spans) == 0 {
			return
		}
		f, err := os.Open(path) //nolint:gosec // the node's own folder
		if err != nil {
			return
		}
		defer func() { _ = f.Close() }()
		if !indexed {
			spans = allSpans(f)
		}
		for _, s := range slices.Backward(spans) {
			sealed := make([]byte, s.size)
			if _, err := f.ReadAt(sealed, s.offset); err != nil {
				continue
			}
			block, err := r.cfg.Ring.OpenInPlace(sealed[lengthSize:], place(path, s.offset))
			if err == nil && !yield(block) {
				return
			}
		}
	}
}

// indexed reads a file's index. ok is false if it has none.
func (r *Record) indexed(path string, wanted *keySet) (spans []span, ok bool) {
	index, err := os.ReadFile(path + indexSuffix) //nolint:gosec // the node's own folder
	if err == nil {
		index, err = r.cfg.Ring.OpenInPlace(index, place(path, indexPlace))
	}
	if err != nil {
		return nil, false
	}
	number := func(i int) uint32 { return binary.LittleEndian.Uint32(index[4*i:]) }
	for at, end := 0, len(index)/4; at+3 <= end; {
		next := min(at+3+int(number(at+2)), end)
		match := wanted == nil
		for i := at + 3; i < next && !match; i++ {
			match = wanted.has(Key(number(i)))
		}
		if match {
			spans = append(spans, span{int64(number(at)), int64(number(at + 1))})
		}
		at = next
	}
	return spans, true
}

// allSpans follows the lengths of a file's blocks.
func allSpans(f *os.File) (spans []span) {
	var length [lengthSize]byte
	for offset := int64(0); ; {
		_, err := f.ReadAt(length[:], offset)
		size := lengthSize + int64(binary.LittleEndian.Uint32(length[:]))
		if err != nil || size == lengthSize || size > 2*mostBlockBytes {
			return spans
		}
		spans = append(spans, span{offset, size})
		offset += size
	}
}
