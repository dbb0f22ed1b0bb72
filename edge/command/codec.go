package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
)

type kind byte

// Kinds as they stand in the log; a number is never used again for another shape.
const (
	kindAccounting kind = iota + 1
	kindReserve
	kindFeed
	kindTick
	kindConfigure
	kindOpenEpoch
	kindAcked
	kindSetMode
	kindEffectsDone
	kindCutAll
	kindAudit
	kindSetLevel
	kindSetPolicy
	kindFence
	kindCallAccounting // Accounting with the number that is called
	kindCallReserve    // Reserve, the same way
	kindFeedNewest     // Feed whose rows say how many before them are left out
	kindEvent
	kindSetPolicyOver // SetPolicy that says over which
	kindMoneyEvent    // Event of an amount, in millionths
	kindWeighedEvent  // Event of weighted units that says their weight
	kindConfigureAt   // Configure at another level than 1

	kindDetailedAccounting // Accounting with Details
	kindDetailedReserve    // Reserve with Details
	kindEndSession
	kindAct
	kindCredit
	kindFlows
	kindPortBlocks
	kindBearerCredit // Credit with a Bearer or an OriginState
	kindSigns
)

func (c *Accounting) kind() kind {
	if c.Details.Present {
		return kindDetailedAccounting
	}
	if c.Called != "" {
		return kindCallAccounting
	}
	return kindAccounting
}

func (c *SetPolicy) kind() kind {
	if c.Before != nil {
		return kindSetPolicyOver
	}
	return kindSetPolicy
}

func (c *Configure) kind() kind {
	if c.Level == 1 {
		return kindConfigure
	}
	return kindConfigureAt
}

func (c *Event) kind() kind {
	switch {
	case c.Parts:
		return kindMoneyEvent
	case c.Weighed:
		return kindWeighedEvent
	}
	return kindEvent
}

func (c *Reserve) kind() kind {
	if c.Details.Present {
		return kindDetailedReserve
	}
	if c.Called != "" {
		return kindCallReserve
	}
	return kindReserve
}

func (c *Feed) kind() kind {
	if slices.ContainsFunc(c.Rows, func(r feed.Row) bool { return r.Skipped > 0 }) {
		return kindFeedNewest
	}
	return kindFeed
}

func (*Tick) kind() kind        { return kindTick }
func (*OpenEpoch) kind() kind   { return kindOpenEpoch }
func (*Acked) kind() kind       { return kindAcked }
func (*SetMode) kind() kind     { return kindSetMode }
func (*EffectsDone) kind() kind { return kindEffectsDone }
func (*CutAll) kind() kind      { return kindCutAll }
func (*Audit) kind() kind       { return kindAudit }
func (*SetLevel) kind() kind    { return kindSetLevel }
func (*Fence) kind() kind       { return kindFence }

// ErrUnknown is returned for a command of a later version. A node that meets one
// in the log must stop: it cannot know what its peers did.
var ErrUnknown = errors.New("command is not known to this version: upgrade this node")

// MaxBatch bounds the commands of one log entry.
const MaxBatch = 4096

// batchFormat is the first octet of a batch.
const batchFormat = 1

// EncodeBatch frames encoded commands as the batch of one log entry.
func EncodeBatch(commands [][]byte) []byte { return AppendBatch(nil, commands) }

// AppendBatch appends what EncodeBatch returns.
func AppendBatch(b []byte, commands [][]byte) []byte {
	size := 8
	for _, c := range commands {
		size += len(c) + 5
	}
	w := canon.Writer{B: slices.Grow(b, size)}
	w.Byte(batchFormat)
	w.Uvarint(uint64(len(commands)))
	for _, c := range commands {
		w.Bytes(c)
	}
	return w.B
}

// DecodeBatch reads what EncodeBatch wrote.
func DecodeBatch(b []byte) ([]Command, error) { return new(Decoder).Batch(b) }

// Decoder reads batches one after the other in the same memory: most commands are
// reports, and none is kept once it is applied.
type Decoder struct {
	commands []Command
	reports  []Accounting
	used     int // of reports
	rows     []feed.Row
}

