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
