package charging

import (
	"errors"
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// What is sold at once costs what all of it comes to. By hand: 8.50 each, from ten on 7.00
// for all. A booking of 9 that grows by 1 gets 6.50 back, to who paid last.
func TestWhatIsSoldAtOnceCostsWhatItComesTo(t *testing.T) {
	o := newOffering()
	o.Usage = []tariff.Usage{{Name: "tickets", Unit: tariff.Events, Rates: []tariff.Rate{{Mode: tariff.Volume,
		Tiers: []tariff.Tier{{UpTo: 9, Price: tariff.Price{Amount: 8_500_000, Per: 1}}, {Price: tariff.Price{Amount: 7_000_000, Per: 1}}}}}}}
	plan, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name        string
		bonus, cash int64
		blocking    bool
		sales       []int64
		refused     bool
		left        [2]int64
	}{
		{"exactly", 0, 70_000_000, false, []int64{10}, false, [2]int64{0, 0}},
		{"a micro-unit short", 0, 69_999_999, false, []int64{10}, true, [2]int64{0, 69_999_999}},
		{"two balances", 30_000_000, 40_000_001, false, []int64{10}, false, [2]int64{0, 1}},
		{"one that blocks", 30_000_000, 40_000_000, true, []int64{10}, true, [2]int64{30_000_000, 40_000_000}},
		{"one that blocks has it", 70_000_000, 1, true, []int64{10}, false, [2]int64{0, 1}},
		{"it grows", 72_000_000, 10_000_000, false, []int64{9, 1}, false, [2]int64{2_000_000, 10_000_000}},
	} {
		a := &Bucket{ID: "a", Name: "bonus", Unit: tariff.Money, Value: c.bonus, Priority: -1, Terms: Terms{Blocking: c.blocking}}
		b := &Bucket{ID: "b", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: c.cash}
		var s Session
		var r Result
		refused := false
		for _, n := range c.sales {
			was := s.State
			err := Debit(plan, &s, NewWallet(0, a, b), rating.Use{Quantity: n}, Whole, &r)
			if refused = errors.Is(err, ErrInsufficient); refused && (s.State != was || r.Unpaid != n || len(r.Payments) > 0) || err != nil && !refused {
				t.Errorf("%s: %v, %+v", c.name, err, r)
			}
			if !s.Ends(s.State.Charged) {
				t.Errorf("%s: charged %s, ledger %+v", c.name, s.State.Charged, s.Ledger)
			}
		}
		if refused != c.refused || a.Value != c.left[0] || b.Value != c.left[1] {
			t.Errorf("%s: refused %t, left %s and %s", c.name, refused, money.Amount(a.Value), money.Amount(b.Value))
		}
	}
}

// What a child may have of a shared balance, and of what may be borrowed on it, it may have of
// both together, also where a payment is tried first.
func TestALimitIsSharedByCopies(t *testing.T) {
	o := newOffering()
	o.Usage = tariff.PerUnit(tariff.Seconds, 1000, 1)
	plan, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	limit := &Limit{Left: 70}
	own, ahead := &Bucket{ID: "p", Name: "pool", Unit: plan.Unit(0), Value: 40, Limit: limit}, &Bucket{ID: "p", Name: "pool", Unit: plan.Unit(0), Priority: 1, Value: 1000, Limit: limit, Loan: true}
	var r Result
	if n, err := Allowed(plan, &Session{}, NewWallet(0, own, ahead), rating.Use{Quantity: 200}, &r); n != 70 || err != nil || limit.Left != 70 {
		t.Errorf("%d are allowed, %v, and %d left; want 70 of 70", n, err, limit.Left)
	}
}

// What ends at a maximum cost is refused beyond it for that reason, however much money there is,
// and for want of money before. By hand: a second costs 0.01, a call at most 1.00.
func TestBeyondAMaximumMoneyIsNotWhatLacks(t *testing.T) {
	o := newOffering()
	o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 10_000, Per: 1}, MaxCost: 1_000_000, AfterMax: tariff.Disconnect}}}}
	plan, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		cash, before, seconds int64
		want                  error
	}{
		{5_000_000, 0, 100, nil}, {5_000_000, 0, 101, ErrMaximum}, {5_000_000, 100, 1, ErrMaximum}, {1_000_000, 100, 1, ErrMaximum},
		{990_000, 0, 100, ErrInsufficient}, {990_000, 0, 101, ErrInsufficient}, {0, 0, 1, ErrInsufficient},
	} {
		w := NewWallet(0, &Bucket{ID: "m", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: c.cash})
		var s Session
		var r Result
		if err := Debit(plan, &s, w, rating.Use{Quantity: c.before}, Whole, &r); err != nil {
			t.Fatal(err)
		}
		if err := Debit(plan, &s, w, rating.Use{Quantity: c.seconds}, Whole, &r); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
