package journal

import "meridian/internal/pure/canon"

// BlockOp is what happened to a block of ports.
type BlockOp uint8

// Operations on a block. BlockHeld repeats an allocation, as an Interim-Update does.
const (
	BlockAllocated BlockOp = iota + 1
	BlockReleased
	BlockHeld
)

// Operations of a mark: an event without ports, which says that a public address has translations that are not stored.
// A mark without an address is about any of the NAS's.
const (
	MarkTranslated = BlockAllocated // flows show the translations
	MarkUnread     = BlockHeld      // a NAT event was not understood
)

// BlockEvent is one event of a NAT device.
type BlockEvent struct {
	At              int64 // Unix seconds
	Op              BlockOp
	Public, Private string // addresses
	First, Last     uint16 // Last 0 = not given. A release without both is of all blocks of Private
	SessionID       string // Acct-Session-Id, if it came by RADIUS
}

// PortBlocks are NAT events of one NAS. The region only carries them to the centre, and may do so twice.
type PortBlocks struct {
	NAS    string
	Events []BlockEvent

	From, To int64 // Unix seconds in which a collector has listened for them; 0 = they came by RADIUS, or are marks
	Unbroken bool  // nothing was lost between From and To
}

// Append writes the events canonically.
func (p *PortBlocks) Append(w *canon.Writer) {
	w.String(p.NAS)
	w.Varint(p.From)
	w.Varint(p.To)
	w.Bool(p.Unbroken)
	w.Uvarint(uint64(len(p.Events)))
	for _, x := range p.Events {
		w.Varint(x.At)
		w.Byte(byte(x.Op))
		w.String(x.Public)
		w.String(x.Private)
		w.Uvarint(uint64(x.First)<<16 | uint64(x.Last))
		w.String(x.SessionID)
	}
}

// ReadPortBlocks reads what Append wrote.
func ReadPortBlocks(r *canon.Reader) PortBlocks {
	p := PortBlocks{NAS: r.String(), From: r.Varint(), To: r.Varint(), Unbroken: r.Bool()}
	for n := r.Count(6); n > 0; n-- {
		x := BlockEvent{At: r.Varint(), Op: BlockOp(r.Byte()), Public: r.String(), Private: r.String()}
		ports := r.Uint32()
		x.First, x.Last, x.SessionID = uint16(ports>>16), uint16(ports), r.String()
		p.Events = append(p.Events, x)
	}
	return p
}

// Entry returns the events' ledger entry.
func (p *PortBlocks) Entry() Entry {
	var w canon.Writer
	p.Append(&w)
	return Entry{Kind: KindPortBlocks, Session: SessionKey{NAS: p.NAS}, State: w.B}
}

// PortBlocks reads an entry of kind KindPortBlocks.
func (e *Entry) PortBlocks() (PortBlocks, error) {
	r := canon.NewReader(e.State)
	p := ReadPortBlocks(r)
	return p, e.closeState(r)
}
