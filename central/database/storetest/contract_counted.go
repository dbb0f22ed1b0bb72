package storetest

import (
	"fmt"
	"reflect"
	"testing"

	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// A new epoch is told how far a period has come: by the newest record of each component,
// whichever session and batch it was of. 10 MB are free; by the two sessions of 8 MB 16 are used
// and 6 of them paid.
func testCountedOn(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	o := Offering("monthly")
	o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Free: tariff.Free{Units: 10 * mega}, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 20_000, Per: mega}}}}}
	v := w.version(o)
	const november = start/1e6 - 20*86400
	e, at := NewEdge("north"), replay.State{}
	e.Add(Epoch())
	for i, cost := range []int64{0, 120_000} {
		record := inParts(1, v, []rating.Use{{Quantity: 8 * mega, New: true}}, at)
		record.Session.ID, record.At = fmt.Sprint("s", i), start+int64(i)
		u := record.Usage
		u.CumulativeIn, u.Parts[0].Period = u.InOctets, november
		r, _, err := v.Record(record.Session.Start, u, nil)
		w.must(err)
		u.Parts[0].Slices, at = r.Parts[0].Slices, r.Parts[0].After
		if e.Add(record); cost > 0 {
			charge := Charge("u1", cost)
			charge.Session, charge.At = record.Session, record.At
			e.Add(charge)
		}
	}
	w.Ingest(e, e.Batch(1, 2))
	w.Ingest(e, e.Batch(3, 4))
	w.closed()
	opening, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(opening)
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	want := []feed.Counted{{Offering: "monthly", Version: v.Version, Component: "data", From: november, Tally: at.Tally}}
	for i := range rows {
		if rows[i].Kind != feed.KindService {
			continue
		}
		entity, err := rows[i].Decode()
		w.must(err)
		if got := entity.(*feed.Service).Counted; !reflect.DeepEqual(got, want) || at.Tally.Quantity != 16*mega || at.Tally.Charged != 120_000 {
			t.Errorf("the next epoch is told %+v, want %+v", got, want)
		}
		return
	}
	t.Error("the next epoch is told nothing")
}
