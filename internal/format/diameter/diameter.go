// Package diameter reads and writes Diameter messages (RFC 6733, sections 3 and 4) in place, without a dictionary.
// The codes of AVPs are those of go-diameter's package avp.
package diameter

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"iter"
	"slices"
)

// Sizes in bytes.
const (
	HeaderSize = 20
	MaxMessage = 64 << 10 // of a longer message only the beginning is read
)

// Flags of a message.
const (
	FlagRequest   = 0x80
	FlagProxiable = 0x40
	FlagError     = 0x20
)

// Commands.
const (
	CapabilitiesExchange = 257
	ReAuth               = 258
	CreditControl        = 272
	AbortSession         = 274
	DeviceWatchdog       = 280
	DisconnectPeer       = 282
)

// Ids of applications and vendors.
const (
	AppCreditControl = 4
	AppRelay         = 0xffffffff
	Vendor3GPP       = 10415
)

// Result codes of RFC 6733, section 7.1, and RFC 8506, section 9.
const (
	Success                = 2001
	CommandUnsupported     = 3001
	TooBusy                = 3004
	ApplicationUnsupported = 3007
	InvalidHeaderBits      = 3008
	UnknownPeer            = 3010
	ServiceDenied          = 4010
	CreditLimitReached     = 4012
	AVPUnsupported         = 5001
	UnknownSession         = 5002
	InvalidAVPValue        = 5004
	MissingAVP             = 5005
	AVPOccursTooOften      = 5009
	NoCommonApplication    = 5010
	UnsupportedVersion     = 5011
	UnableToComply         = 5012
	InvalidAVPLength       = 5014
	InvalidMessageLength   = 5015
	NoCommonSecurity       = 5017
	UserUnknown            = 5030
	RatingFailed           = 5031
)

const (
	avpVendor, avpMandatory = 0x80, 0x40
	avpHeaderSize           = 8
	low24                   = 1<<24 - 1
)

// Header is the beginning of a message.
type Header struct {
	Flags                byte
	Command, Application uint32
	HopByHop, EndToEnd   uint32
}

// Message is a message that was read. Body is valid until the next one is read.
type Message struct {
	Header
	Body  []byte
	Fault uint32 // the result code for a wrong version or length; 0 = none
	Last  bool   // the next message cannot be found
}

// Reader reads the messages of a stream.
type Reader struct {
	in   *bufio.Reader
	body []byte
}

// NewReader returns a Reader with a buffer of its own.
func NewReader(in io.Reader) *Reader { return &Reader{in: bufio.NewReaderSize(in, 32<<10)} }

// Next reads a message. It skips what is beyond MaxMessage. Errors are the stream's.
func (r *Reader) Next() (m Message, err error) {
	h, err := r.in.Peek(HeaderSize)
	if err != nil {
		return m, fmt.Errorf("read a Diameter header: %w", err)
	}
	word := binary.BigEndian.Uint32
	m.Header = Header{h[4], word(h[4:]) & low24, word(h[8:]), word(h[12:]), word(h[16:])}
	length := int(word(h) & low24)
	switch {
	case h[0] != 1:
		m.Fault, m.Last = UnsupportedVersion, true
		return m, nil
	case length < HeaderSize:
		m.Fault, m.Last = InvalidMessageLength, true
		return m, nil
	case length > MaxMessage || length%4 != 0:
		m.Fault = InvalidMessageLength
	}
	kept := min(length, MaxMessage)
	r.body = slices.Grow(r.body[:0], kept)[:kept]
	if _, err = io.ReadFull(r.in, r.body); err == nil {
		_, err = r.in.Discard(length - kept)
	}
	if err != nil {
		return m, fmt.Errorf("read a Diameter message: %w", err)
	}
	m.Body = r.body[HeaderSize:]
	return m, nil
}

// Code names an AVP: the vendor's id is in the upper half.
type Code uint64

// TGPP is added to the code of one of 3GPP's AVPs.
const TGPP Code = Vendor3GPP << 32

// Vendor returns the vendor's id, or 0 for an AVP of the IETF.
func (c Code) Vendor() uint32 { return uint32(c >> 32) }

