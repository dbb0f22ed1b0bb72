package edge

import (
	"net/http"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

func TestTheSumOfCustomersMoneyNeedsAToken(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.put(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "CHF", Epoch: 1, Granted: 5_000_000})
	for _, c := range []struct {
		path, token string
		shown       bool
	}{
		{"/status", "", false},
		{"/status?format=html", "", false},
		{"/metrics", "", false},
		{"/status", "unknown", false},
		{"/status", r.giveToken("noc", grant.NetworkRead), false},
		{"/status", r.giveToken("finance", grant.MoneyRead), true},
	} {
		code, body := get(t, "GET", r.url(0, c.path), c.token)
		if code != http.StatusOK || strings.Contains(body, "CHF") != c.shown {
			t.Errorf("%s with the token %q: %d %.2000s", c.path, c.token, code, body)
		}
	}
}
