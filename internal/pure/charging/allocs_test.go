package charging

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Charging allocates nothing on the common path: a result, a session and a wallet that are
// used again are enough.
func TestDebitDoesNotAllocate(t *testing.T) {
	calls := secondsAt(t, 400_000, 100_000, 60, 1)
	o := newOffering()
	tiers := func(a, b money.Amount) tariff.Rate {
		return tariff.Rate{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 1 << 29, Price: tariff.Price{Amount: a, Per: 1 << 20}}, {Price: tariff.Price{Amount: b, Per: 1 << 20}}}}
	}
	night := tiers(300, 100)
	night.Window = "night"
	o.Windows = []tariff.Window{{Name: "night", From: 22 * 3600, To: 6 * 3600}}
	o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{tiers(1000, 500), night}}}
	data, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name   string
		plan   *rating.Plan
		bundle int64
		use    rating.Use
	}{
		{"a call of an hour from money", calls, 0, rating.Use{Quantity: 3600}},
		{"half of it from a bundle", calls, 1800, rating.Use{Quantity: 3600}},
		{"volume over two windows and a tier", data, 0, rating.Use{Quantity: 1 << 30, From: 20 * 3600, To: 32 * 3600}},
	} {
		bundle := &Bucket{ID: "v", Unit: tariff.Seconds}
		cash := &Bucket{ID: "m", Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: 1}
		w := NewWallet(0, bundle, cash)
		var s Session
		var r Result
		if n := testing.AllocsPerRun(100, func() {
			bundle.Value, cash.Value, s = c.bundle, 100_000_000, Session{}
			if err := Debit(c.plan, &s, w, c.use, Owe, &r); err != nil || r.Overrun != 0 || r.Cost == 0 {
				t.Fatalf("%+v, %v", r, err)
			}
		}); n != 0 {
			t.Errorf("%s: %v allocations", c.name, n)
		}
	}
}
