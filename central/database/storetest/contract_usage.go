package storetest

import (
	"fmt"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/ledger"
	"meridian/central/core/regions"
	"meridian/central/core/statements/usage"
	"meridian/internal/pure/money"
)

// Usage of a region and period comes page by page, each record once, with what it
// cost.
func testUsage(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	v1, err := w.Catalog.List(w.Ctx, "", 0, 1)
	w.must(err)
	e := NewEdge("north")
	e.Add(Epoch())
	number, used := uint32(0), uint64(0)
	record := func(at int64, octets uint64) {
		number++
		entries := cut(number, used, octets, &v1[0].Offering, 0, money.Amount(octets)*1000, "owed")
		used += octets
		for i := range entries {
			entries[i].At = start + at*1e6
		}
		entries[0].Usage.From, entries[0].Usage.To = start/1e6+at, start/1e6+at+60
		e.Add(entries...)
	}
	for n := range int64(4) {
		record(n*60, 100)
	}
	unknown := cut(9, used, 1, &v1[0].Offering, 0, 0, "")
	unknown[0].At, unknown[0].Usage.OfferingVersion = start+200e6, 9
	e.Add(unknown...)
	record(240, 100)
	w.Ingest(e, e.All())
	read := func(what string, from, to int64, want string) {
		t.Helper()
		got := ""
		for after, more := (ledger.Place{}), true; more; {
			page, err := w.Usage.Read(w.Ctx, usage.Query{Region: "north", From: start + from*1e6, To: start + to*1e6}, after, 2)
			w.must(err)
			for _, x := range page.Events {
				got += fmt.Sprintln(x.Subscription, x.Offering, x.Usage, x.Session, x.Start, x.End, x.Quantity, x.Charged)
			}
			if page.Skipped > 0 {
				got += "skipped\n"
			}
			if more = page.Next != nil; more {
				after = *page.Next
			}
		}
		if got != want {
			t.Errorf("%s:\n%swant\n%s", what, got, want)
		}
	}
	read("four minutes", 60, 240, `s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:01:00Z 2026-11-21T00:02:00Z 100MB 0.10
s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:02:00Z 2026-11-21T00:03:00Z 100MB 0.10
s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:03:00Z 2026-11-21T00:04:00Z 100MB 0.10
skipped
`)
	// The region is lost; its disk is found, with two more records, and the next epoch has one.
	last := uint64(len(e.Raw))
	const fifth = "s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:04:00Z 2026-11-21T00:05:00Z 100MB 0.10\n"
	record(300, 70)
	record(360, 30)
	w.closed()
	_, err = w.take(e, last+1, uint64(len(e.Raw)))
	w.must(err)
	read("late usage that nobody has settled", 240, 3600, fifth)
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	next := NewEdge("north")
	next.Epoch = 2
	first := began(e, int(last))
	first.At = start + 400e6
	next.Add(first)
	again := cut(1, 0, 20, &v1[0].Offering, 0, 20_000, "owed")
	for i := range again {
		again[i].At, again[i].Session.ID = start+420e6, "next"
	}
	again[0].Usage.From, again[0].Usage.To = start/1e6+420, start/1e6+480
	next.Add(again...)
	b := next.All()
	b.Term = 1
	w.Ingest(next, b)
	w.approve(e)
	w.settleLate()
	read("late usage counts", 240, 3600, fifth+`s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:05:00Z 2026-11-21T00:06:00Z 70MB 0.07
s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:06:00Z 2026-11-21T00:07:00Z 30MB 0.03
s-u1 prepaid usage nas-1/next@1795219200#1 2026-11-21T00:07:00Z 2026-11-21T00:08:00Z 20MB 0.02
`)
	read("only late usage", 360, 400, "s-u1 prepaid usage nas-1/sess-u1@1795219200#1 2026-11-21T00:06:00Z 2026-11-21T00:07:00Z 30MB 0.03\n")
	if page, err := w.Usage.Read(w.Ctx, usage.Query{Region: "south", To: start * 2}, ledger.Place{}, 10); err != nil || len(page.Events) != 0 || page.Next != nil {
		t.Errorf("of a region without usage: %+v, %v", page, err)
	}
	if _, err := w.Usage.Read(w.Ctx, usage.Query{Region: "north", To: 1, Unpriced: "GB"}, ledger.Place{}, 10); !fault.Is(err, fault.Invalid) {
		t.Errorf("in no unit: %v", err)
	}
	if _, err := w.Usage.Read(w.Ctx, usage.Query{To: 1}, ledger.Place{}, 10); !fault.Is(err, fault.Invalid) {
		t.Errorf("of no region: %v", err)
	}
}
