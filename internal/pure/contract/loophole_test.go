package contract_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// cheapestFee is the lowest price per year of a plan's fees.
func cheapestFee(p *contract.Plan) money.Amount {
	least := contract.Yearly(p.Offering)
	for i := range p.Recurring {
		least = min(least, contract.Yearly(&tariff.Offering{Recurring: p.Recurring[i : i+1]}))
	}
	return least
}

// The days on each plan cost about its list price, whatever came before. After a new version, they cost at least its
// cheapest fee, old or new. The margin is for short months and for the day of each step.
func TestNoPlanIsHadForLessThanItsPrice(t *testing.T) {
	const day, daysPerYear = 86400, 365
	rapid.Check(t, func(t *rapid.T) {
		s, at := &subscriber{t: t}, berlin(t, "01-05T10")
		var least, yearly, cheapest money.Amount
		action := "join"
		for range rapid.IntRange(2, 5).Draw(t, "steps") {
			fees := drawFees(t, "fee")
			if rapid.Bool().Draw(t, "second fee") {
				fees += "; " + drawFees(t, "rent")
			}
			s.do(at, action, strings.ReplaceAll(fees, " full", " unused")) // a full refund makes used days free
			if action == "version" {
				cheapest = min(cheapest, cheapestFee(s.plan))
				yearly = cheapest
			} else {
				yearly, cheapest = contract.Yearly(s.plan.Offering), cheapestFee(s.plan)
			}
			days := rapid.Int64Range(1, 100).Draw(t, "days")
			at, least = at+days*day, least+yearly*money.Amount(days-1)/daysPerYear
			action = rapid.SampledFrom([]string{"change", "change", "version"}).Draw(t, "action")
		}
		if s.do(at, "leave", ""); s.total < least*95/100 {
			t.Fatalf("charged %s for days that are worth %s", s.total, least)
		}
	})
}