// Batch reads a batch. What it returns is good until the next call. The texts of its reports
// lie in one piece: who keeps one clones it.
func (d *Decoder) Batch(b []byte) ([]Command, error) {
	r := canon.NewReader(b)
	if f := r.Byte(); f != batchFormat {
		r.Fail("batch format %d is not known", f)
	}
	n := r.Count(2)
	if n > MaxBatch {
		r.Fail("batch of %d commands, at most %d", n, MaxBatch)
	}
	clear(d.commands) // what was large is not kept
	clear(d.rows)
	clear(d.reports[:d.used])
	d.commands, d.rows, d.used = slices.Grow(d.commands[:0], min(n, MaxBatch)), d.rows[:0], 0
	if want := min(n, decoderRoom); len(d.reports) < want {
		d.reports = make([]Accounting, want)
	}
	whole := ""
	for i := 0; i < n && r.Err() == nil; i++ {
		raw, text := r.View(), ""
		if isReport(raw) {
			if whole == "" {
				whole = string(b)
			}
			end := len(b) - r.Len()
			text = whole[end-len(raw) : end]
		}
		c, err := d.decode(raw, text)
		if err != nil {
			return nil, fmt.Errorf("command %d of %d: %w", i+1, n, err)
		}
		d.commands = append(d.commands, c)
	}
	return d.commands, r.Close()
}

// Encode returns a command's canonical bytes.
func Encode(c Command) []byte { return Append(make([]byte, 0, 160), c) }

// Append appends what Encode returns.
func Append(b []byte, c Command) []byte {
	w := canon.Writer{B: b}
	w.Byte(byte(c.kind()))
	switch c := c.(type) {
	case *Accounting:
		c.append(&w)
	case *Reserve:
		c.append(&w)
	case *Feed:
		c.append(&w)
	case *Tick:
		c.Meta.append(&w)
		w.Uvarint(uint64(len(c.Clocks)))
		for _, t := range c.Clocks {
			w.Varint(t)
		}
	case *Configure:
		c.Meta.append(&w)
		w.String(c.Region)
		c.Policy.AppendFounding(&w)
		if c.Level != 1 {
			w.Uvarint(cmp.Or(c.Level, FirstLevel))
		}
	case *OpenEpoch:
		c.Meta.append(&w)
		w.Uvarint(c.Epoch)
		w.Hash(c.Previous)
	case *Acked:
		c.Meta.append(&w)
		w.Uvarint(c.Epoch)
		w.Uvarint(c.Seq)
		w.Hash(c.Hash)
	case *SetMode:
		c.Meta.append(&w)
		w.Byte(byte(c.Mode))
	case *EffectsDone:
		c.Meta.append(&w)
		w.Uvarint(uint64(len(c.Done)))
		for _, d := range c.Done {
			w.Uvarint(d.ID)
			w.Byte(byte(d.Outcome))
		}
	case *CutAll:
		c.Meta.append(&w)
		w.Varint(int64(c.Limit))
	case *EndSession:
		c.Meta.append(&w)
		c.Session.Append(&w)
		w.Bool(c.Clear)
	case *Signs:
		c.append(&w)
	case *Act:
		c.Meta.append(&w)
		c.Action.Append(&w)
	case *Credit:
		c.append(&w)
	case *Flows:
		c.append(&w)
	case *PortBlocks:
		c.Meta.append(&w)
		c.Blocks.Append(&w)
	case *Audit:
		c.Meta.append(&w)
	case *SetLevel:
		c.Meta.append(&w)
		w.Uvarint(c.Level)
	case *Fence:
		c.Meta.append(&w)
		w.Uvarint(c.Epoch)
		w.Uvarint(c.LastSeq)
	case *Event:
		c.append(&w)
	case *SetPolicy:
		c.Meta.append(&w)
		c.Policy.AppendFounding(&w)
		c.Policy.AppendLimits(&w)
		if c.Before != nil {
			c.Before.AppendFounding(&w)
			c.Before.AppendLimits(&w)
		}
	}
	return w.B
}

