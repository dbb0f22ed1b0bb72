package rerating

import (
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// refundsBefore lists the refunds of sales by the place of the next usage record. The last ones have the zero place.
func refundsBefore(entries []ledger.Record) map[ledger.Place][]*journal.Entry {
	refunds := map[ledger.Place][]*journal.Entry{}
	var waiting []*journal.Entry
	for i := range entries {
		switch e := entries[i].Entry; {
		case e == nil || e.Kind != journal.KindUsage:
		case e.Undoes():
			waiting = append(waiting, e)
		case len(waiting) > 0:
			refunds[entries[i].Place()], waiting = waiting, nil
		}
	}
	refunds[ledger.Place{}] = waiting
	return refunds
}

// refund gives both versions the free units of refunded sales back.
func (x *run) refund(refunds []*journal.Entry) {
	if x.change == nil {
		return
	}
	for _, e := range refunds {
		x.change.Refund(e)
	}
}
