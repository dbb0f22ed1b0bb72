//meridian:norace

package invoices

import (
	"testing"

	"meridian/internal/pure/money"
)

func TestAGiftPaysTheFeeThatItReleases(t *testing.T) {
	const second, hour = 1_000_000, 3_600_000_000
	for name, c := range map[string]struct {
		cash, want money.Amount
		giftAfter  int64
	}{
		"the fees waited for the gift": {cash: 10, giftAfter: second, want: 65},
		"the money paid the fees":      {cash: 35, giftAfter: second, want: 100},
		"the fees were owed":           {cash: 10, giftAfter: hour, want: 75},
	} {
		gifts, _ := unspent([]flow{
			{Kind: "payment", Amount: c.cash, Cash: c.cash},
			{Kind: "charge", At: hour, Amount: -5},
			{Kind: "charge", At: hour, Amount: -30},
			{Kind: "manual_credit", At: hour + c.giftAfter, Amount: 100, Gift: 100},
		})
		if gifts != c.want {
			t.Errorf("%s: %d of the gift is left, want %d", name, gifts, c.want)
		}
	}
}

func TestARefundReturnsTheGiftThatPaidItsCharge(t *testing.T) {
	const day = 86_400_000_000
	for name, c := range map[string]struct {
		refund, reduced, want money.Amount
		reduces               int64
	}{
		"money comes back first":           {refund: 26, reduces: 3 * day, want: 0},
		"then the gift":                    {refund: 30, reduces: 3 * day, want: 4},
		"a part is debited again":          {refund: 36, reduced: 3, reduces: 3 * day, want: 7},
		"money had paid the older charge":  {refund: 36, reduces: day, want: 0},
		"the refund's charge is not known": {refund: 36, want: 0},
	} {
		gifts, _ := unspent([]flow{
			{Kind: "payment", Amount: 100, Cash: 100},
			{Kind: "charge", At: day, Amount: -36},
			{Kind: "manual_credit", At: 2 * day, Amount: 10, Gift: 10},
			{Kind: "charge", At: 3 * day, Amount: -36},
			{Kind: "charge", At: 4 * day, Amount: c.refund, Reduces: c.reduces},
			{Kind: "refund_reduced", At: 5 * day, Amount: -c.reduced},
		})
		if gifts != c.want {
			t.Errorf("%s: %d of the gift is left, want %d", name, gifts, c.want)
		}
	}
}
