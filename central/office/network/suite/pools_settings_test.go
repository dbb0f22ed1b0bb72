package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/network/pools"
	"meridian/central/office/testkit"
)

func TestPoolsAreSetUpAndChecked(t *testing.T) {
	c := testkit.Shared(t)
	c.Subscriber("Ada", "ada", "north", "1.00")
	noc := c.User("paula", access.NOC, "north")
	page := c.SubmitPage(noc, "/console/address-pools/edit", "region", "north", "name", "main", "ipv4", "100.64.0.0/24", "delegated", "2001:db8::/40")
	if text := c.Page(noc, "/console/address-pools").Text(); !strings.Contains(text, "100.64.0.0/24") || !strings.Contains(text, "No figures from the region") {
		t.Fatalf("the list shows %s after %s", text, page.Text())
	}
	for want, body := range map[string]testkit.Body{
		"overlaps the pool main": {"name": "b", "serves": "b", "ipv4": []string{"100.64.0.9-100.64.1.9"}},
		"serves the same logins": {"name": "b", "ipv4": []string{"100.65.0.0/24"}},
		"no such NAS":            {"name": "b", "nas": []string{"nowhere"}, "ipv4": []string{"100.65.0.0/24"}},
		"new prefix length":      {"name": "main", "delegated": "2001:db8::/40", "delegated_length": 48},
		"not an IPv4 network":    {"name": "main", "ipv4": []string{"100.64.0.1/24"}},
	} {
		body["region"] = "north"
		if r := noc.Do(http.MethodPost, pools.Path, strings.ReplaceAll(want, " ", "-"),
			body); r.Status != http.StatusBadRequest ||
			!strings.Contains(r.Body, want) {
			t.Errorf("%s: %d %s", want, r.Status, r.Body)
		}
	}
	noc.Post(pools.Path+"/remove", testkit.Body{"region": "north", "name": "main"}, nil)
	var list api.List[pools.PoolState]
	if noc.Get(pools.Path, &list); len(list.Items) != 0 {
		t.Errorf("left: %+v", list.Items)
	}
}
