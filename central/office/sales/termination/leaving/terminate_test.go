package leaving

import (
	"testing"

	"meridian/central/core/buckets"
	"meridian/internal/pure/feed"
)

func TestOnlyAServiceThatCannotPayIsEnded(t *testing.T) {
	for name, change := range map[string]func(*feed.Standing, *buckets.State){
		"unpaid":              func(*feed.Standing, *buckets.State) {},
		"paid in its region":  func(s *feed.Standing, _ *buckets.State) { s.Blocked = "" },
		"money on its way":    func(_ *feed.Standing, cash *buckets.State) { cash.Leases[0].Totals.G++ },
		"a promised payment":  func(_ *feed.Standing, cash *buckets.State) { cash.Terms.Promised = 1 },
		"changed to postpaid": func(_ *feed.Standing, cash *buckets.State) { cash.Terms.Postpaid = true },
	} {
		standing := feed.Standing{Blocked: feed.BlockedUnpaid}
		cash := buckets.State{Leases: []buckets.Lease{{Region: "north"}}}
		change(&standing, &cash)
		if ends := staysUnpaid(&standing, &cash, "north"); ends != (name == "unpaid") {
			t.Errorf("%s: the service ends: %v", name, ends)
		}
	}
	if staysUnpaid(nil, &buckets.State{}, "north") {
		t.Error("a service ends without its region's answer")
	}
}