// AVP is an attribute. Data is a part of the message.
type AVP struct {
	Code      Code
	Mandatory bool
	Broken    bool // its length is impossible; it has no data and is the last
	Data      []byte
}

// AVPs yields the attributes of a message's body or of a grouped AVP.
func AVPs(b []byte) iter.Seq[AVP] {
	return func(yield func(AVP) bool) {
		for rest := b; len(rest) > 0; {
			var a AVP
			if a, rest = first(rest); !yield(a) {
				return
			}
		}
	}
}

func first(b []byte) (a AVP, rest []byte) {
	if len(b) < avpHeaderSize {
		var code [4]byte
		copy(code[:], b)
		return AVP{Code: Code(binary.BigEndian.Uint32(code[:])), Broken: true}, nil
	}
	a.Code, a.Mandatory = Code(binary.BigEndian.Uint32(b)), b[4]&avpMandatory != 0
	head, length := avpHeaderSize, int(binary.BigEndian.Uint32(b[4:])&low24)
	if b[4]&avpVendor != 0 {
		if head += 4; len(b) >= head {
			a.Code |= Code(binary.BigEndian.Uint32(b[avpHeaderSize:])) << 32
		}
	}
	if a.Broken = length < head || length > len(b); a.Broken {
		return a, nil
	}
	a.Data = b[head:length]
	return a, b[min(len(b), (length+3)&^3):]
}

// Find returns the data of the first AVP with a code, or nil. Further codes descend into grouped AVPs.
func Find(b []byte, path ...Code) []byte {
	for _, code := range path {
		var found []byte
		for a := range AVPs(b) {
			if a.Code == code {
				found = a.Data
				break
			}
		}
		b = found
	}
	return b
}

// Uint32 returns the value of an Unsigned32 or Enumerated, or 0 if the data is none.
func Uint32(data []byte) uint32 {
	if len(data) != 4 {
		return 0
	}
	return binary.BigEndian.Uint32(data)
}

// Writer appends messages to B. AVPs of the IETF are mandatory, unless they are Optional; a vendor's are not.
type Writer struct{ B []byte }

// Begin starts a message, and returns the argument of End.
func (w *Writer) Begin(h Header) (at int) {
	at = len(w.B)
	for _, word := range [...]uint32{1 << 24, uint32(h.Flags)<<24 | h.Command, h.Application, h.HopByHop, h.EndToEnd} {
		w.B = binary.BigEndian.AppendUint32(w.B, word)
	}
	return at
}

// Open starts an AVP, and returns the argument of End.
func (w *Writer) Open(c Code) (at int) {
	at = len(w.B) + 4
	w.B = binary.BigEndian.AppendUint32(w.B, uint32(c))
	if c.Vendor() == 0 {
		w.B = append(w.B, avpMandatory, 0, 0, 0)
	} else {
		w.B = binary.BigEndian.AppendUint32(append(w.B, avpVendor, 0, 0, 0), c.Vendor())
	}
	return -at
}

// End completes a message or an AVP.
func (w *Writer) End(at int) {
	start := at
	if at < 0 { // an AVP, whose length is in its second word
		at, start = -at, -at-4
	}
	n := len(w.B) - start
	w.B[at+1], w.B[at+2], w.B[at+3] = byte(n>>16), byte(n>>8), byte(n)
	for ; n%4 != 0; n++ {
		w.B = append(w.B, 0)
	}
}

// Text appends an AVP of text or bytes.
func (w *Writer) Text(c Code, value string) {
	at := w.Open(c)
	w.B = append(w.B, value...)
	w.End(at)
}

// Optional is Text for an AVP that must not be mandatory.
func (w *Writer) Optional(c Code, value string) {
	at := len(w.B)
	w.Text(c, value)
	w.B[at+4] &^= avpMandatory
}

// Uint32 appends an Unsigned32 or Enumerated.
func (w *Writer) Uint32(c Code, value uint32) {
	at := w.Open(c)
	w.B = binary.BigEndian.AppendUint32(w.B, value)
	w.End(at)
}

// Uint64 appends an Unsigned64.
func (w *Writer) Uint64(c Code, value uint64) {
	at := w.Open(c)
	w.B = binary.BigEndian.AppendUint64(w.B, value)
	w.End(at)
}
