package verify

import (
	"testing"
)

func TestOnlyMoneyBeyondAUsageLimitPaysUncountedFees(t *testing.T) {
	for name, c := range map[string]struct {
		open, uncounted, lent, unleased int64
		want                            bool
	}{
		"nothing is owed":              {unleased: 150},
		"nothing is unleased":          {open: 30},
		"a debt within the limit":      {open: 30, unleased: 1, want: true},
		"the limit alone":              {open: 30, uncounted: 30, unleased: 100},
		"money beyond the limit":       {open: 30, uncounted: 30, unleased: 101, want: true},
		"money for a region's loan":    {open: 30, uncounted: 30, lent: 1, unleased: 101},
		"another debt beside the fees": {open: 31, uncounted: 30, unleased: 1, want: true},
	} {
		b := CentreBucket{CreditLimit: 100, UncountedFees: c.uncounted, Leases: []LeaseTotals{{B: c.lent}}}
		if got := b.couldPay(wideOf(c.open), wideOf(c.unleased)); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
