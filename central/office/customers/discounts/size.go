package discounts

import (
	"cmp"
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ThreeMonths is the time, in seconds, beyond which a large discount is a concern.
const ThreeMonths = 93 * secondsPerDay

const secondsPerDay = 24 * 60 * 60

// MonthlyFee is what a plan's fees cost in an average month.
func MonthlyFee(plan *tariff.Offering) (sum money.Amount) {
	for _, r := range plan.Recurring {
		sum += contract.MonthlyPrice(&r)
	}
	return sum
}

// MonthlyOff estimates what a discount takes off that.
func MonthlyOff(plan *tariff.Offering, d *contract.Discount) money.Amount {
	if d.SetUp || len(plan.Recurring) == 0 {
		return 0
	}
	limit := MonthlyFee(plan)
	if d.Follows() {
		limit = contract.PerMonth(d.Yearly, tariff.Period{Unit: tariff.Year, Count: 1})
	}
	if d.Percent > 0 {
		return min(money.Amount(d.Percent.Of(int64(MonthlyFee(plan)))), limit)
	}
	if d.Follows() {
		return min(MonthlyFee(plan), limit)
	}
	byPrice := func(a, b tariff.Recurring) int { return cmp.Compare(a.ListPrice(), b.ListPrice()) }
	highest := slices.MaxFunc(plan.Recurring, byPrice)
	return contract.PerMonth(min(d.Amount, highest.ListPrice()), highest.Listed().Every)
}

// Large reports whether the last of a service's discounts takes more than half off for over three months. Earlier ones
// count from an instant on, so that a chain of short discounts is large too. worth is what the last one takes off in all.
func Large(plan *tariff.Offering, all []contract.Discount, worth money.Amount, since int64) bool {
	overHalf := func(d *contract.Discount) bool { return MonthlyOff(plan, d) > (MonthlyFee(plan)+1)/2 }
	last := &all[len(all)-1]
	if !overHalf(last) {
		return false
	}
	var seconds int64
	for i := range all {
		if d := &all[i]; overHalf(d) {
			seconds += max(d.Until-max(d.From, since), 0)
		}
	}
	off := MonthlyOff(plan, last)
	return seconds > ThreeMonths || worth > 3*off+off/10 // one day's discount can reduce a year's fee
}
