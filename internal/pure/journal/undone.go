package journal

import "meridian/internal/pure/rating"

// DetailUndone is the Detail of the second usage record of a sale of events, by which its seller has refunded it. The
// record's one part has the negative quantity and amount, and KindRefund entries follow it.
const DetailUndone = "refunded"

// Undoes reports whether an entry is such a record.
func (e *Entry) Undoes() bool {
	return e.Kind == KindUsage && e.Session.NAS == SoldNAS && e.Detail == DetailUndone
}

// Returned is the number of free units that such a record gives back to its period. If there are any, the part's Before
// is the period's count before that.
func (e *Entry) Returned() (units int64) {
	if !e.Undoes() || len(e.Usage.Parts) != 1 {
		return 0
	}
	for _, x := range e.Usage.Parts[0].Slices {
		if x.Kind == rating.KindFree {
			units -= x.Quantity
		}
	}
	return units
}
