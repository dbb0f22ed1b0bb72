package suite_test

import (
	"context"
	"testing"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/testkit"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

func TestALiveDiscountOfAnEarlierReleaseGetsItsMonthlyLimit(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	w.publishFlat("old", "20", "")
	w.publishFlat("left", "30", "")
	givenOn := map[string]string{"live": "old", "dormant": "left"}
	for id, plan := range givenOn {
		w.flatSubscriber(id)
		d := contract.Discount{Offering: plan, Percent: tariff.Hundred / 4, From: w.Now().Unix(), Until: discounts.NoEnd}
		testkit.Must(t, w.Env.DB.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
			return care.ImportDiscount(ctx, tx, w.Env, "north", id, d, "loyal", "fay")
		}))
	}
	w.Upgrade("discounts.follow")
	for id, want := range map[string]string{"live": "5.00", "dormant": ""} {
		var list api.List[discounts.ServiceDiscount]
		w.Get("/v1/subscriptions/"+id+"/discounts", &list)
		w.Equal("the limit of "+id, list.Items[0].MonthlyLimit, want)
	}
}
