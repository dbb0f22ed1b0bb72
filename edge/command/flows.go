package command

import (
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
)

// MaxFlowItems bounds the usage and the samples of one Flows, and the events of one PortBlocks. Applying so many takes
// about a millisecond, so logins pass between the parts of a large batch.
const MaxFlowItems = 500

// maxFlowText bounds the texts of these commands, in bytes.
const maxFlowText = 200

// FlowUsage is the sum of flows of one holder and class that ended within one minute of the clock.
type FlowUsage struct {
	Subscription string // "" = the address changed its holder during the flows: recorded, and charged to nobody
	Service      string // the class
	Fixed        bool   // the holder has the address without a RADIUS session
	Address      string // the address or prefix, if Fixed is set or Subscription is ""
	From, To     int64  // earliest start and latest end, Unix seconds. To dates the usage
	Up, Down     uint64 // bytes from and to the subscriber
}

// Flows is what one node has collected from one NAS, or a part of that. It needs LevelFlows.
//
// A collector picks a new Run when it starts, numbers its commands from 1, and proposes the next only when it has the
// result of the last. The result is OK; Repeated if the run has reached that number; Refused if the command is malformed,
// a day old or from an earlier epoch; or Overloaded or NotConfigured if it is to be proposed again later.
type Flows struct {
	Meta
	Run    string
	Number uint64
	Made   int64 // region time when the batch was closed, Unix seconds
	NAS    string

	// The batch is also Refused if another run may have counted its datagrams: see fsm.FlowMark.
	Device       string // their source address; "" = there were none
	Since, Until int64  // their first and last time of export, by the device's clock, Unix seconds
	Arrived      int64  // region time at which the first came

	Usage   []FlowUsage
	Samples []journal.Sample
	Counts  journal.FlowCounts
}

func (*Flows) kind() kind { return kindFlows }

// Split divides a batch of any size into valid parts, numbered from c.Number on. The first has the counts.
func (c *Flows) Split() []*Flows {
	var parts []*Flows
	for rest := *c; ; {
		part := rest
		u, s := min(len(rest.Usage), MaxFlowItems), min(len(rest.Samples), MaxFlowItems)
		part.Usage, part.Samples = rest.Usage[:u], rest.Samples[:s]
		parts = append(parts, &part)
		rest.Usage, rest.Samples, rest.Counts = rest.Usage[u:], rest.Samples[s:], journal.FlowCounts{}
		if rest.Number++; len(rest.Usage)+len(rest.Samples) == 0 {
			return parts
		}
	}
}

func isText(s string, most int) bool {
	return len(s) <= most && utf8.ValidString(s) && strings.IndexByte(s, 0) < 0
}

// Valid reports whether the command is within the limits, and has only text that the ledger can hold.
func (c *Flows) Valid() bool {
	return c.Run != "" && isText(c.Run, maxFlowText) && c.NAS != "" && isText(c.NAS, maxFlowText) && c.Number > 0 && isText(c.Device, maxFlowText) &&
		max(len(c.Usage), len(c.Samples)) <= MaxFlowItems &&
		!slices.ContainsFunc(c.Usage, func(u FlowUsage) bool { return !isText(u.Service, maxFlowText) || !isText(u.Address, maxFlowText) })
}

func (c *Flows) append(w *canon.Writer) {
	c.Meta.append(w)
	w.String(c.Run)
	w.Uvarint(c.Number)
	w.Varint(c.Made)
	w.String(c.NAS)
	w.Uvarint(uint64(len(c.Usage)))
	for i := range c.Usage {
		u := &c.Usage[i]
		w.String(u.Subscription)
		w.String(u.Service)
		w.Bool(u.Fixed)
		w.String(u.Address)
		w.Varint(c.Made - u.From)
		w.Varint(c.Made - u.To)
		w.Uvarint(u.Up)
		w.Uvarint(u.Down)
	}
	journal.AppendSamples(w, c.Samples)
	c.Counts.Append(w)
	w.String(c.Device)
	w.Varint(c.Since)
	w.Varint(c.Until)
	w.Varint(c.Arrived)
}

func readFlows(r *canon.Reader) *Flows {
	c := &Flows{Meta: readMeta(r), Run: r.String(), Number: r.Uvarint(), Made: r.Varint(), NAS: r.String()}
	n := r.Count(8)
	for c.Usage = slices.Grow(c.Usage, min(n, MaxFlowItems)); n > 0; n-- {
		c.Usage = append(c.Usage, FlowUsage{Subscription: r.String(), Service: r.String(), Fixed: r.Bool(), Address: r.String(),
			From: c.Made - r.Varint(), To: c.Made - r.Varint(), Up: r.Uvarint(), Down: r.Uvarint()})
	}
	c.Samples = journal.ReadSamples(r)
	c.Counts.Read(r)
	c.Device, c.Since, c.Until, c.Arrived = r.String(), r.Varint(), r.Varint(), r.Varint()
	return c
}

// PortBlocks writes NAT events to the ledger. It needs LevelFlows. A command that is proposed twice is written twice.
//
// The result is OK; Refused if the command is malformed; or Overloaded or NotConfigured if it is to be proposed again.
type PortBlocks struct {
	Meta
	Blocks journal.PortBlocks
}

func (*PortBlocks) kind() kind { return kindPortBlocks }

// Valid reports whether the command is within the limits, and has only text that the centre can store.
func (c *PortBlocks) Valid() bool {
	return c.Blocks.NAS != "" && isText(c.Blocks.NAS, maxFlowText) && len(c.Blocks.Events) <= MaxFlowItems &&
		!slices.ContainsFunc(c.Blocks.Events, func(x journal.BlockEvent) bool {
			return x.Op < journal.BlockAllocated || x.Op > journal.BlockHeld ||
				!isText(x.Public, maxFlowText) || !isText(x.Private, maxFlowText) || !isText(x.SessionID, 600)
		})
}
