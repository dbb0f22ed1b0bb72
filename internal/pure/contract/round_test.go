package contract

import (
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

func TestFeesAreWholeMinorUnits(t *testing.T) {
	off := []tariff.Promotion{{ID: "p", Name: "P", Kind: tariff.Discount, Percent: 150_000}}
	late := []string{"2026-12-27T15:00Z activate"}
	for _, c := range []struct {
		name       string
		currency   money.Currency
		mode       tariff.RoundingMode
		price      string
		promotions []tariff.Promotion
		unrounded  bool
		script     []string
		want       string
	}{
		{"five days", "EUR", tariff.HalfEven, "29.90", nil, false, late, "fee 4.82 2026-12-27T15:00..2027-01-01 5/31"},
		{"rounded up", "EUR", tariff.Up, "29.90", nil, false, late, "fee 4.83 2026-12-27T15:00..2027-01-01 5/31"},
		{"no decimals", "JPY", tariff.HalfEven, "2990", nil, false, late, "fee 482.00 2026-12-27T15:00..2027-01-01 5/31"},
		{"three decimals", "KWD", tariff.Down, "29.90", nil, false, late, "fee 4.822 2026-12-27T15:00..2027-01-01 5/31"},
		{"below level 7", "EUR", tariff.Up, "29.90", nil, true, late, "fee 4.822581 2026-12-27T15:00..2027-01-01 5/31"},
		{"a discount and its refund", "EUR", tariff.HalfEven, "9.99", off, false, []string{"2026-12-01T00:00Z activate", "2026-12-01T09:00Z cancel"},
			"fee 8.49 2026-12-01..2027-01-01 (p -1.50); fee back 8.22 2026-12-01T09:00..2027-01-01 30/31"},
	} {
		p := plan(t, tariff.Offering{
			Recurring: []tariff.Recurring{fee(c.price)}, Promotions: c.promotions,
			Rounding: &tariff.Rounding{Mode: c.mode, Places: 6},
		})
		p.Currency = c.currency
		p.Before.Unrounded, p.Before.ArrearsEndAtChange = c.unrounded, c.unrounded
		if got := play(t, nil, c.script, p); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestABudgetIsSpentInWholeMinorUnits(t *testing.T) {
	p := plan(t, tariff.Offering{Recurring: []tariff.Recurring{fee("10.00")},
		Promotions: []tariff.Promotion{{ID: "p", Name: "P", Kind: tariff.Discount, Percent: 500_000, Budget: amount("100")}}})
	for left, want := range map[string]struct {
		amount string
		dry    int
	}{"3.339999": {"6.67", 0}, "0.009999": {"10.00", 1}} {
		s, at := &State{}, instant(t, "2026-12-01T00:00Z")
		p.Activate(s, at)
		c, _, err := p.Next(s, &Facts{Left: func(string) (money.Amount, int64) { return amount(left), 0 }}, at)
		if err != nil || c.Amount != amount(want.amount) || len(c.Dry) != want.dry {
			t.Errorf("with %s left: %+v, %v", left, c, err)
		}
	}
}

// A fee may have been paid before the region began to round.
func TestARefundNeverExceedsTheFee(t *testing.T) {
	p := plan(t, tariff.Offering{Recurring: []tariff.Recurring{fee("1")}})
	rapid.Check(t, func(t *rapid.T) {
		p.Rounding = &tariff.Rounding{Mode: rapid.SampledFrom([]tariff.RoundingMode{tariff.HalfEven, tariff.HalfUp, tariff.Up, tariff.Down}).Draw(t, "mode")}
		paid, of := money.Amount(rapid.Int64Range(0, 1<<30).Draw(t, "paid")), rapid.Int64Range(1, 366).Draw(t, "of")
		unused := rapid.Int64Range(0, of).Draw(t, "unused")
		back, err := p.Refund(paid, unused, of)
		if err != nil || back < 0 || back > paid || back != paid && (unused == of || back%p.unit() != 0) {
			t.Fatalf("%d of %d days of %s: %s, %v", unused, of, paid, back, err)
		}
	})
}

// BeforeLevel8 has the rules that level 8 replaced.
var BeforeLevel8 = rating.Before{
	Unversioned: true, ChangeWithoutCarry: true, ArrearsByUsedDays: true, RefundsUsedPeriod: true, PromotionsByCharges: true,
}
