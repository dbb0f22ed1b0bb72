package sim

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// roaming is voice by a shared table and prefixes of its own, with an evening rate.
func roaming() tariff.Offering {
	per := func(micro money.Amount) tariff.Price { return tariff.Price{Amount: micro, Per: 60} }
	return tariff.Offering{
		ID: "calls", Name: "Calls", Currency: "EUR", ValidFrom: epochStart.Unix() - 1, Service: "voice",
		Windows: []tariff.Window{{Name: "evening", From: 18 * 3600, To: 8 * 3600}},
		Usage: []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Table: "world",
			Destinations: []tariff.Destination{{Zone: "own", Prefixes: []string{"+4900"}}},
			Rates: []tariff.Rate{
				{Zone: "own", Price: per(0)},
				{Zone: "home", Price: per(60_000), First: 60, Next: 1, Fee: 10_000},
				{Zone: "home", Window: "evening", Price: per(31_000), First: 60, Next: 1},
				{Zone: "mobile", Price: per(127_001), Next: 7},
				{Price: per(1_990_000), Next: 60}}}},
		Promotions:  []tariff.Promotion{{ID: "opening", Name: "Opening", Kind: tariff.Discount, Percent: 123_457, From: epochStart.Unix() + 3600, Until: epochStart.Unix() + 3*3600}},
		Reservation: tariff.Reservation{Quota: 600, TTLSeconds: 3600},
		Profile:     tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed,
	}
}

// X4 for calls: random calls of a region that is cut off meanwhile; the centre rates
// every record again by the catalog's text and table and comes to the same bytes, and
// verify closes.
func TestX4CallsByASharedTable(t *testing.T) {
	w, refused := callsOf(t, roaming())
	records, pieces := w.rateAgain(t, "calls")
	promoted := map[string]int{}
	if err := w.eachEntry(func(e *journal.Entry, _ []byte) {
		if e.Kind == journal.KindUsage && len(e.Usage.Parts) > 0 {
			_, by := tariff.BaseZone(e.Usage.Parts[0].Zone)
			promoted[by]++
		}
	}); err != nil {
		t.Fatal(err)
	}
	if promoted["opening"] < 20 || promoted[""] < 20 {
		t.Errorf("records by promotion %v: the run was to have enough with and without", promoted)
	}
	if records < 100 || pieces < records || refused == 0 || refused > 80 {
		t.Errorf("%d records with %d slices, %d calls refused: the run was to have enough of each", records, pieces, refused)
	}
}

// Promotions with an amount and limits pay a part of such calls, and the books, the budget's
// slices and verify agree on what they took.
func TestPromotionsPayForCalls(t *testing.T) {
	o := roaming()
	o.Promotions = []tariff.Promotion{{ID: "opening", Name: "Opening", Kind: tariff.Discount, Percent: 123_457, Amount: 50_000, Budget: 30 * money.Micro, Count: 500},
		{ID: "each", Name: "Each", Kind: tariff.Discount, Percent: 300_000, Most: 900_000, PerPerson: 12, Order: 1}}
	w, _ := callsOf(t, o)
	r, id, start := w.regions[0], "goes-on", w.unix()
	w.office.deposit(&subscriber{w: w, region: r, account: "c5", id: "c5", login: "c5"}, 9*money.Micro)
	w.runUntil(w.now + 5*time.Second)
	for _, c := range []command.Command{
		&command.Reserve{NAS: r.nas, Key: fsm.ReserveKey(r.nas, id, "", "", "c5"), SessionID: id, Login: "c5", Called: "+49301"},
		&command.Accounting{NAS: r.nas, SessionID: id, Login: "c5", Status: command.Start, Event: start, Giga: true, Called: "+49301"},
		&command.Accounting{NAS: r.nas, SessionID: id, Login: "c5", Status: command.Interim, Event: start + 100, Seconds: 100, Giga: true, Called: "+49301"},
	} {
		if res, err := r.do(c); err != nil || res.Code != command.OK {
			t.Fatalf("%T: %+v, %v", c, res, err)
		}
	}
	pending := 0
	for _, s := range r.lead().state.Report().Sessions {
		for _, p := range s.Pending {
			if feed.IsBudget(p.Bucket) {
				pending++
			}
		}
	}
	if _, err := w.audit.check(); err != nil || pending == 0 {
		t.Errorf("while promotions have %d payments of a call that goes on: %v", pending, err)
	}
	took, drawn, times, counted := map[string]int64{}, int64(0), int64(0), 0
	if err := w.eachEntry(func(e *journal.Entry, _ []byte) {
		switch {
		case e.Kind == journal.KindPromoted && e.Unit == "EUR":
			drawn += e.Amount
		case e.Kind == journal.KindPromoted:
			times += e.Amount
		case e.Kind == journal.KindUsage:
			for i := range e.Usage.Parts {
				off, _ := e.Usage.Parts[i].Off()
				for _, x := range off {
					took[x.Rule] -= int64(x.Amount)
					counted++
				}
			}
		}
	}); err != nil {
		t.Fatal(err)
	}
	if took["opening"] != drawn || drawn == 0 || times < 20 || took["each"] == 0 || took["each"] > 6*900_000 || counted < 40 {
		t.Errorf("promotions took %v in %d records, budgets lost %d and %d times", took, counted, drawn, times)
	}
}

