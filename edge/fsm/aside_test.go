package fsm

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// evenings are calls at 0.10 a minute, of which a pack of ten minutes gives at 0.02, and a
// bonus of 1.00 at 0.04.
func evenings() *tariff.Offering {
	cents := func(n int64) []tariff.Rate {
		return []tariff.Rate{{Price: tariff.Price{Amount: eur / 100 * money.Amount(n), Per: 60}}}
	}
	o := perMinute()
	o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Rates: cents(10)}, {Name: "pack price", Unit: tariff.Seconds, Rates: cents(2)}, {Name: "bonus price", Unit: tariff.Seconds, Rates: cents(4)}}
	o.Usage[0].Rates[0].Fee = 50_000
	o.Allowances = []tariff.Allowance{
		{Name: "pack", Unit: tariff.Seconds, Amount: 600, Priority: -2, RatedBy: "pack price", Filter: tariff.Filter{Usage: []string{"calls"}}},
		{Name: "bonus", Unit: tariff.Money, Amount: eur, Priority: -1, RatedBy: "bonus price", Filter: tariff.Filter{Usage: []string{"calls"}}},
	}
	return o
}

// By hand, of a call of an hour: the fee is 0.05, ten minutes of the pack are 0.20, the bonus
// is 25 minutes at 0.04, and 25 minutes more are 2.50. The fee is paid by the bonus, which
// stands before money: it is 23 minutes and 45 seconds then, and the rest is 2.625.
func TestAnAllowanceGivesAtOtherPrices(t *testing.T) {
	if err := evenings().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10*eur, evenings())
	r.want("dial", r.login("c").Code, command.OK)
	start := r.now
	r.acct(command.Start, "c", start, 0, 0)
	for _, n := range []int64{300, 900, 1000, 2500, 3600} {
		r.tick(start + n - r.now)
		status := command.Interim
		if n == 3600 {
			status = command.Stop
		}
		r.acct(status, "c", start, n, 0)
		r.reloaded()
		r.ok(&command.CutAll{Limit: 10})
	}
	paid := map[journal.Unit]int64{}
	by := map[string]money.Amount{}
	for _, e := range r.entries {
		if e.Kind == journal.KindCharge {
			paid[e.Unit] += e.Amount
		}
		if e.Kind != journal.KindUsage {
			continue
		}
		for _, p := range e.Usage.Parts {
			for _, x := range p.Slices {
				by[p.Component] += x.Amount
			}
		}
	}
	r.want("paid", fmt.Sprint(paid), "map[EUR:3825000 seconds:600]")
	r.want("by component", fmt.Sprint(by), "map[bonus price:0.95 calls:2.675 pack price:0.20]")
}

// By hand: the pack gives whole minutes and has 30 seconds, so it pays for none. The first minute of a
// call is free, and has no fee then; the second costs the fee of 0.05 and 0.10.
func TestAnAllowanceThatIsTooSmallBringsNoFee(t *testing.T) {
	o := evenings()
	o.Allowances, o.Usage, o.Usage[0].Free.Units = o.Allowances[:1], o.Usage[:2], 60
	o.Allowances[0].Amount, o.Usage[1].Rates[0].Next = 30, 60
	r := newRegion(t, 10*eur, o)
	r.login("c")
	start := r.now
	r.acct(command.Start, "c", start, 0, 0)
	r.tick(60)
	r.acct(command.Interim, "c", start, 60, 0)
	r.want("after the free minute", 10*eur-r.free(), 0)
	r.tick(60)
	r.acct(command.Stop, "c", start, 120, 0)
	r.want("after two", 10*eur-r.free(), 150_000)
	r.explained(o)
}

