package aaa

import (
	"hash/maphash"
	"sync"
	"sync/atomic"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/radius/attr"
)

// Huawei's attributes for tracing the source behind a NAT.
const (
	vendorHuawei = 2011

	huaweiPublicAddress = 161
	huaweiStartPort     = 162
	huaweiEndPort       = 163
	huaweiRangeUpdate   = 165

	huaweiPortsAdded   = 0
	huaweiPortsDeleted = 1
	huaweiPortsChanged = 3
)

// IP-Port-Range of RFC 8045, which is attribute 241.6, and its TLVs.
const (
	ipPortRange = 6

	extendedType1 attr.Type = 241

	portExternalAddress attr.Type = 3
	portInternalAddress attr.Type = 4
	portAlloc           attr.Type = 8
	portRangeStart      attr.Type = 9
	portRangeEnd        attr.Type = 10

	portsAllocated   = 1
	portsDeallocated = 2
)

// portBlocksOf returns the NAT events of an accounting request. A malformed block becomes a mark.
func portBlocksOf(l attr.List, c *command.Accounting) (events []journal.BlockEvent) {
	unread := func(public []byte) {
		events = append(events, journal.BlockEvent{At: c.Event, Op: journal.MarkUnread, Public: ipv4Text(public)})
	}
	add := func(op journal.BlockOp, public, private []byte, first, last uint32) {
		//nolint:gosec // checked below
		x := journal.BlockEvent{
			At: c.Event, Op: op, Public: ipv4Text(public), Private: c.FramedIP, First: uint16(first),
			Last: uint16(last), SessionID: c.SessionID,
		}
		if text := ipv4Text(private); text != "" {
			x.Private = text
		}
		all := op == journal.BlockReleased && first == 0 && last == 0 && x.Private != ""
		if c.Status == command.Stop {
			x.Op = journal.BlockReleased
		}
		if all || x.Public != "" && 0 < first && first <= last && last < 1<<16 {
			events = append(events, x)
		} else {
			unread(public)
		}
	}
	if public, ok := l.VSA(vendorHuawei, huaweiPublicAddress); ok {
		first, _ := l.VSAUint32(vendorHuawei, huaweiStartPort)
		last, _ := l.VSAUint32(vendorHuawei, huaweiEndPort)
		switch update, given := l.VSAUint32(vendorHuawei, huaweiRangeUpdate); {
		case first == 0 && last == 0:
		case given && update == huaweiPortsDeleted:
			add(journal.BlockReleased, public, nil, first, last)
		case given && (update == huaweiPortsAdded || update == huaweiPortsChanged), c.Status == command.Start:
			add(journal.BlockAllocated, public, nil, first, last)
		default:
			add(journal.BlockHeld, public, nil, first, last)
		}
	}
	for v := range l.Values(extendedType1) {
		if len(v) == 0 || v[0] != ipPortRange {
			continue
		}
		tlv := attr.List(v[1:])
		if tlv.Check() != nil {
			unread(nil)
			continue
		}
		first, _ := tlv.Uint32(portRangeStart)
		last, _ := tlv.Uint32(portRangeEnd)
		switch alloc, _ := tlv.Uint32(portAlloc); {
		case first == 0 && (tlv.Has(portRangeStart) || tlv.Has(portRangeEnd)): // not a release of all blocks
			unread(tlv.Bytes(portExternalAddress))
		case alloc == portsAllocated:
			add(journal.BlockAllocated, tlv.Bytes(portExternalAddress), tlv.Bytes(portInternalAddress), first, last)
		case alloc == portsDeallocated:
			add(journal.BlockReleased, tlv.Bytes(portExternalAddress), tlv.Bytes(portInternalAddress), first, last)
		default:
			unread(tlv.Bytes(portExternalAddress))
		}
	}
	return events
}

func ipv4Text(v []byte) string {
	if len(v) != 4 {
		return ""
	}
	return addressText(v)
}

const (
	// heldEvery is the seconds for which a block that each Interim-Update repeats is not recorded again.
	heldEvery = 900
	// heldSlots bounds the blocks that a node remembers. One that it has forgotten is recorded once more.
	heldSlots = 1 << 18
)

// heldBlocks remembers when repeated blocks were last recorded, so that not every Interim-Update is a ledger entry.
type heldBlocks struct {
	mu    sync.Mutex
	seed  maphash.Seed
	slots []heldBlock // made at the first block
}

type heldBlock struct {
	hash uint64
	at   int64
}

// recent reports whether the events are only a block that was lately recorded. With note, they have just been.
func (b *heldBlocks) recent(p *journal.PortBlocks, note bool) bool {
	x := p.Events[0]
	if len(p.Events) > 1 || x.Op != journal.BlockHeld {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.slots == nil {
		b.seed, b.slots = maphash.MakeSeed(), make([]heldBlock, heldSlots)
	}
	at := x.At
	x.At = 0
	hash := maphash.Comparable(b.seed, x) ^ maphash.String(b.seed, p.NAS)
	slot := &b.slots[hash%heldSlots]
	if note {
		*slot = heldBlock{hash, at}
	}
	return slot.hash == hash && slot.at <= at && at < slot.at+heldEvery
}

// proposeAccounting proposes a report and its port blocks. If the blocks could not be recorded, done gets that outcome,
// so that the NAS sends the request again.
func (h *Handler) proposeAccounting(l attr.List, c *command.Accounting, done func(command.Result, error)) {
	var events []journal.BlockEvent
	if c.SessionID != "" {
		events = portBlocksOf(l, c)
	}
	if len(events) == 0 || h.level() < command.LevelFlows {
		h.log.Propose(c, done)
		return
	}
	blocks := &command.PortBlocks{Meta: c.Meta, Blocks: journal.PortBlocks{NAS: c.NAS, Events: events}}
	if !blocks.Valid() || h.held.recent(&blocks.Blocks, false) {
		h.log.Propose(c, done)
		return
	}
	var results [2]command.Result
	var errs [2]error
	var arrived atomic.Int32
	for i, cmd := range []command.Command{c, blocks} { // the report measures the clock by which the blocks are dated
		h.log.Propose(cmd, func(res command.Result, err error) {
			results[i], errs[i] = res, err
			switch {
			case arrived.Add(1) < 2:
			case errs[1] != nil || results[1].Code != command.OK:
				done(results[1], errs[1])
			default:
				h.held.recent(&blocks.Blocks, true)
				done(results[0], errs[0])
			}
		})
	}
}
