package money

import (
	"math"
	"slices"
	"testing"
)

func TestShowRoundsHalvesAwayFromZeroAndExactNever(t *testing.T) {
	for _, c := range []struct {
		currency     Currency
		amount       Amount
		shown, exact string
	}{
		{"EUR", 4_822_581, "4.82", "4.822581"},
		{"EUR", 1_005_000, "1.01", "1.005"},
		{"EUR", -1_005_000, "-1.01", "-1.005"},
		{"EUR", -1_500, "0.00", "-0.0015"},
		{"EUR", 5 * Micro, "5.00", "5.00"},
		{"JPY", 1250_500_000, "1251", "1250.5"},
		{"JPY", 1250 * Micro, "1250", "1250"},
		{"JPY", -400_000, "0", "-0.4"},
		{"KWD", 1250_500_000, "1250.500", "1250.500"},
		{"KWD", 1_234_500, "1.235", "1.2345"},
		{"EUR", math.MaxInt64, "9223372036854.77", "9223372036854.775807"},
		{"EUR", math.MinInt64, "-9223372036854.77", "-9223372036854.775808"},
	} {
		if shown, exact := c.currency.Show(c.amount), c.currency.Exact(c.amount); shown != c.shown || exact != c.exact {
			t.Errorf("%s %s is shown as %s and is exactly %s, want %s and %s", c.amount, c.currency, shown, exact, c.shown, c.exact)
		}
	}
}

func TestRoundedPartsAddUpToTheTotal(t *testing.T) {
	for _, c := range []struct {
		name        string
		total       Amount
		parts, want []Amount
	}{
		{"a cent is missing", 5_010_000, []Amount{5_000_000, 3_000, 4_000, 3_000}, []Amount{5_000_000, 0, 10_000, 0}},
		{"a cent too much", 20_000, []Amount{7_000, 6_000, 7_000}, []Amount{10_000, 0, 10_000}},
		{"negative parts", -10_000, []Amount{-4_000, -4_500}, []Amount{0, -10_000}},
		{"whole parts stay", 90_000, []Amount{10_000, 4_000}, []Amount{10_000, 10_000}},
	} {
		if got := Currency("EUR").RoundParts(c.total, c.parts); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
