// Package latefile is the file in which what a region's disk has of its ledger, and the
// centre has not, is carried to the centre by hand.
//
// It owns the format: a line of JSON that says what follows, and a line of base64 for
// each entry and for each head that the region's nodes signed. Reading checks the chain
// from one end to the other, so that a file that was cut or changed on the way is refused.
// It decides nothing about the entries.
package latefile

import (
	"bufio"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// Format names the only version of the format.
const Format = "meridian-late/1"

// Bounds of a file.
const (
	MaxEntries = 50_000_000
	MaxHeads   = 100_000
	maxLine    = 1 << 20 // octets
)

// ErrFile is wrapped by every error about a file's content.
var ErrFile = errors.New("this is no file of late entries")

// Ledger is a part of an epoch's ledger as a disk has it.
type Ledger struct {
	Region   string
	Epoch    uint64
	First    uint64
	Previous journal.Hash // of the entry before First
	Entries  [][]byte     // canonical bytes
	Heads    [][]byte     // that nodes signed of them and of later ones
}

// Head is the hash of the last entry.
func (l *Ledger) Head() journal.Hash {
	h := l.Previous
	for _, raw := range l.Entries {
		h = journal.Chain(h, raw)
	}
	return h
}

// Sign adds the heads of a node's book that are of the ledger or go beyond it.
func (l *Ledger) Sign(book [][]byte) {
	for _, raw := range book {
		if h, err := journal.DecodeSignedHead(raw); err == nil && h.Region == l.Region && h.Epoch == l.Epoch && h.Seq >= l.First {
			l.Heads = append(l.Heads, raw)
		}
	}
}

// Of is what a node's report has beyond what it knows to be acknowledged.
func Of(r *verify.EdgeReport) Ledger {
	l := Ledger{Region: r.Region, Epoch: r.Epoch, First: r.Acked + 1, Previous: r.AckedHash}
	for _, e := range r.Entries {
		l.Entries = append(l.Entries, e.Raw)
	}
	l.Sign(r.Heads)
	return l
}

type header struct {
	Format   string `json:"format"`
	Region   string `json:"region"`
	Epoch    uint64 `json:"epoch"`
	First    uint64 `json:"first"`
	Previous string `json:"previous"`
	Entries  int    `json:"entries"`
	Head     string `json:"head"`
	Heads    int    `json:"heads,omitempty"`
}

// Write writes a ledger.
func Write(w io.Writer, l *Ledger) error {
	head := l.Head()
	out := bufio.NewWriter(w)
	line, err := json.Marshal(header{Format, l.Region, l.Epoch, l.First, hex.EncodeToString(l.Previous[:]), len(l.Entries), hex.EncodeToString(head[:]), len(l.Heads)})
	if err != nil {
		return fmt.Errorf("encode the header: %w", err)
	}
	if _, err := out.Write(append(line, '\n')); err != nil {
		return err
	}
	for _, list := range [][][]byte{l.Entries, l.Heads} {
		for _, raw := range list {
			if _, err := out.WriteString(base64.StdEncoding.EncodeToString(raw) + "\n"); err != nil {
				return err
			}
		}
	}
	return out.Flush()
}

// Read reads what Write wrote. Errors wrap ErrFile, or are the reader's.
func Read(r io.Reader) (Ledger, error) {
	fail := func(format string, args ...any) (Ledger, error) {
		return Ledger{}, fmt.Errorf("%w: "+format, append([]any{ErrFile}, args...)...)
	}
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxLine)
	var h header
	if !lines.Scan() {
		return fail("it is empty or its first line is too long: %v", lines.Err())
	}
	if err := json.Unmarshal(lines.Bytes(), &h); err != nil || h.Format != Format {
		return fail("its first line is not a header of %s: write it with meridian ctl region late export", Format)
	}
	previous, err1 := hex.DecodeString(h.Previous)
	head, err2 := hex.DecodeString(h.Head)
	l := Ledger{Region: h.Region, Epoch: h.Epoch, First: h.First}
	if errors.Join(err1, err2) != nil || len(previous) != len(l.Previous) || len(head) != len(l.Previous) {
		return fail("its header's hashes are not 64 hexadecimal digits")
	}
	if h.Region == "" || h.Epoch == 0 || h.First == 0 || h.Entries < 0 || h.Entries > MaxEntries || h.Heads < 0 || h.Heads > MaxHeads {
		return fail("its header names region %q, epoch %d, %d entries from %d and %d heads: want at most %d and %d", h.Region, h.Epoch, h.Entries, h.First, h.Heads, MaxEntries, MaxHeads)
	}
	l.Previous = journal.Hash(previous)
	for lines.Scan() {
		list := &l.Entries
		if len(l.Entries) == h.Entries {
			list = &l.Heads
		}
		if len(l.Heads) == h.Heads && list == &l.Heads {
			return fail("it goes on after its %d entries and %d heads", h.Entries, h.Heads)
		}
		raw, err := base64.StdEncoding.DecodeString(lines.Text())
		if err != nil {
			return fail("line %d is not base64: %v", 2+len(l.Entries)+len(l.Heads), err)
		}
		*list = append(*list, raw)
	}
	if err := lines.Err(); err != nil {
		return fail("after entry %d: %v", l.First+uint64(len(l.Entries)), err)
	}
	if len(l.Entries) != h.Entries || len(l.Heads) != h.Heads || l.Head() != journal.Hash(head) {
		return fail("it has %d of %d entries and %d of %d heads, or one was changed: copy it again", len(l.Entries), h.Entries, len(l.Heads), h.Heads)
	}
	return l, nil
}
