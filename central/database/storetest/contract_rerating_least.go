package storetest

import (
	"context"
	"fmt"
	"reflect"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// By hand. October costs at least 2.00 by version 1, 0.80 by version 2. Nothing was used, and
// 2.00 were charged: 1.20 come back, once, and the correction says of which period.
func testReratingLeast(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	for _, least := range []money.Amount{2_000_000, 800_000} {
		o := Offering("least")
		o.Usage[0].Counted, o.Usage[0].MinPeriod = tariff.ByPeriod, least
		w.version(o)
	}
	const october, days = start/1e6 - 51*86400, 31
	ref := fmt.Sprintf("s-u1/usage/%d", int64(october))
	fee := Moved(journal.KindRecurring, "u1", 2_000_000)
	fee.Ref, fee.Quantity, fee.Detail, fee.Offering, fee.Version = ref, days*86400, journal.Least{Offering: "least", Version: 1, Minimum: 2_000_000}.String(), "least", 1
	e := NewEdge("north")
	e.Add(Epoch(), fee)
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	request := rerating.Request{Offering: "least", Version: 1, Corrected: 2, To: start + 3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 1 || got.Refunded != 1_200_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("October: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Before != 1 || got.Records != 0 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	w.must(w.Backend.View(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		list, err := w.Backend.Rerating(tx).Of(ctx, "a-u1", 0, 1<<62, 10)
		if len(list) != 1 || !reflect.DeepEqual(list[0].Minima, []rerating.Minimum{{Period: ref, Least: 800_000, Fee: -1_200_000}}) {
			t.Errorf("corrections %+v", list)
		}
		return err
	}))
	w.holds("V1", "V7")
}

// By hand. Version 1 should have cost 0.80 a month at least, as version 2 says, which comes in
// January. Nobody used anything in November and December. Who was served until a month's end owes it:
// one who was barred for a while, and not who was barred or had left by then. What somebody had before he
// changed his offering is not known where nothing was charged; he owes it for the month in which he came.
// The last 10 days of November cost 0.27, and the last 19 of December 0.49.
func testReratingIdle(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	o := Offering("least")
	o.Usage[0].Counted, o.ValidFrom = tariff.ByPeriod, 1
	w.version(o)
	const day, december = 86400 * int64(1_000_000), start + 10*86400*int64(1_000_000)
	e := NewEdge("north")
	e.Add(Epoch())
	order := func(name string, action feed.Action, offering string, days int64) {
		placed, err := w.Orders.Place(w.Ctx, feed.Order{Subscription: "s-" + name, Action: action, Offering: offering})
		w.must(err)
		e.Add(journal.Entry{Kind: journal.KindOrder, At: december + days*day, Account: "a-" + name, Subscription: "s-" + name, Ref: placed.ID, Detail: "executed"})
	}
	for _, name := range []string{"stays", "barred", "back", "left", "came"} {
		w.Subscriber(name, "north")
		if name != "came" {
			w.has(name, "least")
		}
	}
	order("barred", feed.ActionBar, "", 9)
	order("back", feed.ActionBar, "", 10)
	order("left", feed.ActionTerminate, "", 11)
	order("came", feed.ActionChange, "least", 12)
	w.Ingest(e, e.All())
	order("back", feed.ActionUnbar, "", 20)
	w.Ingest(e, e.Batch(uint64(len(e.Raw)), uint64(len(e.Raw))))
	w.clock.Store(december + 28*day)
	o.Usage[0].MinPeriod, o.ValidFrom = 800_000, (december+31*day)/1_000_000
	w.version(o)
	w.clock.Store(december + 40*day)
	request := rerating.Request{Offering: "least", Version: 1, Corrected: 2, To: december + 40*day, Undercharge: rerating.Owe}
	got := w.page(request, "run-1")
	owed := map[string]money.Amount{}
	for _, l := range got.Lines {
		owed[l.Account] = l.Owed
	}
	if want := map[string]money.Amount{"a-stays": 1_070_000, "a-barred": 270_000, "a-back": 1_070_000, "a-left": 270_000, "a-came": 490_000}; !reflect.DeepEqual(owed, want) || len(got.Skipped) != 1 {
		t.Errorf("owed %v, want %v: %+v", owed, want, got)
	}
	if got := w.page(request, "run-2"); got.Before != 7 || got.Records != 0 || got.Owed != 0 {
		t.Errorf("again: %+v", got)
	}
	const november = december/1_000_000 - 30*86400
	if a, err := w.Explain.Of(w.Ctx, fmt.Sprintf("correction/s-stays/usage/%d/0/0/2", november), why.English); err != nil || !a.Explained || a.Recomputed != "0.27" {
		t.Errorf("why: %v, %+v", err, a)
	}
	w.holds("V1", "V7")
}

