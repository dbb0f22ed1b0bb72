package testkit

import (
	"testing"
	"time"

	"meridian/central/core/regions"
	"meridian/central/database/storetest"
	"meridian/internal/pure/journal"
)

const entriesPerBatch = 1000

// Ledger stands in for a region. It passes entries through the centre's real ingestion.
type Ledger struct {
	*storetest.Edge
	t    testing.TB
	sink *regions.Service
	sent uint64
}

// NewLedger begins a region's first epoch. The centre learns of it with the first Ingest.
func NewLedger(t testing.TB, sink *regions.Service, region string) *Ledger {
	l := &Ledger{Edge: storetest.NewEdge(region), t: t, sink: sink}
	l.Add(storetest.Epoch())
	return l
}

// Ingest adds entries, and sends the centre all that it lacks.
func (l *Ledger) Ingest(entries ...journal.Entry) {
	l.t.Helper()
	l.Add(entries...)
	for end := uint64(len(l.Raw)); l.sent < end; {
		last := min(end, l.sent+entriesPerBatch)
		_, refused, err := l.sink.Ingest(l.t.Context(), l.Region, l.Batch(l.sent+1, last))
		if err != nil || refused != nil {
			l.t.Fatalf("ingest: %v, %v", err, refused)
		}
		l.sent = last
	}
}

// Ledger returns the world's ledger of a region.
func (w *World) Ledger(region string) *Ledger {
	w.needOwnCentre("a region's ledger")
	if w.ledgers[region] == nil {
		w.ledgers[region] = NewLedger(w.T, w.Env.Core.Regions, region)
	}
	return w.ledgers[region]
}

// Settle ingests entries of a region, and waits until they are projected.
func (w *World) Settle(region string, entries ...journal.Entry) {
	w.T.Helper()
	l := w.Ledger(region)
	l.Ingest(entries...)
	w.Await("the projections catch up", func() bool {
		return w.Number(`SELECT coalesce(max(seq), 0) FROM projection_cursors WHERE region = $1`, region) == int64(l.sent)
	})
}

// Watermark says, an hour later, that a region has sent all its usage before an instant.
func Watermark(until time.Time) journal.Entry {
	return journal.Entry{Kind: journal.KindWatermark, At: until.Add(time.Hour).UnixMicro(), Quantity: until.Unix()}
}
