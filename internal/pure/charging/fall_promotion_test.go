package charging

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Promotions on a price that falls come and go while it is used. What they, buckets and nobody
// have paid is what it costs, and who has only the records finds the same parts, also when another
// version goes on.
func TestPromotionsOfAFallingPriceComeAndGo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plan := volumePlan(t, func(u *tariff.Usage) {
			u.Rates[0].Tiers = []tariff.Tier{{UpTo: 10, Price: tariff.Price{Amount: 10, Per: 1}}, {UpTo: 30, Price: tariff.Price{Amount: 4, Per: 1}}, {Price: tariff.Price{Amount: 1, Per: 1}}}
		})
		other := volumePlan(t, func(u *tariff.Usage) {
			u.Rates[0].Tiers = []tariff.Tier{{UpTo: 20, Price: tariff.Price{Amount: 7, Per: 1}}, {UpTo: 40, Price: tariff.Price{Amount: 5, Per: 1}}, {Price: tariff.Price{Amount: 2, Per: 1}}}
		})
		all := []Promotion{{ID: "a", Percent: 333_333}, {ID: "b", Percent: 500_000}, {ID: "c", Percent: tariff.Hundred}}
		w := &Wallet{Buckets: []*Bucket{{ID: "m", Name: tariff.MoneyBalance, Unit: tariff.Money, Value: rapid.Int64Range(0, 200).Draw(t, "cash")}}}
		var s Session
		for range rapid.IntRange(1, 15).Draw(t, "reports") {
			if rapid.IntRange(0, 3).Draw(t, "version") == 0 { // another one comes into force
				plan, other = other, plan
				s.State, s.Draws, s.Ledger = plan.Continue(0, other, s.State), Kept(plan, 0, s.Draws), Ledger{}
			}
			var list tariff.Promoted
			w.Promotions = nil
			for _, p := range all {
				if rapid.Bool().Draw(t, p.ID) {
					w.Promotions = append(w.Promotions, p)
					list = append(list, tariff.Less{Promotion: &tariff.Promotion{ID: p.ID}})
				}
			}
			again := Session{State: s.State, Draws: slices.Clone(s.Draws)} // as a record has it
			s.Hold(list)
			before, took := s.State.Charged, w.Promotions
			var r Result
			use := rating.Use{Quantity: rapid.Int64Range(0, 12).Draw(t, "used")}
			if err := Debit(plan, &s, w, use, Owe, &r); err != nil {
				t.Fatal(err)
			}
			sum := r.Overrun + r.Gave()
			for _, x := range r.Payments {
				sum += money.Amount(x.Amount)
			}
			if r.Cost != s.State.Charged-before || sum != r.Cost {
				t.Fatalf("it cost %d, of which %d are paid or owed: %+v", r.Cost, sum, r)
			}
			var told Result
			again.Ledger = again.Unborne(plan)
			if err := Debit(plan, &again, &Wallet{Promotions: took}, use, Owe, &told); err != nil {
				t.Fatal(err)
			}
			if taken(told.Off) != taken(r.Off) {
				t.Fatalf("promotions took %s, from the record %s", taken(r.Off), taken(told.Off))
			}
		}
	})
}

func taken(list []Off) string {
	var out []string
	for _, x := range list {
		if x.Amount != 0 {
			out = append(out, fmt.Sprint(x.Promotion, x.Amount))
		}
	}
	slices.Sort(out)
	return fmt.Sprint(out)
}
