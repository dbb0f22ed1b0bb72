package storetest

import (
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. A day's megabyte costs 0.01 by version 1 and 0.004 by version 2, a night's
// 0.001 by both; night begins at 22:00. Of 100 MB from 21:59 to 22:01, even, a bundle
// pays 20, the day's price 30 (0.30), the night's 50 (0.05). Then 10 MB at 22:02
// (0.01). By version 2 the 30 MB cost 0.12: 0.18 come back, and not for the bundle's
// nor for the night's. By version 3 the bundle has 30 MB: 10 more of those of the day are its own,
// and another 0.04 come back once the day is over.
func testReratingParts(t *testing.T, open Opener) {
	const ten = start/1e6 + 22*3600
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(day money.Amount, pack int64) *replay.Version {
		o := Offering("windows")
		o.Windows = []tariff.Window{{Name: "night", From: 22 * 3600, To: 6 * 3600}}
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Window: "night", Price: tariff.Price{Amount: 1000, Per: mega}}, {Price: tariff.Price{Amount: day, Per: mega}}},
			Shares: []tariff.Share{{Partner: "network", Percent: 500_000}}}}
		o.Allowances = []tariff.Allowance{{Name: "pack", Unit: tariff.Bytes, Amount: pack}}
		return w.version(o)
	}
	v1 := version(10_000, 20*mega)
	version(4_000, 20*mega)
	version(4_000, 30*mega)
	e := NewEdge("north")
	e.Add(Epoch(), journal.Entry{Kind: journal.KindGiven, Account: "a-u1", Subscription: "s-u1", Bucket: "north/1/2", Unit: "bytes", Amount: 20 * mega, Detail: "pack", Ref: "s-u1/1"})
	first := inParts(1, v1, []rating.Use{{Quantity: 100 * mega, From: ten - 60, To: ten + 60}}, replay.State{},
		journal.PaidSlice{Rule: "pack", Kind: rating.KindCovered, Quantity: 20 * mega, Charged: 20 * mega, Bucket: "north/1/2"},
		journal.PaidSlice{Rule: "windows@1/data", Quantity: 30 * mega, Charged: 30 * mega, Amount: 300_000},
		journal.PaidSlice{Rule: "windows@1/data/night", Quantity: 50 * mega, Charged: 50 * mega, Amount: 50_000})
	bundle, cash := Charge("u1", 350_000), Charge("u1", 350_000)
	bundle.Cut, bundle.Bucket, bundle.Unit, bundle.Amount, cash.Cut = 1, "north/1/2", "bytes", 20*mega, 1
	e.Add(first, bundle, cash)
	paid := []replay.Paid{{Bucket: "north/1/2", Unit: "bytes", Amount: 20 * mega}, {Bucket: "a-u1/cash", Unit: "EUR", Amount: 350_000}}
	r, exact, err := v1.Record(first.Session.Start, first.Usage, paid)
	if err != nil || !exact {
		t.Fatalf("the record by hand is none: %v, %+v", err, r)
	}
	second := inParts(2, v1, []rating.Use{{Quantity: 10 * mega, From: ten + 60, To: ten + 120}}, r.Parts[0].After,
		journal.PaidSlice{Rule: "windows@1/data/night", Quantity: 10 * mega, Charged: 10 * mega, Amount: 10_000})
	more := Charge("u1", 10_000)
	more.Cut = 2
	e.Add(second, more)
	w.Ingest(e, e.All())
	w.clock.Store(start + 24*3600e6)

	request := rerating.Request{Offering: "windows", Version: 1, Corrected: 2, To: start + 24*3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Over != 1 || got.Refunded != 180_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("by version 2: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	request.Corrected = 3
	if got := w.page(request, "run-3"); got.Records != 0 || got.Skipped["its session or period must be corrected as a whole, but is still open or extends beyond the run's time range"] != 2 {
		t.Errorf("by version 3, on the day: %+v", got)
	}
	w.clock.Store(start + 60*3600e6)
	request.To = start + 60*3600e6
	if got := w.page(request, "run-4"); got.Records != 2 || got.Over != 1 || got.Refunded != 40_000 || len(got.Skipped) != 0 {
		t.Errorf("by version 3: %+v", got)
	}
	if got := w.page(request, "run-5"); got.Before != 2 || got.Refunded != 0 {
		t.Errorf("by version 3 again: %+v", got)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 5*money.Micro-140_000 { // 0.36 were charged
		t.Errorf("the statement closes at %s", s.Closing)
	}
	if got := w.balances("EUR", journal.Partner+"network"); got[journal.Partner+"network"] != -70_000 {
		t.Errorf("the partner's half of 0.14 is %v", got)
	}
	w.holds("V1", "V2", "V7")
}

// inParts is a record of u1's session by a version's component data.
func inParts(number uint32, v *replay.Version, uses []rating.Use, before replay.State, slices ...journal.PaidSlice) journal.Entry {
	e := Usage("u1", uint64(uses[0].Quantity))
	u := e.Usage
	e.Cut, u.Number, u.Offering, u.OfferingVersion, u.TariffHash = number, number, v.ID, v.Version, v.Hash()
	u.From, u.To = uses[0].From, uses[0].To
	u.CumulativeIn = uint64(before.Tally.Quantity + uses[0].Quantity)
	u.Before, u.Slices = rating.State{}, nil
	u.Parts = []journal.UsagePart{{Component: "data", Start: e.Session.Start, Before: before.Tally, Uses: uses, Slices: slices}}
	return e
}
