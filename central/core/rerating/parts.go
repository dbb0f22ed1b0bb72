package rerating

import (
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
)

// compare begins with an account's records. Where they cannot be corrected one by one, lives are
// played.
func (x *run) compare() {
	var err error
	x.plays = nil
	if x.change, err = replay.NewChange(x.old.parts, x.new.parts); err != nil || x.hangs() {
		p := x.playable()
		x.change, x.plays = nil, &p
	}
	if err != nil {
		x.oddParts = err.Error()
	}
}

// parts prices a record in parts by both versions, and tells by how much it costs
// more by the corrected one and what allowances took too much of its session until then,
// or why that cannot be told.
func (x *run) parts(rec *Record) (inParts bool, more money.Amount, back []replay.Paid, odd string) {
	e := rec.Entry
	u := e.Usage
	if x.follows(e) {
		return x.after(e)
	}
	if e.Kind != journal.KindUsage || len(u.Parts) == 0 || u.Offering != x.Offering || u.OfferingVersion != x.Version || u.TariffHash != x.old.hash {
		return false, 0, nil, ""
	}
	if x.change == nil {
		return true, 0, nil, x.oddParts
	}
	more, back, err := x.change.Record(e, rec.Paid, rec.Last)
	if err != nil {
		return true, 0, nil, err.Error()
	}
	if _, exact, err := x.old.parts.Record(e.Session.Start, u, rec.Paid); err != nil || !exact {
		return true, 0, nil, "its original version's prices do not reproduce its charge"
	}
	return true, more, back, ""
}

// follows tells whether a record is of the corrected version itself: it may go on from what the
// wrong one had counted.
func (x *run) follows(e *journal.Entry) bool {
	return x.change != nil && e.Kind == journal.KindUsage && len(e.Usage.Parts) > 0 && e.Usage.Offering == x.Offering && e.Usage.OfferingVersion == x.Corrected && e.Usage.TariffHash == x.new.hash
}

// after is parts for such a record; it is none where nothing changes.
func (x *run) after(e *journal.Entry) (inParts bool, more money.Amount, back []replay.Paid, odd string) {
	more, known, err := x.change.After(e)
	if err != nil {
		return true, 0, nil, err.Error()
	}
	return known && more != 0, more, nil, ""
}

// charges is what money pays for of a record.
func charges(u *journal.UsageRecord) (sum money.Amount) {
	for _, x := range u.Slices {
		sum += x.Amount
	}
	for i := range u.Parts {
		sum += journal.SumOf(u.Parts[i].Slices)
	}
	return sum
}
