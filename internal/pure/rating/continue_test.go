package rating

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// per is a component of micro-units a count.
func per(price money.Amount, change ...func(*tariff.Usage)) tariff.Usage {
	u := tariff.Usage{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: 1}}}}
	for _, f := range change {
		f(&u)
	}
	return u
}

func tiers(mode tariff.Mode, list ...tariff.Tier) func(*tariff.Usage) {
	return func(u *tariff.Usage) { u.Rates[0] = tariff.Rate{Mode: mode, Tiers: list, Fee: u.Rates[0].Fee} }
}

func tier(upTo int64, price, flat money.Amount) tariff.Tier {
	return tariff.Tier{UpTo: upTo, Price: tariff.Price{Amount: price, Per: 1}, Flat: flat}
}

func most(a money.Amount) func(*tariff.Usage)  { return func(u *tariff.Usage) { u.MaxEvent = a } }
func least(a money.Amount) func(*tariff.Usage) { return func(u *tariff.Usage) { u.MinEvent = a } }
func fee(a money.Amount) func(*tariff.Usage)   { return func(u *tariff.Usage) { u.Rates[0].Fee = a } }
func next(n int64) func(*tariff.Usage)         { return func(u *tariff.Usage) { u.Rates[0].Next = n } }
func first(n int64) func(*tariff.Usage)        { return func(u *tariff.Usage) { u.Rates[0].First = n } }
func free(n int64) func(*tariff.Usage)         { return func(u *tariff.Usage) { u.Free.Units = n } }
func cost(a money.Amount) func(*tariff.Usage) {
	return func(u *tariff.Usage) { u.Rates[0].MaxCost, u.Rates[0].AfterMax = a, tariff.FreeAfter }
}
func period(u *tariff.Usage) { u.Counted = tariff.ByPeriod }
func mostOf(a money.Amount) func(*tariff.Usage) {
	return func(u *tariff.Usage) { u.Counted, u.MaxPeriod = tariff.ByPeriod, a }
}

// went is usage by a version, and what all of the usage has been charged after it.
type went struct {
	usage   tariff.Usage
	uses    []int64 // negative: a new session begins with it
	charged []money.Amount
}

