package money_test

import (
	"testing"

	"meridian/internal/money"
)

func TestMinorUnit(t *testing.T) {
	for currency, want := range map[money.Currency]money.Amount{"JPY": 1_000_000, "EUR": 10_000, "KWD": 1_000} {
		if got := currency.MinorUnit(); got != want {
			t.Errorf("%s: %d micro-units, want %d", currency, got, want)
		}
	}
}
