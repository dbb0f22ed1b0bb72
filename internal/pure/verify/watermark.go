package verify

import "meridian/internal/pure/journal"

// watermark follows the instant of which a region says that all usage from before it is in
// its ledger: it only rises, and is never ahead of region time.
func (w *walk) watermark(e *journal.Entry) {
	w.a.v2.checked++
	if e.Quantity <= w.closed || e.Quantity > e.At/1_000_000 {
		w.a.v2.fail("%s closes the period until %d at %d, after %d: a watermark must rise and lie in the past", w.here(), e.Quantity, e.At/1_000_000, w.closed)
	}
	w.closed, w.dailyLag = max(w.closed, e.Quantity), e.DailyLag()
}

// inPeriod holds a usage record against the watermark before it. From where the first one
// goes on no entry says: a session may have begun long before its region served.
func (w *walk) inPeriod(e *journal.Entry) {
	if e.Kind != journal.KindUsage || w.closed == 0 {
		return
	}
	if e.Usage.Unpriced() && e.Usage.From >= w.closed-w.dailyLag && e.Detail != journal.Adjustment {
		return // the watermark has said that daily records were open
	}
	if late := e.Usage.From < w.closed; late != (e.Detail == journal.Adjustment) {
		w.a.v2.fail("%s: usage record %d of session %s begins at %d, but the period until %d was already closed, and its detail is %q: the region closed a period before it had all the usage",
			w.here(), e.Usage.Number, e.Session, e.Usage.From, w.closed, e.Detail)
	}
}