// Each line was computed independently: see docs/development/design/rating.md.
func TestAnotherVersionGoesOn(t *testing.T) {
	type A = []money.Amount
	type N = []int64
	graduated := func(second money.Amount) tariff.Usage {
		return per(0, tiers(tariff.Graduated, tier(100, 10, 0), tier(0, second, 0)))
	}
	volume := func(second money.Amount) tariff.Usage {
		return per(0, fee(7), tiers(tariff.Volume, tier(100, 10, 0), tier(0, second, 3)))
	}
	for _, c := range []struct {
		name  string
		steps []went
	}{
		{"tiers", []went{{graduated(1), N{100}, A{1000}}, {graduated(4), N{100}, A{1400}}, {per(2), N{10}, A{1420}}, {graduated(4), N{1}, A{1424}}}},
		{"within the first tier", []went{{graduated(1), N{80}, A{800}}, {graduated(4), N{40}, A{1080}}}},
		{"a maximum counts what was charged", []went{{per(10, most(1500)), N{120}, A{1200}}, {per(10, most(1500)), N{20, 100}, A{1400, 1500}}}},
		{"a lower maximum gives nothing back", []went{{per(10, most(1500)), N{120}, A{1200}}, {per(10, most(1000)), N{20}, A{1200}}, {per(10, most(1500)), N{10, 100}, A{1300, 1500}}}},
		{"a maximum that was reached", []went{{per(10, most(1000)), N{500}, A{1000}}, {per(1, most(1300)), N{100, 500}, A{1100, 1300}}}},
		{"a minimum once", []went{{per(10, least(500)), N{10}, A{500}}, {per(10, least(500)), N{10, 60}, A{500, 800}}}},
		{"a higher minimum", []went{{per(10, least(500)), N{10}, A{500}}, {per(10, least(600)), N{0, 10, 60}, A{500, 600, 800}}}},
		{"a lower minimum", []went{{per(10, least(500)), N{10}, A{500}}, {per(10, least(100)), N{30, 20}, A{500, 600}}}},
		{"a minimum that went", []went{{per(10, least(500)), N{10}, A{500}}, {per(10), N{30, 20}, A{500, 600}}, {per(1), N{5}, A{605}}}},
		{"a step runs to its end", []went{{per(1, next(60)), N{90}, A{120}}, {per(2), N{20, 20}, A{120, 140}}}},
		{"a step begins where usage goes on", []went{{per(1), N{90}, A{90}}, {per(2, next(60)), N{10, 60}, A{210, 330}}}},
		{"a first step is a session's", []went{{per(1), N{90}, A{90}}, {per(1, first(100), next(10)), N{20}, A{110}}}},
		{"flat parts when a tier is entered", []went{{per(0, tiers(tariff.Graduated, tier(100, 1, 5), tier(0, 2, 50))), N{80}, A{85}},
			{per(0, tiers(tariff.Graduated, tier(100, 1, 5), tier(0, 2, 50))), N{40}, A{85 + 20 + 50 + 40}}}},
		{"no flat part of what was passed", []went{{per(1), N{150}, A{150}}, {per(0, tiers(tariff.Graduated, tier(100, 1, 5), tier(0, 2, 50))), N{10}, A{170}}}},
		{"a maximum cost", []went{{per(10), N{50}, A{500}}, {per(10, cost(800)), N{50}, A{800}}}},
		{"a lower maximum cost", []went{{per(10), N{90}, A{900}}, {per(10, cost(800)), N{50}, A{900}}, {per(10, cost(1000)), N{50}, A{1000}}}},
		{"free units and a fee", []went{{per(10, free(30), fee(5)), N{20}, A{0}}, {per(10, free(50), fee(9)), N{20, 20}, A{0, 109}}, {per(1, free(50), fee(9)), N{5}, A{114}}}},
		{"volume tiers price what is new at the tier of all", []went{{volume(5), N{80}, A{807}}, {volume(5), N{10, 40}, A{907, 807 + 50*5 + 3}}, {volume(4), N{10}, A{1060 + 3 + 40}}}},
		{"volume tiers after graduated", []went{{graduated(1), N{100}, A{1000}}, {volume(5), N{10}, A{1053}}, {graduated(2), N{10}, A{1073}}}},
		{"what is not by position alone, and back", []went{{per(3), N{10}, A{30}}, {per(5), N{10}, A{80}}, {per(7, most(100)), N{10}, A{100}}, {per(5), N{1}, A{105}}}},
		{"a period's maximum", []went{{per(10, mostOf(1500)), N{-50, -70}, A{500, 1200}}, {per(10, mostOf(1000)), N{5, -5}, A{1200, 1200}}, {per(10, mostOf(1500)), N{-10, 100}, A{1300, 1500}}}},
		{"a period's tiers, and a fee of each session", []went{{per(0, fee(3), period, tiers(tariff.Graduated, tier(100, 10, 0), tier(0, 1, 0))), N{-60, -20}, A{603, 806}},
			{per(0, fee(4), period, tiers(tariff.Graduated, tier(100, 10, 0), tier(0, 2, 0))), N{10, -20}, A{906, 906 + 4 + 100 + 20}}}},
		{"a period's step is its session's", []went{{per(1, period, next(60)), N{-90}, A{120}}, {per(2, period, next(60)), N{20, -20}, A{120, 240}}}},
		{"a session's bounds in a period", []went{{per(10, period, least(100), most(300)), N{-1, -20}, A{100, 300}}, {per(10, period, least(150), most(150)), N{10, -1, -100}, A{300, 450, 600}},
			{per(10, period, most(400)), N{20, -10}, A{800, 900}}}},
	} {
		var s Tally
		var plan *Plan
		for i, w := range c.steps {
			o := offering(w.usage)
			o.Version = uint32(i + 1)
			p := compile(t, o, Env{})
			if plan != nil {
				s = p.Continue(0, plan, s)
			}
			plan = p
			for j, n := range w.uses {
				list, now, err := p.Rate(nil, Context{}, s, Use{Quantity: max(n, -n), New: n < 0})
				if err != nil {
					t.Fatal(err)
				}
				var sum money.Amount
				for _, x := range list {
					sum += x.Amount
				}
				if now.Charged != w.charged[j] || sum != now.Charged-s.Charged {
					t.Errorf("%s: version %d: charged %d, want %d (slices %d, before %d): %+v", c.name, o.Version, now.Charged, w.charged[j], sum, s.Charged, list)
				}
				if fit, at, _, err := p.Fit(nil, Context{}, s, Use{Quantity: max(n, -n), New: n < 0}, max(w.charged[j]-s.Charged, 0)); err != nil || at.Charged != now.Charged && !p.components[0].volume {
					t.Errorf("%s: version %d: %d fits what it costs: %+v, %v, %+v", c.name, o.Version, at.Charged, at, err, fit)
				}
				s = now
			}
			if p.Follows(0, s) { // what the two numbers tell is what the tally does
				back, err := p.Resume(Context{}, s.State)
				a, _, err2 := p.Rate(nil, Context{}, back, Use{Quantity: 77})
				b, _, err3 := p.Rate(nil, Context{}, s, Use{Quantity: 77})
				if err != nil || err2 != nil || err3 != nil || len(a) != len(b) || a[0] != b[0] {
					t.Errorf("%s: version %d: %+v resumes as %+v: %+v, %+v", c.name, o.Version, s, back, b, a)
				}
			}
		}
	}
}

