package storetest

import (
	"context"
	"slices"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// holds has checks of verify look at all that there is, by the catalog's prices.
func (w *World) holds(checks ...string) {
	w.T.Helper()
	w.Drain()
	list, err := w.Catalog.List(w.Ctx, "", 0, 100)
	w.must(err)
	var o verify.Options
	for i := range list {
		o.Offerings = append(o.Offerings, &list[i].Offering)
	}
	for _, f := range verify.Check(w.Ctx, w.Reader(), nil, nil, o) {
		if slices.Contains(checks, f.ID) && !f.OK {
			w.T.Errorf("%s: %s", f.ID, f.Detail)
		}
	}
}

// tickets is a sale of cinema tickets by volume tiers, and what bears its price.
func tickets(o *tariff.Offering, cut uint32, n int64, amount money.Amount) []journal.Entry {
	kind := journal.KindCharge
	if amount < 0 {
		kind = journal.KindRefund
	}
	m := Moved(kind, "u1", int64(max(amount, -amount)))
	m.Session, m.Cut = journal.SessionKey{NAS: journal.SoldNAS, ID: "group", Start: start / 1e6}, cut
	e := m
	e.Kind, e.Bucket, e.Unit, e.Amount = journal.KindUsage, "", "", 0
	e.Usage = &journal.UsageRecord{Number: cut, Offering: o.ID, OfferingVersion: o.Version, Parts: []journal.UsagePart{{Component: "tickets",
		Uses: []rating.Use{{Quantity: n}}, Slices: []journal.PaidSlice{{Rule: "tickets", Quantity: n, Charged: n, Amount: amount}}}}}
	return []journal.Entry{e, m}
}

// By hand. The cinema gets 80 % of tickets that cost 8.50, or 7.00 from ten on: of three
// tickets 25.50, 20.40. Six more make 76.50; the tenth makes all of them cost 70.00, so 6.50
// come back, and 5.20 of the cinema's part. The television costs 10.00 a month, of which 3.333333
// are given back; broadcasters get 40 % of the 6.666667 that stay, 2.6666668, rounded down.
// Three charges of a micro-unit at 50 % are one, and none when they are given back.
func testRevenue(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 200*money.Micro)
	o := Offering("evening")
	price := func(a money.Amount) tariff.Price { return tariff.Price{Amount: a, Per: 1} }
	o.Zone = "Asia/Tokyo"
	o.Usage = append(o.Usage, tariff.Usage{Name: "tickets", Unit: tariff.Events, Rates: []tariff.Rate{{Mode: tariff.Volume, Tiers: []tariff.Tier{{UpTo: 9, Price: price(8_500_000)}, {Price: price(7_000_000)}}}},
		Shares: []tariff.Share{{Partner: "cinema", Percent: 800_000}}})
	o.Usage[0].Shares = []tariff.Share{{Partner: "network", Percent: 500_000}}
	o.Recurring = []tariff.Recurring{{Name: "television", Price: 10 * money.Micro, Every: tariff.Period{Unit: tariff.Month, Count: 1}, Shares: []tariff.Share{{Partner: "broadcasters", Percent: 400_000}}}}
	list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	v := &list[0]
	expect := func(when string, want map[string]int64) {
		t.Helper()
		codes := []string{}
		for code := range want {
			codes = append(codes, journal.Partner+code)
		}
		got := w.balances("EUR", codes...)
		for code, n := range want {
			if got[journal.Partner+code] != -n {
				t.Errorf("%s: %s has %d, want %d", when, code, -got[journal.Partner+code], n)
			}
		}
	}
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(tickets(v, 1, 3, 25_500_000)...)
	w.Ingest(e, e.All())
	expect("three tickets", map[string]int64{"cinema": 20_400_000})
	n := uint64(len(e.Raw))
	e.Add(tickets(v, 2, 6, 51_000_000)...)
	e.Add(tickets(v, 3, 1, -6_500_000)...)
	w.Ingest(e, e.Batch(n+1, uint64(len(e.Raw))))
	expect("ten tickets", map[string]int64{"cinema": 56_000_000})

	fee := func(kind journal.Kind, amount int64) journal.Entry {
		m := Moved(kind, "u1", amount)
		m.Ref, m.Offering, m.Version = "s-u1/television/1795219200", v.ID, v.Version
		return m
	}
	octets := func(number uint32, amount money.Amount) journal.Entry {
		u := Usage("u1", 1)
		u.Cut, u.Usage.Number, u.Usage.Offering, u.Usage.OfferingVersion = number, number, v.ID, v.Version
		u.Usage.Slices = []rating.Slice{{Rule: "usage", Quantity: 1, Amount: amount}}
		return u
	}
	for i, x := range []struct {
		entry journal.Entry
		want  map[string]int64
	}{
		{fee(journal.KindRecurring, 10_000_000), map[string]int64{"broadcasters": 4_000_000}},
		{fee(journal.KindCredit, 3_333_333), map[string]int64{"broadcasters": 2_666_666}},
		{octets(1, 1), map[string]int64{"network": 0}},
		{octets(2, 1), map[string]int64{"network": 1}},
		{octets(3, 1), map[string]int64{"network": 1}},
		{octets(4, -3), map[string]int64{"network": 0}},
	} {
		at := uint64(len(e.Raw))
		x.entry.At = start + int64(i/4)*15*3600e6 // the last two are of the next day in Tokyo
		e.Add(x.entry)
		w.Ingest(e, e.Batch(at+1, at+1))
		expect(x.entry.Kind.String(), x.want)
	}
	w.holds("V7")

	got, err := w.Revenue.Partners(w.Ctx, "2026-11-21", "2026-11-22")
	w.must(err)
	want := []revenue.Partner{
		{Partner: "broadcasters", Offering: "evening", Version: 1, Component: "television", Unit: "EUR", Charged: 6_666_667, Percent: 400_000, Part: 2_666_666},
		{Partner: "cinema", Offering: "evening", Version: 1, Component: "tickets", Unit: "EUR", Charged: 70_000_000, Percent: 800_000, Part: 56_000_000},
		{Partner: "network", Offering: "evening", Version: 1, Component: "usage", Unit: "EUR", Charged: 2, Percent: 500_000, Part: 1},
	}
	if len(got) != len(want) || got[0] != want[0] || got[1] != want[1] || got[2] != want[2] {
		t.Errorf("the first day: %+v", got)
	}
	if got, err = w.Revenue.Partners(w.Ctx, "2026-11-22", ""); err != nil || len(got) != 1 || got[0].Charged != -2 || got[0].Part != -1 {
		t.Errorf("after it: %+v, %v", got, err)
	}
	for _, span := range [][2]string{{"soon", ""}, {"2026-11-22", "2026-11-22"}} {
		if _, err := w.Revenue.Partners(w.Ctx, span[0], span[1]); !fault.Is(err, fault.Invalid) {
			t.Errorf("%v: %v", span, err)
		}
	}

	// What 64 bits do not hold: three days of 4 000 000 000 000.00 are told one by one.
	key := revenue.Key{Region: "north", Offering: v.ID, Version: v.Version, Component: "tickets", Unit: "EUR"}
	for day := int32(30_000); day < 30_003; day++ {
		w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
			_, err := w.Backend.Revenue(tx).Add(ctx, []revenue.Row{{Key: key, Day: revenue.AllTime, Amount: 4e18}, {Key: key, Day: day, Amount: 4e18}})
			return err
		}))
	}
	if _, err := w.Revenue.Partners(w.Ctx, "2052-02-20", ""); !fault.Is(err, fault.TooLarge) {
		t.Errorf("huge days: %v", err)
	}
	if got, err = w.Revenue.Partners(w.Ctx, "2052-02-21", "2052-02-22"); err != nil || len(got) != 1 || got[0].Charged != 4e18 || got[0].Part != 32e17 {
		t.Errorf("a huge day: %+v, %v", got, err)
	}
	w.must(w.Reader().Revenue(w.Ctx, func(verify.Revenue) error { return nil }))
}
