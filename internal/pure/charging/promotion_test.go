package charging

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// By hand: a call of 0.10 a minute, by seconds, in reports of a minute, and cash for it. What
// promotions pay, cash pays the rest of, and what is left then is overrun.
func TestPromotionsPayTheirPart(t *testing.T) {
	const percent = tariff.Hundred / 100
	cent := func(n int64) money.Amount { return money.Amount(n * 10_000) }
	for _, c := range []struct {
		name    string
		list    []Promotion
		cash    money.Amount
		minutes int
		want    string
	}{
		{"nothing", nil, cent(30), 5, "cash 300000 overrun 200000"},
		{"a fifth", []Promotion{{ID: "a", Percent: 20 * percent}}, cent(100), 5, "a 100000 cash 400000"},
		{"a fifth, and cash for four minutes", []Promotion{{ID: "a", Percent: 20 * percent}}, cent(32), 5, "a 100000 cash 320000 overrun 80000"},
		{"a fifth, at most 0.07", []Promotion{{ID: "a", Percent: 20 * percent, Budget: &Bucket{ID: "budget", Value: 70_000}}}, cent(100), 5, "a 70000 budget 70000 cash 430000"},
		{"0.25 once", []Promotion{{ID: "a", Amount: cent(25)}}, cent(100), 5, "a 250000 cash 250000"},
		{"0.25 once, and no cash", []Promotion{{ID: "a", Amount: cent(25)}}, 0, 5, "a 250000 overrun 250000"},
		{"all of one of three times", []Promotion{{ID: "a", Percent: 100 * percent, Times: &Bucket{ID: "times", Value: 3}}}, 0, 5, "a 500000 times 1"},
		{"half, then 0.05 of the rest", []Promotion{{ID: "a", Percent: 50 * percent}, {ID: "b", Amount: cent(5)}}, cent(100), 5, "a 250000 b 50000 cash 200000"},
		{"0.05, then half of the rest", []Promotion{{ID: "b", Amount: cent(5)}, {ID: "a", Percent: 50 * percent}}, cent(100), 5, "b 50000 a 225000 cash 225000"},
		{"what the customer may still have", []Promotion{{ID: "a", Percent: 50 * percent, Limit: &Limit{Left: 12_345}}}, cent(100), 5, "a 12345 cash 487655"},
	} {
		for _, reports := range []int{1, c.minutes, 60 * c.minutes} {
			w := &Wallet{Buckets: []*Bucket{{ID: "cash", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: int64(c.cash)}}, Promotions: clonePromotions(c.list)}
			plan, s, sums := secondsAt(t, 0, cent(10), 60, 0), Session{}, map[string]int64{}
			var names []string
			add := func(name string, n int64) {
				if sums[name] += n; sums[name] == n && n != 0 {
					names = append(names, name)
				}
			}
			for range reports {
				var r Result
				if err := Debit(plan, &s, w, rating.Use{Quantity: int64(60 * c.minutes / reports)}, Owe, &r); err != nil {
					t.Fatal(err)
				}
				for _, x := range r.Off {
					add(x.Promotion, int64(x.Amount))
				}
				for _, x := range r.Payments {
					add(x.Bucket, x.Amount)
				}
				add("overrun", int64(r.Overrun))
			}
			var got []string
			for _, name := range names {
				got = append(got, fmt.Sprint(name, " ", sums[name]))
			}
			if said := strings.Join(got, " "); said != c.want {
				t.Errorf("%s, in %d reports: %s, want %s", c.name, reports, said, c.want)
			}
		}
	}
}

// genPromotions are some promotions of every kind.
func genPromotions(t *rapid.T) (list []Promotion) {
	for i := range rapid.IntRange(1, 3).Draw(t, "promotions") {
		p := Promotion{ID: fmt.Sprint("p", i), Percent: tariff.Percent(rapid.SampledFrom([]int64{0, 1, 333_333, 500_000, 999_999, 1_000_000}).Draw(t, "percent")), Amount: money.Amount(rapid.Int64Range(0, 40).Draw(t, "amount"))}
		if rapid.Bool().Draw(t, "budget") {
			p.Budget = &Bucket{ID: "b" + p.ID, Value: rapid.Int64Range(0, 60).Draw(t, "left")}
		}
		list = append(list, p)
	}
	return list
}

// However a price rises, what promotions have paid of it is what all of it makes: each its
// percentage of what the ones before left, and its amount, as far as its budget goes.
func TestPromotionsTakeTheSameHoweverAPriceRises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := genPromotions(t)
		budgets := clonePromotions(list)
		var s Session
		took, sum := map[string]money.Amount{}, money.Amount(0)
		for range rapid.IntRange(1, 20).Draw(t, "reports") {
			rise := money.Amount(rapid.Int64Range(0, 30).Draw(t, "rise"))
			for _, x := range Lessen(list, &s, rise) {
				took[x.Promotion] += x.Amount
			}
			sum += rise
			rest := sum
			for i := range budgets {
				p := &budgets[i]
				off := rest * money.Amount(p.Percent) / money.Amount(tariff.Hundred)
				off += min(p.Amount, rest-off)
				if p.Budget != nil {
					off = min(off, money.Amount(p.Budget.Value))
				}
				if took[p.ID] != off {
					t.Fatalf("%s took %d of %d, want %d: %+v", p.ID, took[p.ID], rest, off, budgets)
				}
				rest -= off
			}
		}
	})
}

// An amount pays for exactly the greatest price of which no more is left.
func TestAnAmountPaysForTheGreatestPrice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := genPromotions(t)
		var s Session
		Lessen(list, &s, money.Amount(rapid.Int64Range(0, 50).Draw(t, "before")))
		d := debit{s: &s, w: &Wallet{Promotions: list}}
		amount := money.Amount(rapid.Int64Range(0, 100).Draw(t, "amount"))
		price := d.gross(amount)
		if left := d.net(price); left > amount {
			t.Fatalf("of %d %d are left, more than %d: %+v", price, left, amount, list)
		}
		if price < 1<<62 && d.net(price+1) <= amount {
			t.Fatalf("%d pays for %d too: %+v", amount, price+1, list)
		}
	})
}
