package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/office/testkit"
)

// These routes are central/api's. An internal test there would have the whole office compiled a second time.
func TestCoreViews(t *testing.T) {
	c := testkit.Shared(t)
	ann := c.Subscriber("Ann", "ann", "north", "")

	t.Run("the live view shows refusals and prefixes", func(t *testing.T) {
		for fromRegion, want := range map[string][]string{
			`{"at":1,"sessions":[{"login":"ann","address":"198.51.100.8"}]}`: {`"refusals":[]`, `"address":"198.51.100.8"`}, // an older region
			`{"at":1,"sessions":[{"login":"ann","ipv6_prefixes":"2001:db8:1::/64 2001:db8:100::/56"}],"missing_nodes":["north-2"],
			  "refusals":[{"at":1798283000,"count":2,"login":"ann","reason":"password","message":"Wrong password."}]}`: {
				`"ipv6_prefixes":["2001:db8:1::/64","2001:db8:100::/56"]`, `"at":"2026-12-26T11:03:20Z"`, `"count":2`,
				`"message":"Wrong password."`, `"missing_nodes":["north-2"]`,
			},
		} {
			var got testkit.Response
			testkit.Eventually(t, "the region has replied in time", func() bool {
				done := make(chan testkit.Response, 1)
				go func() { done <- c.Do(http.MethodGet, "/v1/subscriptions/"+ann.Subscription+"/live", "", nil) }()
				testkit.Eventually(t, "the request ends", func() bool {
					c.Exec(`UPDATE region_queries SET answer = $1 WHERE answer IS NULL`, []byte(fromRegion))
					return len(done) > 0
				})
				got = <-done
				return got.Status == http.StatusOK
			})
			testkit.Contains(t, got.Body, want...)
		}
	})

	t.Run("an order keeps its detail and adds a plain result", func(t *testing.T) {
		const stored = "refused: subscription is not served here"
		var got struct{ ID, Detail, Result string }
		c.Post("/v1/orders", map[string]string{"subscription": ann.Subscription, "action": "bar"}, &got)
		c.Exec(`UPDATE orders SET status = 'refused', detail = $1 WHERE id = $2`, stored, got.ID)
		if c.Get("/v1/orders/"+got.ID, &got); got.Detail != stored || got.Result != "refused: subscription is not served by this region" {
			t.Errorf("detail %q, result %q", got.Detail, got.Result)
		}
	})
}
