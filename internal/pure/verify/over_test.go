package verify

import (
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Sessions of random prices that go on by a random other version cost by this package's
// own arithmetic what they are charged, report after report.
func TestWhatGoesOnIsWhatIsCharged(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(7, 7))
	version := func(number uint32) *tariff.Offering {
		some := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }
		price := func() tariff.Price {
			return tariff.Price{Amount: money.Amount(rng.Int64N(40_000)), Per: []int64{1, 3, 7, 60}[rng.IntN(4)]}
		}
		u := tariff.Usage{Name: "use", Unit: tariff.Seconds, Free: tariff.Free{Units: some(90)}, MinEvent: money.Amount(some(900_000))}
		if rng.IntN(2) == 0 {
			u.MaxEvent = u.MinEvent + money.Amount(1+rng.Int64N(2_000_000))
		}
		r := tariff.Rate{Fee: money.Amount(some(300_000)), First: some(120), Next: some(60)}
		if rng.IntN(3) > 0 {
			r.Mode = tariff.Graduated
			upTo := int64(0)
			for range rng.IntN(3) {
				upTo += 1 + rng.Int64N(400)
				r.Tiers = append(r.Tiers, tariff.Tier{UpTo: upTo, Flat: money.Amount(some(50_000)), Price: price(), Step: some(60)})
			}
			r.Tiers = append(r.Tiers, tariff.Tier{Price: price(), Step: some(60), Flat: money.Amount(some(50_000))})
		} else {
			r.Price = price()
		}
		if rng.IntN(4) == 0 {
			r.MaxCost, r.AfterMax = money.Amount(1+rng.Int64N(2_000_000)), tariff.FreeAfter
		}
		u.Rates = []tariff.Rate{r}
		return &tariff.Offering{ID: "o", Version: number, Name: "O", Currency: "EUR", Service: "internet", Overrun: tariff.Owed, Usage: []tariff.Usage{u},
			Reservation: tariff.Reservation{Quota: 60, TTLSeconds: 600}, Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}}
	}
	checked := 0
	for range 3000 {
		first, second := version(1), version(2)
		a, err := rating.Compile(first, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		b, err := rating.Compile(second, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		_, s, err := a.Rate(nil, rating.Context{}, rating.Tally{}, rating.Use{Quantity: rng.Int64N(600)})
		if err != nil {
			t.Fatal(err)
		}
		s = b.Continue(0, a, s)
		if s == (rating.Tally{}) {
			continue
		}
		for range 6 {
			n := rng.Int64N(200)
			list, next, err := b.Rate(nil, rating.Context{}, s, rating.Use{Quantity: n})
			if err != nil {
				t.Fatal(err)
			}
			p := &journal.UsagePart{Component: "use", Before: s, Uses: []rating.Use{{Quantity: n}}, Slices: sliced(list)}
			bill := newBill(newPriceList(offeringKey{"o", 2}, newCalendar(second), &second.Usage[0], ""), p)
			if stood, due := bill.charged().Int64(), bill.price(p).Int64(); stood != int64(s.Charged) || due != int64(next.Charged) || bill.odd != "" {
				t.Fatalf("%d more on top of %+v are charged %d, by this package %d after %d %s\nfirst %+v\nthen %+v", n, s, next.Charged, due, stood, bill.odd, first.Usage[0], second.Usage[0])
			}
			s = next
			checked++
		}
	}
	if checked < 10_000 {
		t.Errorf("%d reports were checked: there were to be more", checked)
	}
}

// By hand: a count costs 1 in steps of 60 by version 1, which was charged 120 for 90. By
// version 2, at 2 a count, 20 more lie in the step, and of another 20 ten cost 20. What is
// charged otherwise is found, though the slices and the charges agree.
func TestASessionThatRanOverIsPriced(t *testing.T) {
	t.Parallel()
	version := func(number uint32, price, step int64) (*tariff.Offering, *rating.Plan) {
		o := &tariff.Offering{ID: "o", Version: number, Name: "O", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
			Usage:       []tariff.Usage{{Name: "use", Unit: tariff.Seconds, Rates: []tariff.Rate{{Next: step, Price: tariff.Price{Amount: money.Amount(price), Per: 1}}}}},
			Reservation: tariff.Reservation{Quota: 60, TTLSeconds: 600}, Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}}
		p, err := rating.Compile(o, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		return o, p
	}
	_, first := version(1, 1, 60)
	o, second := version(2, 2, 0)
	_, stood, err := first.Rate(nil, rating.Context{}, rating.Tally{}, rating.Use{Quantity: 90})
	if err != nil || stood.Charged != 120 {
		t.Fatalf("90 cost %d, %v", stood.Charged, err)
	}
	for _, c := range []struct {
		amounts [2]int64
		wrong   string
	}{{[2]int64{0, 20}, ""}, {[2]int64{40, 20}, "110 units cost 120 micro-units by component use of o@2, 160 are charged"}, {[2]int64{0, 40}, "130 units cost 140 micro-units by component use of o@2, 160 are charged"}} {
		a := &audit{opt: Options{Offerings: []*tariff.Offering{o}}}
		a.loadPrices()
		w := &walk{a: a, region: &Region{}}
		s, at := &ledgerSession{offering: offeringKey{"o", 1}, after: stood.State}, second.Continue(0, first, stood)
		for i, amount := range c.amounts {
			list, next, err := second.Rate(nil, rating.Context{}, at, rating.Use{Quantity: 20})
			if err != nil {
				t.Fatal(err)
			}
			slices := sliced(list)
			slices[len(slices)-1].Amount = money.Amount(amount)
			e := &journal.Entry{Kind: journal.KindUsage, Usage: &journal.UsageRecord{Number: uint32(i + 2), Seconds: 20, Offering: "o", OfferingVersion: 2, TariffHash: o.Hash(),
				Parts: []journal.UsagePart{{Component: "use", Before: at, Uses: []rating.Use{{Quantity: 20}}, Slices: slices}}}}
			w.priceParts(e, s)
			at = next
		}
		if !strings.HasSuffix(a.v2.first, c.wrong) || c.wrong == "" && a.v2.first != "" {
			t.Errorf("%v: found %q, want %q", c.amounts, a.v2.first, c.wrong)
		}
	}
}

func sliced(list []rating.Priced) (out []journal.PaidSlice) {
	for _, x := range list {
		out = append(out, journal.PaidSlice{Rule: x.Rule, Kind: x.Kind, Quantity: x.Quantity, Charged: x.Charged, Amount: x.Amount})
	}
	return out
}