// callsOf has six people make calls by an offering, for a while without the centre, and closes
// the books.
func callsOf(t *testing.T, o tariff.Offering) (w *World, refused int) {
	t.Helper()
	w = newCalmWorld(t)
	ctx := context.Background()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(store.Run(ctx, w.office.store, "test", func(ctx context.Context, tx store.Tx) (catalog.Table, error) {
		return w.office.services.Catalog.PublishTableTx(ctx, tx, "world", []tariff.Destination{{Zone: "home", Prefixes: []string{"+49", "0"}}, {Zone: "mobile", Prefixes: []string{"+4915", "+4917"}}})
	}))
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{o}))
	r, rng := w.regions[0], rand.New(rand.NewPCG(4, 5))
	for i := range 6 {
		id := fmt.Sprintf("c%d", i)
		must(w.office.services.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: id, Customer: "cust", Currency: "EUR"}))
		must(w.office.services.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: id, Account: id, Home: r.name, Login: id, Password: "a long password", Offering: "calls"}))
		w.office.deposit(&subscriber{w: w, region: r, account: id, id: id, login: id}, money.Amount(1+i)*3*money.Micro)
	}
	w.runUntil(w.now + 5*time.Second)
	for n := range 160 {
		if n == 40 {
			r.cutTill, w.calm = w.now+3000*time.Second, false // the centre cannot be reached
		}
		login, called, id := fmt.Sprintf("c%d", rng.IntN(6)), []string{"+49301", "030", "+49151", "+4917", "+490077", "+1555"}[rng.IntN(6)], fmt.Sprintf("call-%d", n)
		res, err := r.do(&command.Reserve{NAS: r.nas, Key: fsm.ReserveKey(r.nas, id, "", "", login), SessionID: id, Login: login, Called: called})
		must(nil, err)
		if res.Code != command.OK {
			refused++
			continue
		}
		start, seconds := w.unix(), int64(0)
		for report := range 1 + rng.IntN(7) {
			c := &command.Accounting{NAS: r.nas, SessionID: id, Login: login, Status: command.Interim, Event: start + seconds, Seconds: seconds, Giga: true, Called: called}
			if report == 0 {
				c.Status = command.Start
			}
			must(r.do(c))
			if slices.ContainsFunc(r.lead().state.Effects(1000), func(e fsm.Effect) bool { return e.Kind == fsm.EffectDisconnect && e.Session.ID == id }) {
				break
			}
			seconds += 1 + rng.Int64N(60)
			w.runUntil(w.now + time.Duration(seconds+start-w.unix())*time.Second)
		}
		must(r.do(&command.Accounting{NAS: r.nas, SessionID: id, Login: login, Status: command.Stop, Event: start + seconds, Seconds: seconds, Giga: true, Called: called, Cause: 1}))
	}
	w.calm = true
	w.runUntil(w.now + 3600*time.Second)
	if s := r.nodes[0].state; s.Backlog() != 0 {
		t.Fatalf("backlog %d", s.Backlog())
	}
	if _, err := w.audit.check(); err != nil {
		t.Error(err)
	}
	return w, refused
}

