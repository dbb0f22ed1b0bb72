package invoices

import (
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// AmountText writes an amount as [money.Currency.Exact] does.
func AmountText(a money.Amount, c money.Currency) string { return c.Exact(a) }

// RateText writes a tax rate in per cent without the sign, such as 20 or 9.975.
func RateText(rate tariff.Percent) string {
	return strings.TrimSuffix(strings.TrimRight(money.Amount(rate*100).String(), "0"), ".")
}

func dateText(day time.Time) string {
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}
