package suite_test

import (
	"encoding/json"
	"slices"
	"sync"
	"testing"

	"meridian/central/office/network/cgnat"
	"meridian/central/office/testkit"
	"meridian/internal/pure/region/pool"
	"meridian/replication/link"
)

func TestLookupFindsAPoolsLoginWithoutAccounting(t *testing.T) {
	c := testkit.Start(t)
	anna, boris := c.Subscriber("Anna", "anna", "north", "50.00"), c.Subscriber("Boris", "boris", "north", "50.00")
	c.Post("/v1/address-pools", testkit.Body{"region": "north", "name": "main", "ipv4": []string{"10.0.0.0/24"}}, nil)
	session := line{Subscriber: boris, id: "s1", ip: "10.0.0.2", start: march("10 10:50")}
	c.Ledger("north").Ingest(append(session.record(march("10 11:00"), 1000, 1), testkit.Watermark(march("20 00:00")))...)
	c.Ledger("south").Ingest(testkit.Watermark(march("20 00:00")))
	caughtUp(t, c)

	given := func(s testkit.Subscriber, at string) pool.Holder {
		return pool.Holder{Subscription: s.Subscription, Account: s.Account, Since: march(at).Unix(), Epoch: 1, Seq: 1}
	}
	holders := map[string]pool.Holder{"10.0.0.1": given(anna, "10 10:00"), "10.0.0.2": given(boris, "10 10:01")}
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() {
		for ctx := t.Context(); ctx.Err() == nil; {
			queries, _ := c.Env.Core.Regions.Next(ctx, "north") // it fails when the test ends
			for _, q := range queries {
				text, _ := json.Marshal(holders[q.Subject])
				_ = c.Env.Core.Regions.Answer(ctx, "north", link.Answer{ID: q.ID, Body: text})
			}
		}
	})
	for _, tc := range []struct{ name, ip, at, want string }{
		{"before the login", "10.0.0.1", "10 09:59", ""},
		{"after the login", "10.0.0.1", "10 10:01", "north anna probable"},
		{"days later", "10.0.0.1", "14 10:00", "north anna probable"},
		{"before a reported session", "10.0.0.2", "10 10:30", ""},
		{"during it", "10.0.0.2", "10 10:55", "north boris confirmed"},
		{"after it", "10.0.0.2", "10 11:30", ""},
	} {
		got, out := lookUp(c.Client, tc.ip, march(tc.at))
		if got != tc.want || slices.Contains(out.Doubts, cgnat.NoAccounting) != (got == "north anna probable") {
			t.Errorf("%s: %q with the doubts %v, want %q", tc.name, got, out.Doubts, tc.want)
		}
	}
}
