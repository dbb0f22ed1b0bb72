package store

import (
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/s2"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/feed"
)

// A log entry is a batch of commands as edge/command frames it or, from command.LevelPacked on,
// the octet packed and that batch as an S2 block. Each octet of an entry is copied, sealed, sent,
// written and read back some ten times on every node: it is cheaper to have fewer.
const (
	packed = 0x80 // with which no batch begins
	// packFrom is the size from which a batch is packed: a dozen reports.
	packFrom = 1 << 10
	// mostBatch bounds a batch: the largest command, which goes alone, and its frame.
	mostBatch = canon.MaxBytes + 16
	// keptRoom bounds the memory that is kept from one entry to the next.
	keptRoom = 2 * batchBytes
)

// packer is the memory in which a log entry is put together.
type packer struct{ batch, block []byte }

var packers = sync.Pool{New: func() any { return new(packer) }}

// logEntry frames encoded commands as one log entry: packed if it may be, and gets shorter.
func logEntry(commands [][]byte, pack bool) []byte {
	p := packers.Get().(*packer)
	p.batch = command.AppendBatch(p.batch[:0], commands)
	entry := p.batch
	if pack && len(p.batch) >= packFrom {
		p.block = slices.Grow(p.block[:0], 1+s2.MaxEncodedLen(len(p.batch)))
		room := append(p.block, packed)
		if n := 1 + len(s2.Encode(room[1:cap(room)], p.batch)); n < len(entry) {
			entry = room[:n]
		}
	}
	entry = slices.Clone(entry)
	if cap(p.batch) <= keptRoom {
		packers.Put(p)
	}
	return entry
}

// entryReader reads log entries one after the other in the same memory.
type entryReader struct {
	decoder command.Decoder
	batch   []byte
	rows    feed.Reader
}

// readAhead reads the feed's rows among the commands that were read last.
func (r *entryReader) readAhead(commands []command.Command) {
	r.rows.Reset()
	for _, c := range commands {
		if f, ok := c.(*command.Feed); ok {
			for i := range f.Rows {
				r.rows.ReadAhead(&f.Rows[i])
			}
		}
	}
}

// read returns the commands of a log entry, which are good until the next call. Errors are
// those of command.Decode.
func (r *entryReader) read(entry []byte) ([]command.Command, error) {
	if len(entry) == 0 || entry[0] != packed {
		return r.decoder.Batch(entry)
	}
	n, err := s2.DecodedLen(entry[1:])
	if err == nil && n > mostBatch {
		err = fmt.Errorf("%d octets, at most %d are allowed", n, mostBatch)
	}
	var batch []byte
	if err == nil {
		batch, err = s2.Decode(slices.Grow(r.batch[:0], n), entry[1:])
	}
	if err != nil {
		return nil, fmt.Errorf("%w: packed batch: %w", canon.ErrCorrupt, err)
	}
	if cap(batch) <= keptRoom {
		r.batch = batch
	}
	return r.decoder.Batch(batch)
}