// Allowances of all kinds that give at other prices come to the same at the edge and by
// `meridian rate`: of sessions, calls to zones, events, what is counted by period, and through
// versions.
//
//meridian:deep
func TestOtherPricesAreTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(7, 9))
	paid := 0
	for run := range 100 {
		o := perMinute()
		o.TZData = zones.Latest
		unit := []tariff.Unit{tariff.Seconds, tariff.Events}[rng.IntN(2)]
		price := func() tariff.Price {
			return tariff.Price{Amount: money.Amount(rng.Int64N(90_000)), Per: 1 + rng.Int64N(60)}
		}
		main := tariff.Usage{Name: "main", Unit: unit, Rates: []tariff.Rate{{Price: price(), Fee: money.Amount(rng.Int64N(2) * 70_000)}}}
		if rng.IntN(2) == 0 {
			main.Counted, main.Every = tariff.ByPeriod, &tariff.Period{Unit: tariff.Day, Count: 1}
		}
		if unit == tariff.Events {
			o.Usage = tariff.PerUnit(tariff.Seconds, 0, 1)
		} else {
			o.Usage = nil
		}
		o.Usage = append(o.Usage, main)
		o.Allowances = nil
		for i := range 1 + rng.IntN(3) {
			by := tariff.Usage{Name: fmt.Sprint("price", i), Unit: unit, Rates: []tariff.Rate{{Next: rng.Int64N(30), Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 1 + rng.Int64N(200), Price: price()}, {Price: price(), Flat: money.Amount(rng.Int64N(2) * 30_000)}}}}}
			a := tariff.Allowance{Name: fmt.Sprint("pack", i), Unit: unit, Amount: 1 + rng.Int64N(500), Priority: -1 - i, RatedBy: by.Name, Filter: tariff.Filter{Usage: []string{"main"}}}
			switch rng.IntN(4) {
			case 0:
				a.Unit, a.Amount = tariff.Money, 1+rng.Int64N(3_000_000)
			case 1:
				a.Factor = tariff.Ratio{Num: 1 + rng.Int64N(3), Den: 1}
			case 2:
				a.Every, a.Anchor = &tariff.Period{Unit: tariff.Day, Count: 1}, tariff.Calendar
			}
			o.Usage, o.Allowances = append(o.Usage, by), append(o.Allowances, a)
		}
		offerings := []tariff.Offering{*o}
		if rng.IntN(3) == 0 {
			next := *o
			next.Usage = append([]tariff.Usage(nil), o.Usage...)
			next.Version, next.ValidFrom = 2, t0+4*86400
			next.Usage[len(next.Usage)-1].Rates = []tariff.Rate{{Price: price()}}
			offerings = append(offerings, next)
		}
		at := int64(t0)
		events := []trial.Event{{Event: "activate", Subscription: "sub", Start: instantOf(at)}}
		for range 20 {
			at += 1000 + rng.Int64N(50_000)
			events = append(events, trial.Event{Subscription: "sub", Usage: "main", Start: instantOf(at), Quantity: fmt.Sprint(1 + rng.Int64N(90))})
		}
		all := same(t, offerings, nil, events)
		if t.Failed() {
			t.Fatalf("run %d: %+v", run, offerings)
		}
		paid += strings.Count(strings.Join(all, ", "), "pack")
	}
	if paid < 200 {
		t.Errorf("allowances paid %d times: too seldom", paid)
	}
}

// A new epoch goes on with what a day has come to at other prices, and so does the next home.
func TestOtherPricesOfAPeriodGoOn(t *testing.T) {
	o := evenings()
	o.Usage[0].Counted, o.Usage[0].Every = tariff.ByPeriod, &tariff.Period{Unit: tariff.Day, Count: 1}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10*eur, o)
	r.want("dial", r.login("c").Code, command.OK)
	r.acct(command.Start, "c", r.now, 0, 0)
	r.tick(100)
	r.acct(command.Stop, "c", r.now-100, 100, 0)
	r.tick(60)
	sub := r.s.subscriptions.get("sub")
	v := r.s.inForce(sub, r.now)
	have := sub.countedOf(v, "pack price")
	if have == nil || have.tally.Quantity != 100 || have.tally.Charged != 33_333 {
		t.Fatalf("100 s at 0.02 a minute: %+v", have)
	}
	was := *have
	sub.rare.counted = nil
	r.s.countOn(sub, []feed.Counted{{Offering: v.ID, Version: 1, Component: "pack price", From: was.from, Tally: was.tally}}, r.now)
	if have = sub.countedOf(v, "pack price"); have == nil || have.tally != was.tally || have.until != was.until {
		t.Fatalf("after an epoch: %+v, want %+v", have, was)
	}
}
