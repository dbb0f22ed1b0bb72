package timeline

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestMostOwed(t *testing.T) {
	monthly := tariff.Period{Unit: tariff.Month, Count: 1}
	for _, c := range []struct {
		name string
		fee  tariff.Recurring
		want money.Amount
	}{
		{"a calendar month is paid before the next", tariff.Recurring{Every: monthly}, 10},
		{"an anniversary month waits for the invoice", tariff.Recurring{Every: monthly, Anchor: tariff.Anniversary}, 20},
		{"so does a month from the 5th", tariff.Recurring{Every: monthly, Day: 5}, 20},
		{"a year", tariff.Recurring{Every: tariff.Period{Unit: tariff.Year, Count: 1}, Anchor: tariff.Anniversary}, 10},
		{"a day", tariff.Recurring{Every: tariff.Period{Unit: tariff.Day, Count: 1}}, 450},
	} {
		c.fee.Price = 10
		if got := MostOwed([]tariff.Recurring{c.fee}); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}
