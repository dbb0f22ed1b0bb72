//meridian:norace

package verify

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// metered is a random component with all that edges execute, and an allowance that may
// pay for it.
func metered(rng *rand.Rand) *tariff.Offering {
	some := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }
	price := func() tariff.Price {
		return tariff.Price{Amount: money.Amount(rng.Int64N(4000)), Per: []int64{1, 3, 7, 60}[rng.IntN(4)]}
	}
	u := tariff.Usage{Name: "use", Unit: []tariff.Unit{tariff.Seconds, tariff.Bytes}[rng.IntN(2)], Free: tariff.Free{Units: some(90)}, MinEvent: money.Amount(some(900_000))}
	if rng.IntN(2) == 0 {
		u.MaxEvent = u.MinEvent + money.Amount(1+rng.Int64N(2_000_000))
	}
	r := tariff.Rate{Fee: money.Amount(some(300_000)), First: some(120), Next: some(60), Price: price()}
	if rng.IntN(3) > 0 {
		r.Mode, r.Price = tariff.Graduated, tariff.Price{}
		for upTo := int64(0); rng.IntN(3) > 0; {
			upTo += 1 + rng.Int64N(400)
			r.Tiers = append(r.Tiers, tariff.Tier{UpTo: upTo, Flat: money.Amount(some(50_000)), Price: price(), Step: some(60)})
		}
		r.Tiers = append(r.Tiers, tariff.Tier{Price: price(), Step: some(60), Flat: money.Amount(some(50_000))})
	}
	if rng.IntN(4) == 0 {
		r.MaxCost, r.AfterMax = money.Amount(1+rng.Int64N(2_000_000)), tariff.FreeAfter
	}
	if rng.IntN(2) == 0 {
		u.Counted, r.First, u.Free.Events = tariff.ByPeriod, 0, some(3)
		u.MaxPeriod = money.Amount(some(9_000_000))
	}
	o := &tariff.Offering{ID: "o", Version: 1, Name: "O", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
		Reservation: tariff.Reservation{Quota: 60, TTLSeconds: 600}, Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}}
	switch {
	case len(r.Tiers) > 0 && rng.IntN(3) == 0:
		r.Mode, r.First, r.MaxCost, r.AfterMax = tariff.Volume, 0, 0, ""
		if u.Counted == tariff.ByPeriod {
			u.MinEvent, u.MaxEvent = 0, 0
		}
	case rng.IntN(4) == 0:
		o.Windows = []tariff.Window{{Name: "odd", From: rng.IntN(3600), To: 3600 + rng.IntN(3600)}}
		o.Promotions = []tariff.Promotion{{ID: "happy", Name: "Happy", Kind: tariff.HappyHours, Window: "odd", Percent: 500_000}}
	case rng.IntN(2) == 0:
		o.Windows = []tariff.Window{{Name: "odd", From: rng.IntN(3600), To: 3600 + rng.IntN(3600)}}
		night := r
		night.Window, night.Fee = "odd", money.Amount(some(300_000))
		if night.Tiers = nil; rng.IntN(2) == 0 {
			night.Tiers = r.Tiers
		} else {
			night.Mode, night.Price = "", price()
		}
		u.Rates = append(u.Rates, night)
	}
	u.Rates = append(u.Rates, r)
	o.Usage = []tariff.Usage{u}
	if r.Mode != tariff.Volume && rng.IntN(2) == 0 {
		o.Allowances = []tariff.Allowance{{Name: "pack", Unit: u.Unit, Amount: 1, Step: some(60)}}
	}
	return o
}

