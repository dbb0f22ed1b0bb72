package verify

import "meridian/internal/pure/journal"

// undo follows the record by which a sale of events is refunded, and returns its amount, which is not above zero. The
// entries after it cannot return more than the sale took: see bear and bearUnits.
func (w *walk) undo(e *journal.Entry) (due wide) {
	u := e.Usage
	for i := range u.Parts {
		for _, x := range u.Parts[i].Slices {
			due = due.plus(int64(x.Amount))
		}
	}
	if units := e.Returned(); units != 0 {
		w.returnFree(e, &u.Parts[0], units)
	}
	if u.Number != 2 || !due.negative() && !due.isZero() {
		w.a.v2.fail("%s: record %d of sale %s refunds it for %s micro-units: a refund is the second record, and charges nothing",
			w.here(), u.Number, e.Session, due)
	}
	return due
}

// returnFree takes the free units that a refund gives back out of their period's count.
func (w *walk) returnFree(e *journal.Entry, p *journal.UsagePart, units int64) {
	k := countedKey{e.Subscription, p.Component, e.Usage.Offering, p.Period}
	count, known := w.counted[k]
	if !known {
		return
	}
	if units <= 0 || units > e.Quantity || count.at.known && units > count.at.free {
		w.a.v2.fail("%s: the refund of sale %s returns %d free units, but the sale had %d units, and its period %d free ones",
			w.here(), e.Session, units, e.Quantity, count.at.free)
	}
	count.Quantity -= units
	if count.at.known {
		count.at.free -= units
	}
	w.counted[k] = count
}

// bearUnits follows what a sale took from allowances of units, and reports whether the entry returns some of that.
func (w *walk) bearUnits(e *journal.Entry) bool {
	if e.Session.NAS != journal.SoldNAS || e.Unit.IsMoney() {
		return false
	}
	s := w.session(e.Session)
	if e.Kind == journal.KindCharge {
		s.units += e.Amount
	}
	if e.Kind != journal.KindRefund {
		return false
	}
	if s.units -= e.Amount; s.units < 0 {
		w.a.v4.fail("%s: %d %s are refunded for sale %s: %d more than it took", w.here(), e.Amount, e.Unit, e.Session, -s.units)
	}
	return true
}
