package suite_test

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/discounts"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

func TestAnOwnPriceStaysOneAfterItHasEnded(t *testing.T) {
	t.Parallel()
	w := newReportsWorld(t)
	w.join("max", "north", "home", "EUR", "01-02", "")
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		d := contract.Discount{Offering: "home", Percent: tariff.Hundred / 4}
		d.From, d.Until = at("01-01").Unix(), discounts.NoEnd
		return care.ImportDiscount(ctx, tx, w.Env, "north", "s-max", d, "loyal", "fay")
	})
	w.fee("max", "home", "01-02", "15", "price 20.00; Personal discount 25% (personal:discount) -5.00")
	w.projected()
	const january = "list-price-to-cash?from=2025-01-01&customer=max#own_prices,personal_discounts"
	expect(t, w.Client, january, "5.00 0.00; = 5.00 0.00")
	w.Post("/v1/subscriptions/s-max/discounts/end", body{}, nil)
	expect(t, w.Client, january, "5.00 0.00; = 5.00 0.00")
}
