package charging

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// evening begins at 19:00 of the first day, and lasts two minutes.
const evening = 19 * 3600

func oneOf[T any](t *rapid.T, name string, values ...T) T {
	return rapid.SampledFrom(values).Draw(t, name)
}

// per is for how many counts prices are: an octet costs a small part of a micro-unit.
func per(unit tariff.Unit) int64 {
	if unit == tariff.Bytes {
		return 1 << 30
	}
	return 60
}

func anyRate(t *rapid.T, window string, u *tariff.Usage) tariff.Rate {
	price := func() tariff.Price {
		return tariff.Price{Amount: oneOf[money.Amount](t, "price", 1_200_000, 0, 120_000, 360_000), Per: per(u.Unit)}
	}
	r := tariff.Rate{Window: window, Fee: oneOf[money.Amount](t, "fee", 0, 0, 400_000), Next: oneOf[int64](t, "next", 1, 7, 60)}
	if u.Counted != tariff.ByPeriod {
		r.First = oneOf[int64](t, "first", 0, 30, 60)
	}
	if oneOf(t, "capped", false, false, false, true) {
		r.MaxCost, r.AfterMax = 1_200_000, oneOf(t, "after", tariff.FreeAfter, tariff.Disconnect)
	}
	if oneOf(t, "one price", true, false) {
		r.Price = price()
		return r
	}
	r.Mode = tariff.Graduated
	for _, end := range []int64{45, 150, 0} {
		r.Tiers = append(r.Tiers, tariff.Tier{UpTo: end, Price: price(), Step: oneOf[int64](t, "step", 0, 10, 45), Flat: oneOf[money.Amount](t, "flat", 0, 300_000)})
	}
	return r
}

// anyAside has all that tariff.Validate lets a component have at whose prices buckets pay.
func anyAside(t *rapid.T, unit tariff.Unit) tariff.Usage {
	u := tariff.Usage{Name: "friends", Unit: unit}
	for _, window := range oneOf(t, "windows", []string{""}, []string{"", "evening"}) {
		r := anyRate(t, window, &u)
		r.Fee, r.MaxCost, r.AfterMax = 0, 0, ""
		u.Rates = append(u.Rates, r)
	}
	return u
}

