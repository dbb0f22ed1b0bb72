package rating

import (
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Sessions that go on beside each other in one period cost what they do one after the other,
// where tiers do not tell them apart: each its own steps, fee, minimum and maximum.
func TestEventsBesideEachOther(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		some := func(name string, n int64) int64 { return rapid.Int64Range(0, n).Draw(t, name) }
		o, least := offering(), some("min", 90)
		o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Bytes, Counted: tariff.ByPeriod, MinEvent: money.Amount(least), MaxEvent: money.Amount(some("bounded", 1) * (1 + least + some("max", 900))),
			Rates: []tariff.Rate{{Fee: money.Amount(some("fee", 9)), Next: some("step", 70), Price: tariff.Price{Amount: money.Amount(some("price", 50)), Per: 1 + some("per", 8)}}}}}
		p, err := Compile(o, Env{})
		if err != nil {
			t.Fatal(err)
		}
		const sessions = 3
		var beside, apart, last Tally
		var left [sessions]Event
		var used [sessions][]int64
		at := -1
		for range 12 {
			i, n := int(some("session", sessions-1)), some("used", 200)
			if at >= 0 && i != at {
				last, left[at] = p.Leave(0, beside)
				if beside = last; len(used[i]) > 0 {
					beside = p.Enter(0, beside, left[i])
				}
			}
			before := beside.Charged
			list, next, err := p.Rate(nil, Context{}, beside, Use{Quantity: n, New: len(used[i]) == 0})
			if err != nil {
				t.Fatal(err)
			}
			for _, x := range list {
				before += x.Amount
			}
			if beside = next; beside.Charged != before {
				t.Fatalf("%d are charged, its slices come to %d", beside.Charged, before)
			}
			used[i], at = append(used[i], n), i
		}
		for i := range used {
			for k, n := range used[i] {
				if _, apart, err = p.Rate(nil, Context{}, apart, Use{Quantity: n, New: k == 0}); err != nil {
					t.Fatal(err)
				}
			}
		}
		if beside.Charged != apart.Charged || beside.Quantity != apart.Quantity || beside.Covered != apart.Covered {
			t.Fatalf("beside each other %+v, apart %+v: %v", beside, apart, used)
		}
	})
}

// So do they when other versions come into force meanwhile, with other prices, fees and bounds: each
// goes on from what it was charged.
func TestEventsBesideEachOtherGoOnByAnotherVersion(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		some := func(name string, n int64) int64 { return rapid.Int64Range(0, n).Draw(t, name) }
		version := func() *Plan {
			o, least := offering(), some("min", 900)
			o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Bytes, Counted: tariff.ByPeriod, MinEvent: money.Amount(least), MaxEvent: money.Amount(some("bounded", 1) * (1 + least + some("max", 900))),
				Rates: []tariff.Rate{{Fee: money.Amount(some("fee", 9)), Price: tariff.Price{Amount: money.Amount(some("price", 9)), Per: 1}}}}}
			p, err := Compile(o, Env{})
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		p := version()
		var beside Tally
		var left [3]Event
		var alone [3]Tally
		at := 0
		for range 12 {
			if some("version", 3) == 0 {
				old := p
				p = version()
				beside = p.Continue(0, old, beside)
				for i := range alone {
					alone[i], left[i] = p.Continue(0, old, alone[i]), p.Stands(0, old, left[i])
				}
			}
			i := int(some("session", 2))
			begins := alone[i].Events == 0
			if i != at {
				beside, left[at] = p.Leave(0, beside)
				if at = i; !begins {
					beside = p.Enter(0, beside, left[i])
				}
			}
			u := Use{Quantity: some("used", 99), New: begins}
			var err error
			if _, beside, err = p.Rate(nil, Context{}, beside, u); err == nil {
				_, alone[i], err = p.Rate(nil, Context{}, alone[i], u)
			}
			if err != nil {
				t.Fatal(err)
			}
			if sum := alone[0].Charged + alone[1].Charged + alone[2].Charged; beside.Charged != sum {
				t.Fatalf("beside each other %d are charged, alone %d: %+v, %+v", beside.Charged, sum, beside, alone)
			}
		}
	})
}
