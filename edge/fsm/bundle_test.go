package fsm

import (
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

func TestEntriesOfABundleSayWhatWasPaidBefore(t *testing.T) {
	o := withFee("UTC", tariff.Recurring{Name: "fee", Price: 10 * eur, Every: tariff.Period{Unit: tariff.Month, Count: 1}})
	for _, want := range []int64{0, 4 * eur} {
		r := regionAt(t, t0, feed.Lease{Granted: 4 * eur, CreditLimit: 4 * eur, Postpaid: true}, o)
		r.want("owed", r.sum(journal.KindOwed), 6*eur)
		for _, e := range r.entries {
			if e.Kind == journal.KindOwed {
				r.want("paid before the owed rest", e.PaidBefore(), want)
			} else {
				r.want("paid before another entry", e.PaidBefore(), 0)
			}
		}
		o.Recurring[0].Parts = []tariff.BundlePart{{Name: "a", Service: o.Service, Percent: 500_000}, {Name: "b", Service: o.Service, Percent: 500_000}}
	}
}
