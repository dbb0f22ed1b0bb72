//meridian:norace

package discounts

import (
	"testing"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestWhichDiscountsAreLarge(t *testing.T) {
	const euro = money.Amount(money.Micro)
	plan := func(price money.Amount, unit tariff.PeriodUnit) *tariff.Offering {
		return &tariff.Offering{Recurring: []tariff.Recurring{{Price: price, Every: tariff.Period{Unit: unit, Count: 1}}}}
	}
	off := func(percent tariff.Percent, from, until int64) contract.Discount {
		return contract.Discount{Percent: percent * tariff.Hundred / 100, From: from * secondsPerDay, Until: until * secondsPerDay}
	}
	type list = []contract.Discount
	monthly := plan(30*euro, tariff.Month)
	for _, c := range []struct {
		name  string
		plan  *tariff.Offering
		all   list
		worth money.Amount
		want  bool
	}{
		{"half for years", monthly, list{off(50, 0, 1000)}, 495 * euro, false},
		{"all for three months", monthly, list{off(100, 0, 92)}, 90 * euro, false},
		{"all for four fees", monthly, list{off(100, 0, 92)}, 120 * euro, true},
		{"an amount above half", monthly, list{{Amount: 16 * euro, Until: 200 * secondsPerDay}}, 96 * euro, true},
		{"a day of a yearly fee", plan(360*euro, tariff.Year), list{off(60, 0, 1)}, 216 * euro, true},
		{"a daily fee for three months", plan(euro, tariff.Day), list{off(100, 0, 92)}, 92 * euro, false},
		{"a chain", monthly, list{off(100, 0, 60), off(100, 60, 120)}, 60 * euro, true},
		{"after one of long ago", monthly, list{off(100, -500, -400), off(100, 0, 60)}, 60 * euro, false},
		{"a small one after a large one", monthly, list{off(100, 0, 200), off(10, 200, 300)}, 9 * euro, false},
	} {
		if got := Large(c.plan, c.all, c.worth, -365*secondsPerDay); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
