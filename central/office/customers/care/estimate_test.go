package care

import (
	"testing"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestNextFeeAfterALateFirstPayment(t *testing.T) {
	const activated, price = 1_800_000_000, 45 * money.Micro // on 15 January 2027
	for every, days := range map[tariff.Period]int64{{Unit: tariff.Day, Count: 30}: 30, {Unit: tariff.Month, Count: 1}: 31} {
		plan, err := new(timeline.Catalog).Compile(&tariff.Offering{
			ID: "giga", Version: 1, Name: "Giga", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
			Recurring: []tariff.Recurring{{Name: "fee", Price: price, Every: every, Proration: tariff.ActualDays}},
			Profile:   tariff.Profile{SessionLimit: 1, InterimSeconds: 60},
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, paid := range []int64{activated, activated + 60, activated + 5*86400} {
			state := plan.Restore([]contract.Charged{{Component: "fee", First: paid, Last: paid, Until: activated + days*86400, Paid: price}}, 0)
			plan.Align(&state, paid+60)
			q, err := contract.Position{Plan: plan, State: &state, Now: paid + 60}.Resume()
			if got := contract.Total(q.Next); err != nil || got != price || len(q.Opening) > 0 {
				t.Errorf("%v, paid %d s late: the next fee is %s, and %v is due now (%v)", every, paid-activated, got, q.Opening, err)
			}
		}
	}
}

func TestOnlyPricedDataNeedsMoney(t *testing.T) {
	for price, want := range map[money.Amount]bool{0: false, 1: true} {
		if got := needsUsageMoney(&tariff.Offering{Usage: tariff.PerUnit(tariff.Bytes, price, 1)}); got != want {
			t.Errorf("at %s: %t", price, got)
		}
	}
}