// Version 1 should have cost 3.10 a month at least, and nothing was used. The last 10 days of November cost
// 1.03. A pause begins on 10 December and lasts: December's 9 days cost 0.90, and January nothing.
func testReratingPaused(t *testing.T, open Opener) {
	const day, december = 86400 * int64(1_000_000), start + 10*86400*int64(1_000_000)
	w := NewWorld(t, open)
	o := Offering("least")
	o.Usage[0].Counted, o.ValidFrom = tariff.ByPeriod, 1
	w.version(o)
	w.Subscriber("u1", "north")
	w.has("u1", "least")
	w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		_, err := w.Orders.PauseTx(ctx, tx, orders.Pause{ID: "trip", Subscription: "s-u1", Cause: feed.PauseHoliday})
		return err
	}))
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(journal.Entry{Kind: journal.KindOrder, At: december + 9*day, Account: "a-u1", Subscription: "s-u1", Ref: "trip", Detail: "executed"})
	w.Ingest(e, e.All())
	const end = december + 70*day
	w.clock.Store(end)
	o.Usage[0].MinPeriod, o.ValidFrom = 3_100_000, end/1_000_000+86400
	w.version(o)
	got := w.page(rerating.Request{Offering: "least", Version: 1, Corrected: 2, To: end, Undercharge: rerating.Owe}, "run")
	if got.Owed != 1_030_000+900_000 || got.Records != 2 || len(got.Skipped) != 0 {
		t.Errorf("a period that ends in a pause: %+v", got)
	}
	w.holds("V1", "V7")
}

// has gives a subscriber another offering, which he has had from the start.
func (w *World) has(name, offering string) {
	w.T.Helper()
	w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		list, err := w.Backend.Accounts(tx).Subscriptions(ctx, []string{"s-" + name})
		w.must(err)
		list[0].Offering = offering
		return w.Backend.Accounts(tx).SaveState(ctx, list)
	}))
}

// A megabyte costs 0.02 by version 1, and 10 days of November should have cost 0.80 at least. Who used
// 25 MB on its 22nd owes 0.30 for it, who used 50 MB nothing, who used nothing 0.80: also where the run,
// or the part of the ledger that is read at once, in which November ends has no usage of it.
func testReratingIdleParts(t *testing.T, open Opener) {
	const day, november = 86400 * int64(1_000_000), start/1e6 - 20*86400
	w := NewWorld(t, open)
	o := Offering("least")
	o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 20_000, Per: mega}}}}}
	o.ValidFrom = 1
	v := w.version(o)
	e := NewEdge("north")
	e.Add(Epoch())
	use := func(name string, megabytes, period, at int64) {
		r := inParts(1, v, []rating.Use{{Quantity: megabytes * mega, New: true}}, replay.State{})
		r.Account, r.Subscription, r.At, r.Usage.Parts[0].Period = "a-"+name, "s-"+name, at, period
		r.Session.ID = fmt.Sprint(name, at)
		price, _, err := v.Record(r.Session.Start, r.Usage, nil)
		w.must(err)
		r.Usage.Parts[0].Slices = price.Parts[0].Slices
		charge := Charge(name, int64(price.Amount()))
		charge.Session, charge.At = r.Session, at
		e.Add(r, charge)
	}
	for _, name := range []string{"idle", "some", "much"} {
		w.Subscriber(name, "north")
		w.Deposit(name, name, 5*money.Micro)
		w.has(name, "least")
	}
	use("some", 25, november, start+day)
	use("much", 50, november, start+day)
	for i := range int64(4) { // December is not over
		for _, name := range []string{"some", "much"} {
			use(name, 1, november+30*86400, start+(11+i)*day)
		}
	}
	w.Ingest(e, e.All())
	w.clock.Store(start + 20*day)
	o.Usage[0].MinPeriod, o.ValidFrom = 2_400_000, start/1e6+41*86400
	w.version(o)
	want := map[string]money.Amount{"a-idle": 800_000, "a-some": 300_000}
	const end = start + 20*day
	for _, c := range []struct {
		name string
		page int
		cuts []int64
	}{
		{"one run", 0, []int64{0, end}},
		{"one run, by parts", 3, []int64{0, end}},
		{"a cut in November", 0, []int64{0, start + 5*day, end}},
		{"a cut at its end", 3, []int64{0, start + 10*day, end}},
		{"cuts before and after it", 3, []int64{0, start + 2*day, start + 13*day, end}},
	} {
		if w.Rerating.Page = c.page; c.page == 0 {
			w.Rerating.Page = rerating.MaxEntries
		}
		owed := map[string]money.Amount{}
		for i := 1; i < len(c.cuts); i++ {
			for _, account := range []string{"a-idle", "a-some", "a-much"} {
				got := w.page(rerating.Request{Offering: "least", Version: 1, Corrected: 2, Account: account, From: c.cuts[i-1], To: c.cuts[i], Undercharge: rerating.Owe}, "")
				for _, l := range got.Lines {
					owed[l.Account] += l.Owed - l.Refunded
				}
			}
		}
		if !reflect.DeepEqual(owed, want) {
			t.Errorf("%s: owed %v, want %v", c.name, owed, want)
		}
	}
}
