package timeline

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ListPrices sums a plan's recurring fees by their period. The periods come in the order of the fees.
func ListPrices(o *tariff.Offering) (periods []tariff.Period, sums map[tariff.Period]money.Amount) {
	sums = map[tariff.Period]money.Amount{}
	for i := range o.Recurring {
		fee := o.Recurring[i].Listed()
		if !slices.Contains(periods, fee.Every) {
			periods = append(periods, fee.Every)
		}
		sums[fee.Every] += fee.Price
	}
	return periods, sums
}

// TakenDaily reports whether all of a plan's list prices for a period are taken in daily shares.
func TakenDaily(o *tariff.Offering, period tariff.Period) bool {
	return !slices.ContainsFunc(o.Recurring, func(fee tariff.Recurring) bool { return fee.Every == period })
}

// UnpaidDays is how long a fee stays unpaid at most, with a monthly invoice that is due after two weeks.
const UnpaidDays = 45

// MostOwed is how much of a plan's recurring fees a punctual customer can owe at once, at list prices.
func MostOwed(fees []tariff.Recurring) (sum money.Amount) {
	for i := range fees {
		sum += fees[i].Price * money.Amount(unpaidPeriods(&fees[i]))
	}
	return sum
}

// unpaidPeriods is how many times a fee falls due until the first of them is paid.
func unpaidPeriods(fee *tariff.Recurring) int {
	days := map[tariff.PeriodUnit]int{tariff.Day: 1, tariff.Week: 7, tariff.HalfMonth: 15, tariff.Month: 30, tariff.Year: 365}
	period := max(days[fee.Every.Unit]*fee.Every.Count, 1)
	if fee.Every.Unit == tariff.Month && fee.Anchor != tariff.Anniversary && fee.Day <= 1 {
		return 1 // it is invoiced on the day on which it falls due
	}
	return (UnpaidDays + period - 1) / period
}
