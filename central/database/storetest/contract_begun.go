package storetest

import (
	"reflect"
	"testing"

	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// A new epoch is told what the ended one's ledger says of fees in arrears of which none was
// charged yet, and since when a subscription is barred: since the first of two bars that
// nobody lifted; and of when the newest entry is.
func testBegunFees(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	e := NewEdge("north")
	e.Add(Epoch(), journal.Entry{Kind: journal.KindBegun, Account: "a-u1", Subscription: "s-u1", Ref: "s-u1/line/1000"})
	for i, action := range []feed.Action{feed.ActionBar, feed.ActionUnbar, feed.ActionBar, feed.ActionBar} {
		o, err := w.Orders.Place(w.Ctx, feed.Order{Subscription: "s-u1", Action: action})
		w.must(err)
		answer := ended("u1", o.ID)
		answer.At = start + int64(i)*60e6
		e.Add(answer)
	}
	e.AddRaw([]byte("not an entry")) // it tells no time
	w.Ingest(e, e.All())
	w.closed()
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	told := 0
	for i := range rows {
		if rows[i].Kind != feed.KindService {
			continue
		}
		entity, err := rows[i].Decode()
		w.must(err)
		got := entity.(*feed.Service)
		want := feed.Fees{{Component: "line", First: 1000, Last: 1000, Until: 1000}}
		if told++; !reflect.DeepEqual(got.Charged, want) || !got.Barred || got.BarredSince != start/1e6+120 || got.Known != start/1e6+180 {
			t.Errorf("the next epoch is told %+v, want charged %+v, barred since %d, known until a minute later", got, want, int64(start/1e6+120))
		}
	}
	if told != 1 {
		t.Errorf("%d services are told, want 1", told)
	}
}
