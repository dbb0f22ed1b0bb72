package storetest

import (
	"testing"

	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// By hand. Of 1.5 GB at 1.00 the region brought 1.0 GB before its epoch ended; the rest was
// found on its disk, and settled. At 0.40 a GB they cost 0.60: 0.90 come back, to the next
// epoch, once. The partner has half of all of it, before and after.
func testReratingLateEntries(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 5*money.Micro)
	version := func(price money.Amount) *tariff.Offering {
		o := Offering("shared")
		o.Usage = tariff.PerUnit(tariff.Bytes, price, 1e9)
		o.Usage[0].Shares = []tariff.Share{{Partner: "tower", Percent: 500_000}}
		list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
		w.must(err)
		return &list[0]
	}
	v1 := version(money.Micro)
	version(400_000)
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(cut(1, 0, 1000, v1, money.Micro, 0, "")...)
	w.Ingest(e, e.All())
	w.closed()
	e.Add(cut(2, 1000, 500, v1, 500_000, 0, "")...)
	_, err := w.take(e, 4, 5)
	w.must(err)
	w.approve(e)
	w.settleLate()
	if got := w.balances("EUR", "liability/partner:tower")["liability/partner:tower"]; got != -750_000 {
		t.Errorf("the partner has %d, want half of 1.50", got)
	}
	w.green("settled")
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	request := rerating.Request{Offering: "shared", Version: 1, Corrected: 2, To: start + 3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Refunded != 900_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("with late entries: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Records != 0 || got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 4_400_000 {
		t.Errorf("the statement closes at %s", s.Closing)
	}
	if got := w.balances("EUR", "liability/partner:tower")["liability/partner:tower"]; got != -300_000 {
		t.Errorf("the partner has %d, want half of 0.60", got)
	}
	if a, err := w.Explain.Of(w.Ctx, "correction/north/1/4/2", why.English); err != nil || !a.Explained {
		t.Errorf("why: %v, %+v", err, a)
	}
	w.green("rerated")
}

// By hand. A session costs 0.10 a megabyte by version 1, and by version 2 0.08 up to 10 MB
// and 0.05 beyond. It uses 8 MB, 4 MB and 6 MB; records from the second on are asked for:
// they cost 0.26 and 0.30, as they would in the whole session. Then the first one is.
func testReratingFromTheMiddle(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(cheap, dear money.Amount) *replay.Version {
		o := Offering("middle")
		o.Windows = []tariff.Window{{Name: "night", To: 6 * 3600}}
		rate := tariff.Rate{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 10 * mega, Price: tariff.Price{Amount: dear, Per: mega}}, {Price: tariff.Price{Amount: cheap, Per: mega}}}}
		other := rate
		other.Window = "night"
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{rate, other}}}
		return w.version(o)
	}
	v1 := version(100_000, 100_000)
	version(50_000, 80_000)
	e, at := NewEdge("north"), replay.State{}
	e.Add(Epoch())
	for i, megabytes := range []int64{8, 4, 6} {
		record := inParts(uint32(i+1), v1, []rating.Use{{Quantity: megabytes * mega}}, at)
		r, _, err := v1.Record(record.Session.Start, record.Usage, nil)
		w.must(err)
		record.Usage.Parts[0].Slices, at = r.Parts[0].Slices, r.Parts[0].After
		charge := Charge("u1", int64(r.Amount()))
		charge.Cut = record.Cut
		e.Add(record, charge)
	}
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	request := rerating.Request{Offering: "middle", Version: 1, Corrected: 2, From: start + 4_000_000, To: start + 3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Refunded != 1_000_000-260_000-300_000 || len(got.Skipped) != 0 {
		t.Errorf("from the second record on: %+v", got)
	}
	request.From = 0
	if got := w.page(request, "run-2"); got.Records != 1 || got.Before != 2 || got.Refunded != 160_000 {
		t.Errorf("all of it: %+v", got)
	}
	w.holds("V1", "V2", "V7")
}