// rateAgain makes each record of an offering anew from its reports, by the plan of what
// the catalog says; those for which an allowance paid are left to verify.
func (w *World) rateAgain(t *testing.T, offering string) (records, pieces int) {
	t.Helper()
	ctx := context.Background()
	tables, err := w.office.services.Catalog.Tables(ctx, "", 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	env := rating.Env{Tables: map[string]*rating.Prefixes{}}
	for i := range tables {
		x := &tables[i].Table
		if env.Tables[tariff.TableKey(x.ID, x.Version)], err = rating.NewTable(x); err != nil {
			t.Fatal(err)
		}
	}
	offerings, err := w.audit.offerings()
	if err != nil {
		t.Fatal(err)
	}
	plans := map[string]*rating.Plan{}
	for _, o := range offerings {
		if plans[feed.OfferingKey(o.ID, o.Version)], err = rating.Compile(o, env); err != nil {
			t.Fatal(err)
		}
	}
	err = w.eachEntry(func(e *journal.Entry, raw []byte) {
		if e.Kind != journal.KindUsage || e.Usage.Offering != offering || len(replay.Allowances(e.Usage)) > 0 {
			return
		}
		u := *e.Usage
		plan := plans[feed.OfferingKey(u.Offering, u.OfferingVersion)]
		u.TariffHash = plan.Hash
		u.Parts = append([]journal.UsagePart(nil), u.Parts...)
		for i := range u.Parts {
			p := &u.Parts[i]
			c := plan.Component(p.Component)
			zone, ok := plan.Zone(c, u.CalledStation)
			if !ok {
				t.Fatalf("%s cannot be called", u.CalledStation)
			}
			zone = plan.Promoted(c, zone, promotionAt(offerings, plan, c, p.Uses[0].From))
			p.Zone, p.Slices = plan.ZoneName(c, zone), nil
			tally := p.Before
			for _, use := range p.Uses {
				var priced []rating.Priced
				if priced, tally, err = plan.Rate(nil, rating.Context{Component: c, Zone: zone, Start: p.Start}, tally, use); err != nil {
					t.Fatal(err)
				}
				for _, x := range priced {
					p.Slices = append(p.Slices, journal.PaidSlice{Rule: x.Rule, Kind: x.Kind, Quantity: x.Quantity, Charged: x.Charged, Amount: x.Amount})
				}
			}
			p.Slices = merged(p.Slices)
			pieces += len(p.Slices)
		}
		again := *e
		again.Usage = &u
		if mine := again.Encode(); !bytes.Equal(mine, raw) {
			t.Fatalf("record %d of %s:\nedge   %+v\ncentre %+v", u.Number, e.Session, *e.Usage, u)
		}
		records++
	})
	if err != nil {
		t.Fatal(err)
	}
	return records, pieces
}

// promotionAt is the best of the promotions that the catalog has for a component at an instant,
// for customers of any time.
func promotionAt(offerings []*tariff.Offering, plan *rating.Plan, component int, at int64) (best tariff.Promoted) {
	for _, o := range offerings {
		if o.ID != plan.ID || o.Version != plan.Version {
			continue
		}
		for _, p := range o.Promotes(&o.Usage[component]) {
			if p[0].Runs(at) && (best == nil || p[0].Percent > best[0].Percent) {
				best = p
			}
		}
	}
	return best
}

// merged makes equal neighbours one, as a record has them.
func merged(list []journal.PaidSlice) (out []journal.PaidSlice) {
	for _, x := range list {
		if n := len(out); n > 0 && out[n-1].Rule == x.Rule && out[n-1].Kind == x.Kind && x.Kind != rating.KindFee {
			out[n-1].Quantity, out[n-1].Charged, out[n-1].Amount = out[n-1].Quantity+x.Quantity, out[n-1].Charged+x.Charged, out[n-1].Amount+x.Amount
			continue
		}
		out = append(out, x)
	}
	return out
}

// eachEntry walks what the centre has of all regions.
func (w *World) eachEntry(fn func(e *journal.Entry, raw []byte)) error {
	for _, r := range w.regions {
		err := w.office.store.Reader().Entries(context.Background(), r.name, func(_, _ uint64, raw []byte, _ journal.Hash) error {
			e, err := journal.DecodeEntry(raw)
			if err == nil {
				fn(&e, raw)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
