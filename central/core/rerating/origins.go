package rerating

import (
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// A session that has moved with its NAS is a session in each region's ledger, but its prices go on from one to the
// next. A run therefore takes the later records for further ones of the first session.

// origins are those of the moved sessions whose records a run has read.
type origins map[journal.SessionKey]journal.Origin

// join returns an entry as one of its first session. It must have been given the entry's usage record before.
func (o origins) join(e *journal.Entry) *journal.Entry {
	if e == nil || e.Cut == 0 {
		return e
	}
	if origin := e.Remarks().Origin; origin.Records > 0 {
		o[e.Session] = origin
	} else if e.Usage != nil { // the first session has the same key if it moved in its first second
		delete(o, e.Session)
	}
	origin, moved := o[e.Session]
	if !moved {
		return e
	}
	joined := *e
	joined.Session.Start, joined.Cut = origin.Start, e.Cut+origin.Records
	if e.Usage != nil {
		usage := *e.Usage
		usage.Number += origin.Records
		joined.Usage = &usage
	}
	return &joined
}

// joinMoved does that for a list in the ledger's order.
func joinMoved(list []ledger.Record) []ledger.Record {
	known := origins{}
	for i := range list {
		list[i].Entry = known.join(list[i].Entry)
	}
	return list
}
