package contract

import (
	"math"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	daysPerYear   = 365
	monthsPerYear = 12
	daysPerWeek   = 7

	// maxYearly bounds a fee's price per year, so that the fees of an offering can be added up.
	maxYearly = math.MaxInt64 / (4 * tariff.MaxComponents)
)

// Dearer reports whether the recurring list prices of to are higher per day than those of from.
func Dearer(from, to *tariff.Offering) bool { return Yearly(to) > Yearly(from) }

// Yearly returns what an offering's recurring fees cost in a year at their list prices.
func Yearly(o *tariff.Offering) (sum money.Amount) {
	for i := range o.Recurring {
		sum += yearly(&o.Recurring[i])
	}
	return sum
}

func yearly(r *tariff.Recurring) money.Amount {
	r = r.Listed()
	periods, years := int64(1), int64(max(r.Every.Count, 1))
	switch r.Every.Unit {
	case tariff.Day:
		periods = daysPerYear
	case tariff.Week:
		periods, years = daysPerYear, years*daysPerWeek
	case tariff.HalfMonth:
		periods = 2 * monthsPerYear
	case tariff.Month:
		periods = monthsPerYear
	}
	n, err := money.MulDiv(int64(r.Price), periods, years, money.HalfEven)
	if err != nil {
		return maxYearly
	}
	return money.Amount(min(n, maxYearly))
}
