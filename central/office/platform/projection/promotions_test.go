package projection

import (
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func TestUnusedDaysAreNoCostOfAPromotion(t *testing.T) {
	const paid, counted = 680_000, 20_320_000
	e := &journal.Entry{Kind: journal.KindRecurring, Amount: paid,
		Detail: "21 of 31 days; price 42.00; Half (half) -21.00; " + journal.CountedDetail(counted)}
	b := &batch{promotions: map[promotionKey]promotionCost{}}
	b.addFeeDiscounts(Charge{}, e, feeDiscount(e, paid))
	if got := b.promotions[promotionKey{promotion: "half"}].discount; got != 21*money.Micro {
		t.Errorf("the promotion cost %s, want 21.00", got)
	}
}
