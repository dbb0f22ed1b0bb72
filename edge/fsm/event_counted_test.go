package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
	"meridian/internal/trial"
)

// films is a line with films at 3.99, of which one is free each day, and messages that
// fall from 0.10 to 0.05 after ten of a day, at least 0.25 each time, at most 2.00 a day.
func films() *tariff.Offering {
	o := flat()
	o.ID, o.Recurring, o.Services = "films", nil, []string{"tv", "sms"}
	day := &tariff.Period{Unit: tariff.Day, Count: 1}
	o.Usage = []tariff.Usage{
		{Name: "films", Service: "tv", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: day, Free: tariff.Free{Events: 1}, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 3_990_000, Per: 1}}}},
		{Name: "sms", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: day, MinEvent: 250_000, MaxPeriod: 2 * eur,
			Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 10, Price: tariff.Price{Amount: 100_000, Per: 1}}, {Price: tariff.Price{Amount: 50_000, Per: 1}}}}}},
	}
	o.Thresholds = []tariff.Threshold{{Name: "many", On: "sms", Metric: tariff.Used, Value: 14, Recurring: true}}
	return o
}

func (r *region) sold() (sum money.Amount) {
	return r.sum(journal.KindCharge)
}

// Events that go on over a day, by hand. Films: the first is free, the second 3.99; two at
// once are not sold, nor one that no money is left for, and neither counts. Messages: 2 are
// 0.25 at least; 8 more are 0.80; 4 more 4 × 0.05, at least 0.25: 1.30 with the first. 30
// more are 1.50, of which 0.70 are left of the day's 2.00. The next day begins anew.
func TestEventsThatGoOnOverADay(t *testing.T) {
	if err := films().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 10_240_000, films())
	for _, c := range []struct {
		id, usage string
		n, wait   int64
		refused   command.Reason
		charged   money.Amount // in all
	}{
		{"f0", "films", 2, 0, command.ReasonOneByOne, 0},
		{"f1", "films", 1, 0, 0, 0},
		{"f2", "films", 1, 60, 0, 3_990_000},
		{"m1", "sms", 2, 60, 0, 4_240_000},
		{"m1", "sms", 2, 60, 0, 4_240_000}, // once
		{"m2", "sms", 8, 60, 0, 5_040_000},
		{"m3", "sms", 4, 60, 0, 5_290_000},
		{"m4", "sms", 30, 60, 0, 5_990_000},
		{"m5", "sms", 3, 60, 0, 5_990_000},
		{"f3", "films", 1, 60, 0, 9_980_000},
		{"f4", "films", 1, 60, command.ReasonNoBalance, 9_980_000},
		{"f5", "films", 1, 86400, 0, 9_980_000},
		{"m6", "sms", 1, 0, 0, 10_230_000},
		{"f6", "films", 1, 60, command.ReasonNoBalance, 10_230_000},
	} {
		r.tick(c.wait)
		if c.id == "f5" { // a dearer version: what the day has free is free
			next := films()
			next.Version, next.ValidFrom = 2, r.now-120
			next.Usage[0].Rates[0].Price.Amount = 5 * eur
			r.feed(feed.KindOffering, feed.OfferingKey(next.ID, 2), next)
		}
		res := r.sell(c.id, c.usage, c.n, "")
		r.want(c.id+" refused", res.Reason, c.refused)
		r.want("charged after "+c.id, r.sold(), c.charged)
		r.reloaded()
	}
	if r.s.tombs.live == 0 {
		t.Error("no sale is a tombstone yet")
	}
	r.want("the second messages again, a day later", r.sell("m2", "sms", 8, "").Code, command.Repeated)
	r.want("others by their id", r.sell("m2", "sms", 7, "").Code, command.OutOfOrder)
	r.want("told", r.notices(), "many at 14 of sms")
}

// Random sales, over midnights and versions, come to the same by `meridian rate`.
func TestCountedEventsCostTheSameInATrial(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 4))
	for run := range 30 {
		first := films()
		first.Usage[1].MinEvent, first.Usage[1].MaxEvent = money.Amount(rng.Int64N(2)*250_000), money.Amount(rng.Int64N(2)*900_000)
		first.Usage[1].Rates[0].Fee, first.Usage[1].Free.Units = money.Amount(rng.Int64N(2)*30_000), rng.Int64N(5)
		next := films()
		next.Version, next.ValidFrom = 2, t0+40_000
		next.Usage[0].Free.Events, next.Usage[1].MaxPeriod, next.Usage[1].MinEvent = 3, money.Amount(rng.Int64N(4))*eur, money.Amount(rng.Int64N(2)*350_000)
		r := newRegion(t, 1000*eur, first)
		r.feed(feed.KindOffering, feed.OfferingKey(next.ID, 2), next)
		tr, err := trial.New([]tariff.Offering{*first, *next}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var events []trial.Event
		for i := range 15 {
			n, usage := 1+rng.Int64N(6), "sms"
			if rng.IntN(3) == 0 {
				n, usage = 1, "films"
			}
			r.want("sold", r.sell(fmt.Sprint("e", i), usage, n, "").Code, command.OK)
			events = append(events, trial.Event{Subscription: "sub", Usage: usage, Quantity: fmt.Sprint(n), Start: time.Unix(r.now, 0).UTC().Format(time.RFC3339)})
			r.tick(rng.Int64N(14_000))
		}
		rows, err := tr.Rate("usage", events, why.Language(""))
		if err != nil {
			t.Fatal(err)
		}
		var sum money.Amount
		for i := range rows {
			sum += rows[i].Cost
		}
		if sum != r.sold() {
			t.Fatalf("run %d: the trial says %s, the edge %s (%s)\n%+v", run, sum, r.sold(), r.paid(), rows)
		}
	}
}