// Whatever pays, in whatever windows and tiers, and however reports are cut into records:
// the records are priced by this package's arithmetic at what was charged, and one that is
// charged a micro-unit more is found.
func TestBillsAreWhatIsCharged(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(7, 8))
	checked, covered, blind, happy := 0, 0, 0, 0
	for run := range 4000 {
		o := metered(rng)
		if rng.IntN(3) == 0 {
			o.Zone, o.TZData = "Europe/Berlin", zones.Latest
		}
		plan, err := rating.Compile(o, rating.Env{})
		if err != nil {
			t.Fatalf("%v: %+v", err, o.Usage[0])
		}
		zone := ""
		if list := o.Promotes(&o.Usage[0]); len(list) > 0 {
			zone = list[0].Zone("")
			happy++
		}
		prices := newPriceList(offeringKey{o.ID, o.Version}, newCalendar(o), &promoted(o)[0], zone)
		cash := &charging.Bucket{ID: "cash", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: rng.Int64N(20_000_000)}
		w := charging.NewWallet(0, cash)
		if len(o.Allowances) > 0 {
			w.Add(&charging.Bucket{ID: "b", Name: "pack", Unit: o.Allowances[0].Unit, Priority: -1, Value: rng.Int64N(900), Terms: charging.NewTerms(o, plan, &o.Allowances[0])})
		}
		s := charging.Session{Context: rating.Context{Zone: plan.ZoneNamed(0, zone)}}
		now := rng.Int64N(7000)
		if o.Zone != "" {
			now += 1_774_746_000 - 6000 // the clocks are put forward at 02:00
		}
		for range 1 + rng.IntN(5) { // sessions
			s.Context.Start = now
			if o.Usage[0].Counted != tariff.ByPeriod {
				s = charging.Session{Context: s.Context}
			}
			fresh := o.Usage[0].Counted == tariff.ByPeriod
			for range 1 + rng.IntN(3) { // records
				p := journal.UsagePart{Component: "use", Zone: zone, Start: s.Context.Start, Before: s.State}
				for range 1 + rng.IntN(3) { // reports
					use := rating.Use{Quantity: rng.Int64N(300), From: now, New: fresh}
					if use.To = now + use.Quantity; o.Usage[0].Unit == tariff.Bytes {
						use.To = now + rng.Int64N(900)
					}
					now, fresh = use.To, false
					var r charging.Result
					if err := charging.Debit(plan, &s, w, use, charging.Owe, &r); err != nil {
						t.Fatal(err)
					}
					p.Uses = append(p.Uses, use)
					for _, x := range r.Slices {
						k := journal.PaidSlice{Rule: x.Rule, Kind: x.Kind, Quantity: x.Quantity, Charged: x.Charged, Amount: x.Amount}
						if x.Kind == rating.KindCovered && x.Rule == "pack" {
							k.Bucket = "b"
							covered++
						}
						if n := len(p.Slices); n > 0 && k.Kind != rating.KindFee && p.Slices[n-1].Rule == k.Rule && p.Slices[n-1].Kind == k.Kind && p.Slices[n-1].Bucket == k.Bucket {
							last := &p.Slices[n-1]
							last.Quantity, last.Charged, last.Amount = last.Quantity+k.Quantity, last.Charged+k.Charged, last.Amount+k.Amount
							continue
						}
						p.Slices = append(p.Slices, k)
					}
				}
				b := newBill(prices, &p)
				if stood := b.charged(); stood.Int64() != int64(p.Before.Charged) {
					t.Fatalf("run %d: %+v\nstood at %d, by this package %s", run, p, p.Before.Charged, stood)
				}
				due := b.price(&p)
				if b.blind {
					blind++
					continue
				}
				if b.at.Covered != s.State.Covered || b.at.Free != s.State.Free {
					t.Fatalf("run %d: %+v\nends at %+v, by this package %+v\n%+v", run, p, s.State, b.at, o.Usage[0])
				}
				if b.odd != "" || due.Int64() != int64(s.State.Charged) {
					t.Fatalf("run %d: %+v\nis charged %d, by this package %s; %s\n%s", run, p, s.State.Charged, due, b.odd, fmt.Sprintf("%+v", o.Usage[0]))
				}
				checked++
			}
			now += rng.Int64N(5000)
			if b := w.Bucket("b"); b != nil {
				b.Value += rng.Int64N(100)
			}
		}
	}
	if checked < 10_000 || covered < 2000 || blind > checked/10 || happy < 200 {
		t.Errorf("%d records, %d slices by an allowance; %d records more do not say enough; %d offerings with happy hours", checked, covered, blind, happy)
	}
}

// By hand. A minute costs 0.10, and 0.01 from 22:00 on; two steps of a minute that begin at
// 21:59:30 cost 0.10 and 0.01. What says otherwise is found, though its sums agree.
func TestABillThatTheTariffDoesNotMake(t *testing.T) {
	t.Parallel()
	const at = 1_800_000_000 - 1_800_000_000%86400 + 21*3600 + 59*60 + 30 - 3600 // Berlin is an hour ahead
	o := &tariff.Offering{ID: "o", Version: 1, Currency: "EUR", Service: "internet", Zone: "Europe/Berlin", TZData: zones.Latest,
		Windows: []tariff.Window{{Name: "night", From: 22 * 3600, To: 6 * 3600}},
		Usage: []tariff.Usage{{Name: "use", Unit: tariff.Seconds, Free: tariff.Free{Units: 10}, Rates: []tariff.Rate{
			{Window: "night", Next: 60, Price: tariff.Price{Amount: 10_000, Per: 60}}, {Next: 60, Price: tariff.Price{Amount: 100_000, Per: 60}}}}}}
	slice := func(rule string, kind rating.Kind, n, charged int64) journal.PaidSlice {
		return journal.PaidSlice{Rule: "o@1/use" + rule, Kind: kind, Quantity: n, Charged: charged}
	}
	for _, c := range []struct {
		name, odd string
		due       int64
		start     int64
		slices    []journal.PaidSlice
	}{
		{"as it is", "", 110_000, at - 10, []journal.PaidSlice{slice("", rating.KindFree, 10, 0), slice("", 0, 60, 60), slice("/night", 0, 30, 60)}},
		{"by day at night", "not in force", 200_000, at - 10, []journal.PaidSlice{slice("", rating.KindFree, 10, 0), slice("", 0, 90, 120)}},
		{"by night in the day", "not in force", 20_000, at - 10, []journal.PaidSlice{slice("", rating.KindFree, 10, 0), slice("/night", 0, 90, 120)}},
		{"more free than there is", "11 units are free", 110_000, at - 10, []journal.PaidSlice{slice("", rating.KindFree, 11, 0), slice("", 0, 60, 60), slice("/night", 0, 29, 60)}},
		{"half a step", "steps of 60", 50_000, at - 10, []journal.PaidSlice{slice("", rating.KindFree, 10, 0), slice("", 0, 30, 30)}},
		{"a step that nobody used", "62 units are charged beyond those used", 200_000, at - 3600, []journal.PaidSlice{slice("", 0, 58, 120)}},
		{"usage that is not charged", "-20 units", 100_000, at - 3600, []journal.PaidSlice{slice("", 0, 80, 60)}},
		{"a price of its own", "there is no price o@1/use/cheap", 0, at, []journal.PaidSlice{slice("/cheap", 0, 60, 60)}},
	} {
		p := &journal.UsagePart{Component: "use", Start: c.start, Slices: c.slices}
		b := newBill(newPriceList(offeringKey{"o", 1}, newCalendar(o), &o.Usage[0], ""), p)
		if due := b.price(p).Int64(); due != c.due || (b.odd == "") != (c.odd == "") || !strings.Contains(b.odd, c.odd) {
			t.Errorf("%s: %d, %q; want %d, %q", c.name, due, b.odd, c.due, c.odd)
		}
	}
}
