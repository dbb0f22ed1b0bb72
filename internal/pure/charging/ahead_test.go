//meridian:norace

package charging

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// The flat part of a period's first tier is due though nothing is used, or an
// allowance has paid for what is: one bucket pays it, or it is owed, or, of usage that
// is asked for, it waits. By hand: the flat part is 2.00, a unit 10.00.
func TestTheFlatPartOfAnIdlePeriodHasAPayer(t *testing.T) {
	for _, mode := range []tariff.Mode{tariff.Graduated, tariff.Volume} {
		o := newOffering()
		o.Usage = []tariff.Usage{{Name: "usage", Unit: tariff.Events, Counted: tariff.ByPeriod, Rates: []tariff.Rate{{Mode: mode,
			Tiers: []tariff.Tier{{UpTo: 10, Price: tariff.Price{Amount: 10_000_000, Per: 1}, Flat: 2_000_000}, {Price: tariff.Price{Amount: 5_000_000, Per: 1}}}}}}}
		plan, err := rating.Compile(o, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			name                      string
			mode                      Mode
			first, second             int64 // what two money buckets have
			blocking                  bool
			cost, overrun, left, rest money.Amount
		}{
			{"the first has it", Owe, 5_000_000, 5_000_000, false, 2_000_000, 0, 3_000_000, 5_000_000},
			{"exactly", Owe, 2_000_000, 0, false, 2_000_000, 0, 0, 0},
			{"one micro-unit short", Owe, 1_999_999, 2_000_000, false, 2_000_000, 0, 1_999_999, 0},
			{"two halves do not pay it", Owe, 1_000_000, 1_000_000, false, 2_000_000, 2_000_000, 1_000_000, 1_000_000},
			{"one that blocks", Owe, 1_999_999, 5_000_000, true, 2_000_000, 2_000_000, 1_999_999, 5_000_000},
			{"asked for, and there", Part, 2_000_000, 0, false, 2_000_000, 0, 0, 0},
			{"asked for, and not there", Part, 1_999_999, 0, false, 0, 0, 1_999_999, 0},
		} {
			a := &Bucket{ID: "a", Name: "bonus", Unit: tariff.Money, Value: c.first, Terms: Terms{Blocking: c.blocking}}
			b := &Bucket{ID: "b", Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: 1, Value: c.second}
			var s Session
			var r Result
			if err := Debit(plan, &s, NewWallet(0, a, b), rating.Use{New: true}, c.mode, &r); err != nil {
				t.Fatal(err)
			}
			paid := money.Amount(0)
			for _, x := range r.Payments {
				paid += money.Amount(x.Amount)
			}
			if r.Cost != c.cost || r.Overrun != c.overrun || paid != c.cost-c.overrun || s.State.Charged != c.cost || money.Amount(a.Value) != c.left || money.Amount(b.Value) != c.rest {
				t.Errorf("%s, %s: cost %s, overrun %s, paid %s, left %s and %s; want %+v", mode, c.name, r.Cost, r.Overrun, paid, money.Amount(a.Value), money.Amount(b.Value), c)
			}
			if err := Debit(plan, &s, NewWallet(0), rating.Use{New: true}, Owe, &r); err != nil || s.State.Charged != 2_000_000 {
				t.Errorf("%s, %s: idle once more: %s, %v; want 2.00 in all", mode, c.name, s.State.Charged, err)
			}
		}
	}
}

// A period's flat part is due with its first report also where an allowance pays for that.
func TestTheFlatPartBesideAnAllowanceHasAPayer(t *testing.T) {
	o := newOffering()
	o.Usage = []tariff.Usage{{Name: "usage", Unit: tariff.Seconds, Counted: tariff.ByPeriod, Rates: []tariff.Rate{{Mode: tariff.Graduated,
		Tiers: []tariff.Tier{{UpTo: 600, Price: tariff.Price{Amount: 1000, Per: 1}, Flat: 2_000_000}, {Price: tariff.Price{Amount: 1000, Per: 1}}}}}}}
	o.Allowances = []tariff.Allowance{{Name: "mins", Unit: tariff.Seconds, Amount: 60, Step: 60}}
	plan, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	mins := &Bucket{ID: "mins", Name: "mins", Unit: tariff.Seconds, Value: 60, Terms: NewTerms(o, plan, &o.Allowances[0])}
	cash := &Bucket{ID: "m", Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: 1, Value: 5_000_000}
	w, s := NewWallet(0, mins, cash), Session{}
	var r Result
	for _, c := range []struct {
		seconds       int64
		cost, balance money.Amount
	}{{10, 2_000_000, 3_000_000}, {10, 0, 3_000_000}, {50, 10_000, 2_990_000}} { // the flat part, 60 s by the allowance, 10 s
		if err := Debit(plan, &s, w, rating.Use{Quantity: c.seconds}, Owe, &r); err != nil || r.Cost != c.cost || money.Amount(cash.Value) != c.balance || r.Overrun != 0 {
			t.Errorf("%d s: cost %s, %s left, overrun %s, %v; want %+v", c.seconds, r.Cost, money.Amount(cash.Value), r.Overrun, err, c)
		}
	}
}