// decoderRoom is how many reports a Decoder has room for; of a longer entry the others get
// their own.
const decoderRoom = 1024

func (d *Decoder) accounting() *Accounting {
	if d.used == len(d.reports) {
		return &Accounting{}
	}
	d.used++
	return &d.reports[d.used-1]
}

// Decode reads one command; errors wrap canon.ErrCorrupt or ErrUnknown.
func Decode(b []byte) (Command, error) {
	text := ""
	if isReport(b) {
		text = string(b)
	}
	return new(Decoder).decode(b, text)
}

func isReport(b []byte) bool {
	return len(b) > 0 && (kind(b[0]) == kindAccounting || kind(b[0]) == kindCallAccounting || kind(b[0]) == kindDetailedAccounting)
}

// decode reads a command; its strings are parts of text, if that is given.
func (d *Decoder) decode(b []byte, text string) (Command, error) {
	r := canon.NewReader(b)
	r.ShareText(text)
	var c Command
	switch k := kind(r.Byte()); k {
	case kindAccounting:
		c = d.readAccounting(r)
	case kindReserve:
		c = readReserve(r)
	case kindCallAccounting:
		a := d.readAccounting(r)
		a.Called = readCalled(r)
		c = a
	case kindCallReserve:
		v := readReserve(r)
		v.Called = readCalled(r)
		c = v
	case kindDetailedAccounting:
		a := d.readAccounting(r)
		a.Called = a.Details.readTail(r)
		c = a
	case kindDetailedReserve:
		v := readReserve(r)
		v.Called = v.Details.readTail(r)
		c = v
	case kindEndSession:
		c = &EndSession{Meta: readMeta(r), Session: journal.ReadSessionKey(r), Clear: r.Bool()}
	case kindSigns:
		c = readSigns(r)
	case kindAct:
		c = &Act{Meta: readMeta(r), Action: local.Read(r)}
	case kindFeed, kindFeedNewest:
		c = d.readFeed(r, k == kindFeedNewest)
	case kindEvent, kindMoneyEvent, kindWeighedEvent:
		c = readEvent(r, k)
	case kindCredit:
		c = readCredit(r)
	case kindBearerCredit:
		c = readBearerCredit(r)
	case kindFlows:
		c = readFlows(r)
	case kindPortBlocks:
		c = &PortBlocks{Meta: readMeta(r), Blocks: journal.ReadPortBlocks(r)}
	case kindTick:
		t := &Tick{Meta: readMeta(r)}
		for n := r.Count(1); n > 0; n-- {
			t.Clocks = append(t.Clocks, r.Varint())
		}
		c = t
	case kindConfigure, kindConfigureAt:
		f := &Configure{Meta: readMeta(r), Region: r.String(), Policy: ReadFounding(r), Level: 1}
		if k == kindConfigureAt {
			f.Level = r.Uvarint()
		}
		c = f
	case kindOpenEpoch:
		c = &OpenEpoch{Meta: readMeta(r), Epoch: r.Uvarint(), Previous: r.Hash()}
	case kindAcked:
		c = &Acked{Meta: readMeta(r), Epoch: r.Uvarint(), Seq: r.Uvarint(), Hash: r.Hash()}
	case kindSetMode:
		m := &SetMode{Meta: readMeta(r), Mode: Mode(r.Byte())}
		if m.Mode > Connected {
			r.Fail("mode %d is not known", m.Mode)
		}
		c = m
	case kindEffectsDone:
		e := &EffectsDone{Meta: readMeta(r)}
		for n := r.Count(2); n > 0; n-- {
			e.Done = append(e.Done, EffectResult{ID: r.Uvarint(), Outcome: EffectOutcome(r.Byte())})
		}
		c = e
	case kindCutAll:
		c = &CutAll{Meta: readMeta(r), Limit: int(r.Varint())}
	case kindAudit:
		c = &Audit{Meta: readMeta(r)}
	case kindSetLevel:
		c = &SetLevel{Meta: readMeta(r), Level: r.Uvarint()}
	case kindFence:
		c = &Fence{Meta: readMeta(r), Epoch: r.Uvarint(), LastSeq: r.Uvarint()}
	case kindSetPolicy, kindSetPolicyOver:
		c = readSetPolicy(r, k)
	default:
		if r.Err() == nil {
			return nil, fmt.Errorf("%w: kind %d", ErrUnknown, k)
		}
	}
	if err := r.Close(); err != nil {
		return nil, err
	}
	return c, nil
}

