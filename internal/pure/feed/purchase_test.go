package feed_test

import (
	"testing"

	"meridian/internal/pure/feed"
)

func FuzzPurchase(f *testing.F) {
	f.Add("turbo time", int64(1800))
	f.Add("-5 GB", int64(-1))
	f.Fuzz(func(t *testing.T, name string, n int64) {
		if component, quantity := (&feed.Order{To: feed.Purchase(name, n)}).Purchased(); component != name || quantity != max(n, 0) {
			t.Errorf("%d of %q is read as %d of %q", n, name, quantity, component)
		}
		if _, quantity := (&feed.Order{To: name}).Purchased(); quantity < 0 {
			t.Errorf("%q is read as %d", name, quantity)
		}
	})
}
