package collector

import (
	"math"
	"net/netip"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// Values of natEvent, RFC 8158 section 4.1.
const (
	translationCreated = 1
	translationDeleted = 2
	addressesExhausted = 3
	portsExhausted     = 12
	quotaExceeded      = 13
	blockAllocated     = 16
	blockReleased      = 17
	thresholdReached   = 18
)

const (
	markEvery = 3600    // seconds between two marks of one address
	maxMarks  = 1 << 14 // of one NAS in that time; a mark without an address stands for further ones
)

// readNATEvent reads the event and its ports. A block whose ports are not adjacent counts as single translations.
func (r *record) readNATEvent(f fields) {
	r.event = uint8(f.number(natEvent))
	first, last := f.number(firstPort), f.number(lastPort)
	if count := f.number(portCount); last == 0 && count > 0 {
		last = first + count - 1
	}
	r.first, r.last = uint16(first), uint16(last)
	switch {
	case r.event == 0 || first == 0:
	case f.number(portStep) > 1 || max(first, last) > math.MaxUint16:
		r.event = translationCreated
	case r.event == translationCreated:
		r.event = blockAllocated
	case r.event == translationDeleted:
		r.event = blockReleased
	}
}

// takeNAT records a port block, or that a translation was not stored. It returns 1 if a block is dropped.
func (e *exporter) takeNAT(r *record, k *clock) (dropped uint64) {
	switch r.event {
	case blockAllocated, blockReleased:
		return e.nat.add(r, k)
	case addressesExhausted, portsExhausted, quotaExceeded, thresholdReached: // nobody got a port
	case 0: // a record without a counter may be a vendor's own NAT log
		if r.natSource != r.source {
			e.unstored.add(mark{r.natSource, journal.MarkTranslated}, k.arrived/1000)
		}
	default:
		e.state.UnreadNAT++
		e.unstored.add(mark{r.natSource, journal.MarkUnread}, k.arrived/1000)
	}
	return 0
}

type mark struct {
	public netip.Addr
	op     journal.BlockOp
}

// natMarks tell the IP lookup on which public addresses a NAS has translations that are not stored.
type natMarks struct {
	since   int64
	made    map[mark]bool // since then
	waiting []journal.BlockEvent
}

func (l *natMarks) add(m mark, now int64) {
	if l.made == nil || now-l.since >= markEvery {
		l.since, l.made = now, map[mark]bool{}
	}
	if len(l.made) >= maxMarks && !l.made[m] {
		m.public = netip.Addr{}
	}
	if l.made[m] {
		return
	}
	l.made[m] = true
	x := journal.BlockEvent{At: now, Op: m.op}
	if m.public.IsValid() {
		x.Public = m.public.String()
	}
	l.waiting = append(l.waiting, x)
}

// close ends the round.
func (l *natMarks) close(nas string) (parts []*command.PortBlocks) {
	for events := range slices.Chunk(l.waiting, command.MaxFlowItems) {
		parts = append(parts, &command.PortBlocks{Blocks: journal.PortBlocks{NAS: nas, Events: events}})
	}
	l.waiting = nil
	return parts
}
