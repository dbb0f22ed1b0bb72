// Package packets is a node's record of RADIUS requests and its replies: encrypted files that are bounded in age and size.
//
// It owns what is left out of a packet, the files and their index. Nothing depends on the record, so it loses entries
// rather than make anybody wait, and a fault of its files stops nothing else.
package packets

import (
	"encoding/binary"
	"net/netip"
	"unsafe"

	"meridian/radius"
	"meridian/radius/attr"
)

// Entry is a request with its outcome. One without a Code has no packet: it is a line of the login log, or a Receipt.
type Entry struct {
	At         int64 // Unix nanoseconds
	Source     netip.AddrPort
	Accounting bool // it came to the accounting port
	// Vouched says that the login was accepted or its session came up, so its name is no mistyped password.
	Vouched bool

	NAS, Login, Station, Subscription string
	Result, Reason, Message           string

	Code, ReplyCode radius.Code
	Identifier      byte
	Request, Reply  attr.List

	Tag     uint64 // joins an accounting request and its receipt; 0 if it did not reach the log
	Receipt []byte // the caller's
}

const (
	flagAccounting = 1 << iota
	flagVouched
	flagTag
)

func appendField[T ~string | ~[]byte](dst []byte, v T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(v))), v...)
}

// appendTo writes the entry behind its length.
func (e *Entry) appendTo(dst []byte) []byte {
	start := len(dst)
	var flags byte
	if e.Accounting {
		flags |= flagAccounting
	}
	if e.Vouched {
		flags |= flagVouched
	}
	if e.Tag != 0 {
		flags |= flagTag
	}
	dst = append(dst, 0, 0, 0, 0, flags, byte(e.Code), byte(e.ReplyCode), e.Identifier)
	dst = binary.LittleEndian.AppendUint64(dst, uint64(e.At))
	if e.Tag != 0 {
		dst = binary.LittleEndian.AppendUint64(dst, e.Tag)
	}
	var space [18]byte
	source, _ := netip.AddrPortFrom(e.Source.Addr().WithZone(""), e.Source.Port()).AppendBinary(space[:0]) // it does not fail
	dst = appendField(dst, source)
	for _, text := range [...]string{e.NAS, e.Login, e.Station, e.Subscription, e.Result, e.Reason, e.Message} {
		dst = appendField(dst, text)
	}
	dst = appendField(appendField(appendField(dst, e.Request), e.Reply), e.Receipt)
	binary.LittleEndian.PutUint32(dst[start:], uint32(len(dst)-start-4))
	return dst
}

// cursor reads entries from a block. Their texts and packets lie in it, so it must not change while they are used.
type cursor struct {
	block   []byte
	text    string
	at, end int
}

func newCursor(block []byte) *cursor {
	return &cursor{block: block, text: unsafe.String(unsafe.SliceData(block), len(block))} //nolint:gosec // see cursor
}

// next returns false at the end of the block, or where it is malformed.
func (c *cursor) next(e *Entry) bool {
	const fixed = 16
	head := c.block[c.end:]
	if len(head) < fixed {
		return false
	}
	size := int(binary.LittleEndian.Uint32(head)) + 4
	if size < fixed || size > len(head) {
		return false
	}
	c.at, c.end = c.end+fixed, c.end+size
	flags := head[4]
	e.Accounting, e.Vouched = flags&flagAccounting != 0, flags&flagVouched != 0
	e.Code, e.ReplyCode, e.Identifier = radius.Code(head[5]), radius.Code(head[6]), head[7]
	e.At, e.Tag = int64(binary.LittleEndian.Uint64(head[8:])), 0
	if flags&flagTag != 0 && c.at+8 <= c.end {
		e.Tag = binary.LittleEndian.Uint64(c.block[c.at:])
		c.at += 8
	}
	if e.Source.UnmarshalBinary(c.bytes()) != nil {
		return false
	}
	e.NAS, e.Login, e.Station, e.Subscription = c.string(), c.string(), c.string(), c.string()
	e.Result, e.Reason, e.Message = c.string(), c.string(), c.string()
	e.Request, e.Reply, e.Receipt = c.bytes(), c.bytes(), c.bytes()
	return true
}

// field returns where the next field lies. A malformed one is empty.
func (c *cursor) field() (from, to int) {
	size, n := binary.Uvarint(c.block[c.at:c.end])
	if n <= 0 || size > uint64(c.end-c.at-n) {
		return c.at, c.at
	}
	from = c.at + n
	c.at = from + int(size)
	return from, c.at
}

func (c *cursor) bytes() []byte {
	from, to := c.field()
	return c.block[from:to:to]
}

func (c *cursor) string() string {
	from, to := c.field()
	return c.text[from:to]
}