func (m Meta) append(w *canon.Writer) {
	w.Varint(m.At)
	w.String(m.Node)
}

func readMeta(r *canon.Reader) Meta { return Meta{At: r.Varint(), Node: r.String()} }

func (c *Accounting) append(w *canon.Writer) {
	c.Meta.append(w)
	w.String(c.NAS)
	w.String(c.SessionID)
	w.String(c.Login)
	w.Byte(byte(c.Status))
	w.Varint(c.Event)
	w.Varint(c.Seconds)
	w.Uvarint(c.In)
	w.Uvarint(c.Out)
	w.Bool(c.Giga)
	w.String(c.FramedIP)
	w.String(c.CallingStation)
	w.String(c.NASPort)
	w.Uvarint(uint64(c.Cause))
	c.Details.appendTail(w, c.Called)
}

// appendCalled writes the number that a call has and other commands have not.
func appendCalled(w *canon.Writer, number string) {
	if number != "" {
		w.String(number)
	}
}

func readCalled(r *canon.Reader) string {
	number := r.String()
	if number == "" {
		r.Fail("a call names the number that is called")
	}
	return number
}

func (d *Decoder) readAccounting(r *canon.Reader) *Accounting {
	a := d.accounting()
	*a = Accounting{
		Meta: readMeta(r), NAS: r.String(), SessionID: r.String(), Login: r.String(), Status: Status(r.Byte()),
		Event: r.Varint(), Seconds: r.Varint(), In: r.Uvarint(), Out: r.Uvarint(), Giga: r.Bool(),
		FramedIP: r.String(), CallingStation: r.String(), NASPort: r.String(), Cause: r.Uint32(),
	}
	return a
}

func (c *Reserve) append(w *canon.Writer) {
	c.Meta.append(w)
	for _, s := range []string{c.NAS, c.Key, c.SessionID, c.Login, c.CallingStation, c.NASPort} {
		w.String(s)
	}
	c.Details.appendTail(w, c.Called)
}

func readReserve(r *canon.Reader) *Reserve {
	return &Reserve{
		Meta: readMeta(r), NAS: r.String(), Key: r.String(), SessionID: r.String(),
		Login: r.String(), CallingStation: r.String(), NASPort: r.String(),
	}
}

func (c *Event) append(w *canon.Writer) {
	c.Meta.append(w)
	for _, v := range [...]string{c.ID, c.Subscription, c.Usage, c.Destination} {
		w.String(v)
	}
	w.Varint(c.Quantity)
	w.Varint(c.Event)
	if c.kind() == kindWeighedEvent {
		w.Varint(c.Weight)
	}
}

func readEvent(r *canon.Reader, k kind) *Event {
	e := &Event{Meta: readMeta(r), ID: r.String(), Subscription: r.String(), Usage: r.String(), Destination: r.String(), Quantity: r.Varint(), Event: r.Varint(), Parts: k == kindMoneyEvent}
	if e.Weighed = k == kindWeighedEvent; e.Weighed {
		e.Weight = r.Varint()
	}
	return e
}

func readSetPolicy(r *canon.Reader, k kind) *SetPolicy {
	p := &SetPolicy{Meta: readMeta(r), Policy: ReadFounding(r)}
	p.Policy.ReadLimits(r)
	if k == kindSetPolicyOver {
		before := ReadFounding(r)
		before.ReadLimits(r)
		p.Before = &before
	}
	return p
}