// A version that leaves a component as it is changes nothing: however many come within a
// session, it costs what it does by one, but for the part of a micro-unit by which each
// is rounded down. No version gives back what another has charged.
func TestVersionsOfTheSameComponent(t *testing.T) {
	loc := berlin(t)
	rapid.Check(t, func(t *rapid.T) {
		u := genUsage(t, tariff.Seconds)
		if rapid.Bool().Draw(t, "by period") {
			u.Counted, u.MaxPeriod = tariff.ByPeriod, money.Amount(rapid.Int64Range(0, 1).Draw(t, "of a period")*120_000_000)
			for i := range u.Rates {
				u.Rates[i].First = 0
			}
		}
		other := genUsage(t, tariff.Seconds)
		other.Counted = u.Counted
		for i := range other.Rates {
			if u.Counted == tariff.ByPeriod {
				other.Rates[i].First = 0
			}
		}
		plan := func(u tariff.Usage) *Plan {
			o := offering(u)
			o.Windows, o.Zone = windows(), "Europe/Berlin"
			return compile(t, o, Env{})
		}
		p, q := plan(u), plan(other)
		c := Context{Start: time.Date(2026, 3, 28, 20, 0, 0, 0, loc).Unix() + rapid.Int64Range(0, 100_000).Draw(t, "start")}
		var one, many, mixed Tally
		versions, by := money.Amount(0), p
		for i, n := range rapid.SliceOfN(rapid.Int64Range(0, 3000), 1, 12).Draw(t, "reports") {
			use := Use{Quantity: n, New: i == 0 && u.Counted == tariff.ByPeriod}
			if rapid.IntRange(0, 3).Draw(t, "another version") == 0 {
				versions++
				many = p.Continue(0, p, many)
				next := p
				if rapid.Bool().Draw(t, "which") {
					next = q
				}
				mixed, by = next.Continue(0, by, mixed), next
			}
			before := mixed
			for _, x := range []struct {
				p *Plan
				s *Tally
			}{{p, &one}, {p, &many}, {by, &mixed}} {
				list, s, err := x.p.Rate(nil, c, *x.s, use)
				if err != nil {
					t.Fatal(err)
				}
				var sum money.Amount
				for _, y := range list {
					sum += y.Amount
				}
				if sum != s.Charged-x.s.Charged {
					t.Fatalf("slices of %d, charged %d: %+v", sum, s.Charged-x.s.Charged, list)
				}
				*x.s = s
			}
			if off := one.Charged - many.Charged; off < 0 || off > versions || one.Quantity != many.Quantity {
				t.Fatalf("%d versions: %+v, by one %+v", versions, many, one)
			}
			if mixed.Charged < before.Charged {
				t.Fatalf("gives back %d: %+v after %+v", before.Charged-mixed.Charged, mixed, before)
			}
		}
	})
}
