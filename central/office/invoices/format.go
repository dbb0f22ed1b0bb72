package invoices

import (
	"strings"
	"time"

	"meridian/internal/money"
	"meridian/internal/tariff"
)

// AmountText writes an amount with its currency's decimals, such as 1250.50, 1250 or 1250.500. It never rounds.
func AmountText(a money.Amount, c money.Currency) string {
	whole, fraction, _ := strings.Cut(a.String(), ".")
	fraction = strings.TrimRight(fraction, "0")
	fraction += strings.Repeat("0", max(c.Places()-len(fraction), 0))
	return strings.TrimSuffix(whole+"."+fraction, ".")
}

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
