package statement

import (
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
)

// entryLines collects the lines of ledger entries, which are added in the ledger's order. A region writes a fee as one
// entry for each bucket that pays, and one for the part that is owed. Together they are one line, with the kind and
// the source of the first.
type entryLines struct {
	lines []Line
	last  *journal.Entry
}

func (x *entryLines) add(e *journal.Entry, l Line) {
	if x.last != nil && continuesFee(x.last, e) {
		fee := &x.lines[len(x.lines)-1]
		fee.Amount += l.Amount
		fee.Owed += l.Owed
	} else {
		x.lines = append(x.lines, l)
	}
	x.last = e
}

// continuesFee reports whether next is another part of the fee or one-time charge that e has paid a part of.
func continuesFee(e, next *journal.Entry) bool {
	paid := e.Kind == journal.KindRecurring || e.Kind == journal.KindOneTime
	otherSource := next.Kind == journal.KindOwed || next.Kind == e.Kind && next.Bucket != e.Bucket
	sameFee := next.Ref == e.Ref && next.Offering == e.Offering && next.Version == e.Version && next.Quantity == e.Quantity
	return paid && otherSource && sameFee && next.At == e.At
}

// linesOfEntries returns the lines of late entries and of records, as far as they are in the unit.
func linesOfEntries(late []regions.LateEntry, records []ledger.Record, unit journal.Unit) []Line {
	var x entryLines
	for i := range late {
		if l, ok := lateLine(&late[i], unit); ok {
			x.add(late[i].Entry, l)
		}
	}
	x.last = nil
	for i := range records {
		r := &records[i]
		if r.Entry == nil || r.Entry.Unit != "" && r.Entry.Unit != unit {
			continue
		}
		if l, ok := line(r.Entry); ok {
			l.Source = settlement.Source(r.Region, r.Epoch, r.Seq)
			x.add(r.Entry, l)
		}
	}
	return x.lines
}