// anyPlan prices usage by the time of day, and has a second component at whose prices buckets may pay. Each
// step of time or events costs whole micro-units: a bucket that lacks one for rounding is not asked again at the same price.
func anyPlan(t *rapid.T, unit tariff.Unit) *rating.Plan {
	u := tariff.Usage{Name: "usage", Unit: unit, Counted: oneOf(t, "counted", "", tariff.ByPeriod),
		MinEvent: oneOf[money.Amount](t, "least", 0, 0, 700_000), MaxEvent: oneOf[money.Amount](t, "most", 0, 0, 2_000_000)}
	u.Free.Units = oneOf[int64](t, "free", 0, 0, 25)
	u.Rates = []tariff.Rate{anyRate(t, "", &u)}
	if oneOf(t, "by the clock", false, true) {
		u.Rates = append(u.Rates, anyRate(t, "evening", &u))
		if u.Partial = oneOf(t, "in the evening alone", false, false, true); u.Partial {
			u.Rates = u.Rates[1:]
		}
	}
	o := newOffering()
	o.Windows = []tariff.Window{{Name: "evening", From: evening, To: evening + 120}}
	o.Usage = []tariff.Usage{u, anyAside(t, unit)}
	plan, err := rating.Compile(o, rating.Env{})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func anyWallet(t *rapid.T, unit tariff.Unit) *Wallet {
	w := NewWallet(0, &Bucket{ID: "cash", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: oneOf[int64](t, "cash", 100_000_000, 0, 500_000, 1_770_000)})
	for i := range rapid.IntRange(0, 3).Draw(t, "allowances") {
		b := &Bucket{ID: fmt.Sprint(i), Name: fmt.Sprint("a", i), Unit: oneOf(t, "unit", unit, tariff.Money), Priority: oneOf(t, "priority", 0, -1, 1),
			From: oneOf[int64](t, "from", 0, 0, evening+33), Expires: oneOf[int64](t, "until", 0, 0, evening+77)}
		b.Windows, b.Blocking, b.RatedBy = oneOf[uint64](t, "windows", 0, 1), oneOf(t, "blocks", false, false, false, true), oneOf(t, "rated by", 0, 0, 0, 2)
		if b.Value = oneOf[int64](t, "value", 50, 113); b.Unit == tariff.Money {
			b.Value *= 10_000
		} else {
			b.Step, b.Factor = oneOf[int64](t, "step", 1, 20, 60), oneOf(t, "factor", tariff.Ratio{}, tariff.Ratio{Num: 3, Den: 2})
		}
		w.Add(b)
	}
	w.Promotions = oneOf(t, "promotion", nil, nil, []Promotion{{ID: "p", Percent: tariff.Hundred / 4}}, []Promotion{{ID: "p", Amount: 500_000}},
		[]Promotion{{ID: "p", Percent: tariff.Hundred / 2, Limit: &Limit{Left: 600_000}}}, []Promotion{{ID: "p", Percent: tariff.Hundred, Limit: &Limit{Left: 900_000}}})
	return w
}

// outcome is what a call came to, and what each bucket has left.
type outcome struct {
	cost, off, overrun money.Amount
	left               [4]int64
	noRate             bool
}

// call charges reports of so many counts each to a copy of a wallet. Events are at one instant.
func call(t interface{ Fatal(...any) }, plan *rating.Plan, had *Wallet, start int64, reports ...int64) (out outcome) {
	w := had.Clone()
	s := Session{Context: rating.Context{Start: start}}
	var r Result
	for _, n := range reports {
		if err := Debit(plan, &s, w, rating.Use{Quantity: n, From: start, To: start}, Owe, &r); errors.Is(err, rating.ErrNoRate) {
			return outcome{noRate: true}
		} else if err != nil {
			t.Fatal(err)
		}
		out.cost, out.off, out.overrun = out.cost+r.Cost, out.off+r.Gave(), out.overrun+r.Overrun
	}
	lacks := out.cost - out.off - out.overrun
	for i, b := range w.Buckets {
		if out.left[i] = b.Value; b.Unit == tariff.Money {
			lacks -= money.Amount(had.Buckets[i].Value - b.Value)
		}
	}
	if lacks != 0 {
		t.Fatal("nobody pays or owes ", lacks)
	}
	return out
}

// What a call costs, who pays and what is owed does not hang on when its NAS reports.
func TestReportsDoNotChangeWhoPays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := oneOf(t, "usage", tariff.Seconds, tariff.Seconds, tariff.Events)
		plan, w := anyPlan(t, unit), anyWallet(t, unit)
		for range 20 {
			start, seconds := evening+rapid.Int64Range(-150, 130).Draw(t, "start"), 401-rapid.Int64Range(1, 400).Draw(t, "seconds")
			first := rapid.Int64Range(0, seconds).Draw(t, "first report")
			want := call(t, plan, w, start, slices.Repeat([]int64{1}, int(seconds))...)
			for _, reports := range [][]int64{{seconds}, {first, seconds - first}} {
				if got := call(t, plan, w, start, reports...); got != want {
					t.Fatalf("reports of %v s come to %+v, one each second to %+v", reports, got, want)
				}
			}
		}
	})
}

// However much is reported, payers take few turns.
func TestTurnsAreFew(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := oneOf(t, "usage", tariff.Bytes, tariff.Events, tariff.Seconds)
		plan, w := anyPlan(t, unit), anyWallet(t, unit)
		var r Result // whose room tells how many slices there were before they were gathered
		u := rating.Use{Quantity: 1000 * per(unit), From: evening - 60, To: evening + 240}
		if err := Debit(plan, &Session{Context: rating.Context{Start: u.From}}, w, u, oneOf(t, "mode", Owe, Part), &r); err != nil && !errors.Is(err, rating.ErrNoRate) || cap(r.Slices) > 100 {
			t.Fatalf("room for %d slices: %v", cap(r.Slices), err)
		}
	})
}

