package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// seats are up to five at 10.00 a month, further ones at 5.00, with 1.00 and 0.50 once, by
// days of 31.
func seats() *tariff.Offering {
	o := flat()
	o.ID, o.Recurring, o.Services = "seats", nil, []string{"office"}
	o.Usage = []tariff.Usage{{Name: "seats", Service: "office", Unit: tariff.Events, Counted: tariff.ByPeriod, WeightScale: 31,
		Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 5, Flat: eur, Price: tariff.Price{Amount: 10 * eur, Per: 1}}, {Flat: eur / 2, Price: tariff.Price{Amount: 5 * eur, Per: 1}}}}}},
		{Name: "sms", Service: "office", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 100_000, Per: 1}}}}}
	return o
}

// By hand. On 15 January at 8:00 17 days have not ended: 2 seats are 1.00 + 2 × 10.00 × 17/31.
// One that goes at once is given back for the 16 days that have not begun. Nothing goes back that
// was not paid: of 10.00 for another one 6.81, and three for the whole month are 3.19 cheaper. By
// the next version its price comes back, 10.333333 × 6/31. February begins with none.
func TestSeatsComeAndGo(t *testing.T) {
	if err := seats().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 40*eur, seats())
	for _, c := range []struct {
		id      string
		n, days int64
		weight  int64 // −1 = by the calendar
		refused command.Reason
		charged money.Amount // in all, less what was given back
	}{
		{"a", 2, 0, -1, 0, 11_967_741},
		{"a", 2, 0, -1, 0, 11_967_741}, // once
		{"b", -1, 0, -1, 0, 6_806_451},
		{"c", -2, 0, -1, command.ReasonLevel, 6_806_451},
		{"d", -1, 0, 31, 0, 0}, // 10.00, of what was paid
		{"e", 1, 0, 32, command.ReasonWeight, 0},
		{"f", 5, 0, 31, command.ReasonNoBalance, 0}, // 46.81
		{"g", 3, 10, 31, 0, 26_806_451},
		{"v", -1, 0, 6, 0, 24_806_451},
		{"h", -2, 0, 0, 0, 24_806_451},
		{"i", -1, 20, -1, command.ReasonLevel, 24_806_451},
		{"j", 1, 0, 0, 0, 25_806_451},
	} {
		r.days(c.days)
		if c.id == "v" {
			next := seats()
			next.Version, next.ValidFrom = 2, r.now-60
			next.Usage[0].Rates[0].Tiers[0].Price.Amount = 10_333_333
			r.feed(feed.KindOffering, feed.OfferingKey(next.ID, 2), next)
		}
		e := &command.Event{ID: c.id, Subscription: "sub", Usage: "seats", Quantity: c.n, Event: r.now, Weighed: c.weight >= 0, Weight: max(c.weight, 0)}
		r.want(c.id+" refused", r.apply(e).Reason, c.refused)
		r.want("charged after "+c.id, r.sum(journal.KindCharge)-r.sum(journal.KindRefund), c.charged)
		r.want("left after "+c.id, r.available(), 40*eur-c.charged)
		r.reloaded()
	}
	r.want("a message back", r.sell("m", "sms", -1, "").Reason, command.ReasonWeight)
	r.want("a message by weight", r.apply(&command.Event{ID: "m", Subscription: "sub", Usage: "sms", Quantity: 1, Event: r.now, Weighed: true}).Reason, command.ReasonWeight)
}

// Seats that come and go at random, over months, changes of the clocks and versions, come to
// the same by `meridian rate`, balance by balance.
//
//meridian:deep
func TestSeatsCostTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(7, 8))
	back := 0
	for run := range 60 {
		o := seats()
		o.Zone, o.TZData = "Europe/Berlin", zones.Latest
		u := &o.Usage[0]
		u.WeightScale = []int64{1, 30, 31, 744, 1_000_000}[rng.IntN(5)]
		u.MaxPeriod = money.Amount(rng.Int64N(3)*30) * eur
		for i := range u.Rates[0].Tiers {
			u.Rates[0].Tiers[i].Price = tariff.Price{Amount: money.Amount(rng.Int64N(9_000_000)), Per: 1 + rng.Int64N(3)}
		}
		u.Every = []*tariff.Period{nil, {Unit: tariff.Week, Count: 1}, {Unit: tariff.Day, Count: 1}}[rng.IntN(3)]
		o.Allowances = []tariff.Allowance{{Name: "bonus", Unit: tariff.Money, Amount: 20_000_001, Priority: -1}}
		offerings, at := []tariff.Offering{*o}, int64(t0)+rng.Int64N(90*86400)
		if rng.IntN(2) == 0 {
			next := *o
			next.Usage = slices.Clone(o.Usage)
			next.Version, next.ValidFrom, next.Usage[0].MaxPeriod = 2, at+4*86400, money.Amount(rng.Int64N(3)*10)*eur
			offerings = append(offerings, next)
		}
		events := []trial.Event{{Event: "activate", Subscription: "sub", Start: instantOf(at)}}
		zone, err := zones.Load(zones.Latest, "Europe/Berlin")
		if err != nil {
			t.Fatal(err)
		}
		held, period := int64(0), ""
		for range 25 {
			at += 40 + rng.Int64N(3*86400)
			day := time.Unix(at, 0).In(zone)
			in := day.Format("2006-01")
			if u.Every != nil && u.Every.Unit == tariff.Day {
				in = day.Format(time.DateOnly)
			} else if u.Every != nil {
				year, week := day.ISOWeek()
				in = fmt.Sprint(year, week)
			}
			if in != period {
				held, period = 0, in
			}
			e := trial.Event{Subscription: "sub", Usage: "seats", Start: instantOf(at)}
			n := 1 + rng.Int64N(7)
			if rng.IntN(2) == 0 && held > 0 {
				n = -1 - rng.Int64N(held)
			}
			if rng.IntN(4) == 0 {
				e.Weight = fmt.Sprint(max(min(n, 1), 0) * u.WeightScale) // what comes for all of the period, what goes for nothing
			}
			held += n
			e.Quantity = fmt.Sprint(n)
			events = append(events, e)
		}
		all := same(t, offerings, nil, events)
		if t.Failed() {
			t.Fatalf("run %d: %+v", run, offerings)
		}
		back += strings.Count(strings.Join(all, ", "), "-")
	}
	if back < 60 {
		t.Errorf("%d times something was given back: too seldom", back)
	}
}
