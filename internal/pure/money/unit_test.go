package money_test

import (
	"slices"
	"testing"

	"meridian/internal/pure/money"
)

func TestMinorUnit(t *testing.T) {
	for currency, want := range map[money.Currency]money.Amount{"JPY": 1_000_000, "EUR": 10_000, "KWD": 1_000} {
		if got := currency.MinorUnit(); got != want {
			t.Errorf("%s: %d micro-units, want %d", currency, got, want)
		}
	}
}

func TestWithoutCentsAgreesWithPlaces(t *testing.T) {
	var want []money.Currency
	for n := range 26 * 26 * 26 {
		if c := money.Currency([]byte{'A' + byte(n/26/26), 'A' + byte(n/26%26), 'A' + byte(n%26)}); c.Places() != 2 {
			want = append(want, c)
		}
	}
	if got := money.WithoutCents(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