// Usage that was granted ahead costs what was said then, and no more of it is owed.
func TestWhatIsGrantedIsPaid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := oneOf(t, "usage", tariff.Seconds, tariff.Bytes)
		plan, w, start := anyPlan(t, unit), anyWallet(t, unit), evening+rapid.Int64Range(-150, 130).Draw(t, "start")
		s := Session{Context: rating.Context{Start: start}}
		if plan.Opens(s.Context, &s.State) { // free units are granted without money for the flat part
			return
		}
		var r Result
		if err := Debit(plan, &s, w.Clone(), rating.Use{Quantity: 7 * per(unit), From: start, To: start}, Part, &r); errors.Is(err, rating.ErrNoRate) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		if got := call(t, plan, w, start, r.Paid); got.overrun > r.Overrun || got.cost > r.Cost {
			t.Fatalf("granted %+v, used %+v", r, got)
		}
	})
}

// As much is granted at once as would be count by count.
func TestWhatCanBePaidIsGranted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := oneOf(t, "usage", tariff.Seconds, tariff.Events)
		plan, had, start := anyPlan(t, unit), anyWallet(t, unit), evening+rapid.Int64Range(-150, 130).Draw(t, "start")
		if plan.Opens(rating.Context{}, &rating.Tally{}) { // what is asked for leaves the flat part waiting
			return
		}
		granted := func(each int64) (sum int64) {
			s, w, r := Session{Context: rating.Context{Start: start}}, had.Clone(), Result{}
			for sum < 400 && r.Unpaid == 0 {
				if err := Debit(plan, &s, w, rating.Use{Quantity: each, From: start, To: start}, Part, &r); errors.Is(err, rating.ErrNoRate) {
					return -1
				} else if err != nil {
					t.Fatal(err)
				}
				sum += r.Paid
			}
			return sum
		}
		if got, want := granted(400), granted(1); got != want {
			t.Fatalf("%d are granted at once, %d one by one", got, want)
		}
	})
}

// A bucket with other prices falls short where neither free units nor a time without a rate come to a fee or
// to the end of a tier: that took a turn for each octet.
func TestTurnsAreFewWhereNothingIsPriced(t *testing.T) {
	price := tariff.Price{Amount: 10_000_000, Per: 1 << 20}
	for name, u := range map[string]tariff.Usage{
		"free units": {Free: tariff.Free{Units: 1 << 30}, Rates: []tariff.Rate{{First: 2, Price: price}}},
		"no rate":    {Partial: true, Rates: []tariff.Rate{{Window: "evening", Price: price}}},
	} {
		o := newOffering()
		u.Name, u.Unit, o.Windows = "usage", tariff.Bytes, []tariff.Window{{Name: "evening", From: evening, To: evening + 120}}
		o.Usage = []tariff.Usage{u, {Name: "friends", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: price}}}}
		plan, err := rating.Compile(o, rating.Env{})
		if err != nil {
			t.Fatal(err)
		}
		w := NewWallet(0, &Bucket{ID: "a", Unit: tariff.Money, Value: 1, Terms: Terms{RatedBy: 2}}, &Bucket{ID: "cash", Unit: tariff.Money, Value: MaxValue})
		if u.Partial {
			w.Add(&Bucket{ID: "b", Unit: tariff.Bytes, Value: 1 << 30, Terms: Terms{RatedBy: 2}})
		}
		var r Result
		if err := Debit(plan, &Session{}, w, rating.Use{Quantity: 10_000}, Part, &r); err != nil || cap(r.Slices) > 100 {
			t.Errorf("%s: room for %d slices: %v", name, cap(r.Slices), err)
		}
	}
}
