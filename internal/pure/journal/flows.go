package journal

import (
	"fmt"
	"strings"

	"meridian/internal/pure/canon"
)

// FlowsPrefix begins the session id under which the flows of one subscription, class and day are charged.
const FlowsPrefix = "flows/"

// OfFlows reports whether a session is made of flows. It has bytes and no seconds, and nobody is online by it.
func (k SessionKey) OfFlows() bool { return strings.HasPrefix(k.ID, FlowsPrefix) }

// DetailFlows is the Detail of a KindQuarantine entry for a RADIUS session whose bytes are charged from flows.
const DetailFlows = "charged from flows"

// FlowCounts are what a collector has counted of one NAS.
type FlowCounts struct {
	Datagrams, Records uint64 // that were read
	LostDatagrams      uint64 // by the gaps in the sequence numbers of NetFlow v9
	LostRecords        uint64 // by those of NetFlow v5 and IPFIX
	Damaged            uint64 // datagrams
	NoTemplate         uint64 // sets of data whose template never came
	Dropped            uint64 // datagrams or records for which a queue or table had no room
	Sampled            uint64 // records that were left out because they are samples
	Unattributed       uint64 // bytes of flows whose addresses nobody had
}

func (c *FlowCounts) fields() [9]*uint64 {
	return [...]*uint64{&c.Datagrams, &c.Records, &c.LostDatagrams, &c.LostRecords, &c.Damaged, &c.NoTemplate, &c.Dropped, &c.Sampled, &c.Unattributed}
}

// mostCount is where a count stops, so that sums of counts fit an int64.
const mostCount = 1 << 56

// AddCount adds to a count of FlowCounts or FlowTotals without overflow.
func AddCount(sum *uint64, n uint64) { *sum = min(*sum+min(n, mostCount), mostCount) }

// Add adds other counts.
func (c *FlowCounts) Add(o FlowCounts) {
	more := o.fields()
	for i, f := range c.fields() {
		AddCount(f, *more[i])
	}
}

// Append writes the counts canonically.
func (c *FlowCounts) Append(w *canon.Writer) {
	for _, f := range c.fields() {
		w.Uvarint(*f)
	}
}

// Read reads what Append wrote.
func (c *FlowCounts) Read(r *canon.Reader) {
	for _, f := range c.fields() {
		*f = r.Uvarint()
	}
}

// FlowTotals are the flows of one NAS that arrived in one hour of region time. The NAS's KindNASTotals entry of that
// hour has the bytes that RADIUS reported, to be compared with Bytes less Fixed.
type FlowTotals struct {
	NAS  string
	Hour int64 // its start, Unix seconds
	FlowCounts
	Bytes     uint64 // of flows that have a subscriber
	Fixed     uint64 // of Bytes: of fixed addresses without a RADIUS session
	Charged   uint64 // of Bytes: went into usage records, also at a price of zero
	Ambiguous uint64 // bytes of flows across a change of the address's holder
}

// Entry returns the totals' ledger entry.
func (t *FlowTotals) Entry() Entry {
	var w canon.Writer
	t.Append(&w)
	for _, n := range [...]uint64{t.Bytes, t.Fixed, t.Charged, t.Ambiguous} {
		w.Uvarint(n)
	}
	return Entry{Kind: KindFlowTotals, Session: SessionKey{NAS: t.NAS, Start: t.Hour}, State: w.B}
}

// FlowTotals reads an entry of kind KindFlowTotals.
func (e *Entry) FlowTotals() (FlowTotals, error) {
	r, t := canon.NewReader(e.State), FlowTotals{NAS: e.Session.NAS, Hour: e.Session.Start}
	t.Read(r)
	t.Bytes, t.Fixed, t.Charged, t.Ambiguous = r.Uvarint(), r.Uvarint(), r.Uvarint(), r.Uvarint()
	return t, e.closeState(r)
}

func (e *Entry) closeState(r *canon.Reader) error {
	if err := r.Close(); err != nil {
		return fmt.Errorf("read %s entry %d: %w", e.Kind, e.Seq, err)
	}
	return nil
}

// SlotSeconds is the length of a Sample's slot.
const SlotSeconds = 300

// Sample is traffic of a burstable subscription in five minutes. Samples of one subscription and slot add up.
type Sample struct {
	Account      string // set by the state machine
	Offering     string // in force, with Version; set by the state machine
	Version      uint32
	Subscription string
	Slot         int64 // its start, Unix seconds, a multiple of SlotSeconds
	Up, Down     uint64
}

// AppendSamples writes samples canonically.
func AppendSamples(w *canon.Writer, list []Sample) {
	w.Uvarint(uint64(len(list)))
	for _, x := range list {
		w.String(x.Account)
		w.String(x.Offering)
		w.Uvarint(uint64(x.Version))
		w.String(x.Subscription)
		w.Varint(x.Slot)
		w.Uvarint(x.Up)
		w.Uvarint(x.Down)
	}
}

// ReadSamples reads what AppendSamples wrote.
func ReadSamples(r *canon.Reader) (list []Sample) {
	for n := r.Count(7); n > 0; n-- {
		list = append(list, Sample{
			Account: r.String(), Offering: r.String(), Version: r.Uint32(), Subscription: r.String(), Slot: r.Varint(),
			Up: r.Uvarint(), Down: r.Uvarint(),
		})
	}
	return list
}

// SamplesEntry returns the ledger entry of samples that a NAS exported.
func SamplesEntry(nas string, list []Sample) Entry {
	var w canon.Writer
	AppendSamples(&w, list)
	return Entry{Kind: KindSamples, Session: SessionKey{NAS: nas}, State: w.B}
}

// Samples reads an entry of kind KindSamples.
func (e *Entry) Samples() ([]Sample, error) {
	r := canon.NewReader(e.State)
	list := ReadSamples(r)
	return list, e.closeState(r)
}
