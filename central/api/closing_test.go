package api_test

import (
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

// A region is closed, and what it had is given back, by two persons each time.
func TestRegionIsClosedByTwoPersons(t *testing.T) { each(t, testRegionIsClosedByTwoPersons) }

func testRegionIsClosedByTwoPersons(t *testing.T, c *client) {
	c.world()
	c.secondAdmin()
	c.pay(5*money.Micro, "")
	const closing = `{"region":"north","reason":"the site burnt down"}`
	c.post(403, "/v1/regions/close", clerkToken, closing)
	c.post(400, "/v1/regions/close", adminToken, `{"region":"north"}`)
	c.post(404, "/v1/regions/close", adminToken, `{"region":"west","reason":"x"}`)
	c.post(404, "/v1/regions/release-suspense", adminToken, closing)
	const release = `{"region":"north","epoch":1,"seq":3,"reason":"its closing was lost"}`
	c.post(403, "/v1/regions/take-release", clerkToken, release)
	c.post(404, "/v1/regions/take-release", adminToken, release)
	revoked := func() bool {
		return c.get(200, "/v1/regions")["regions"].([]any)[0].(map[string]any)["revoked"].(bool)
	}
	unleased := func() any { return c.get(200, "/v1/accounts/a1/statement")["unleased"] }
	twice := func(path string) {
		t.Helper()
		p := c.post(201, path, adminToken, closing)["proposal"].(map[string]any)
		body := `{"id":"` + p["id"].(string) + `","outcome":"approved"}`
		c.post(403, "/v1/proposals/decide", adminToken, body)
		c.post(201, "/v1/proposals/decide", secondToken, body)
	}
	if revoked() {
		t.Fatal("closed before anybody asked")
	}
	twice("/v1/regions/close")
	if !revoked() || unleased() != "0.00" {
		t.Errorf("closed %t, unleased %v", revoked(), unleased())
	}
	suspense := func() any { return c.get(200, "/v1/accounts/a1/statement")["in_suspense"] }
	if suspense() != "5.00" {
		t.Errorf("in suspense after closing: %v", suspense())
	}
	c.post(409, "/v1/regions/close", adminToken, closing)
	twice("/v1/regions/release-suspense")
	if unleased() != "0.00" {
		t.Errorf("unleased %v before the release was carried out", unleased())
	}
	page := c.post(201, "/v1/regions/release-suspense", adminToken, closing)
	if page["buckets"] != 1.0 || page["more"] != false || unleased() != "5.00" || suspense() != nil {
		t.Errorf("page %v, unleased %v", page, unleased())
	}
	if was := c.was("region/north"); len(was) != 2 || was[0]["revoked"] != false || was[1]["closed_at"] == nil || was[1]["release_allowed_at"] != nil {
		t.Errorf("before it was closed and its suspense given back: %v", was)
	}
}

// A region gets its next epoch by two persons, and page by page what it begins with.
func TestRegionGetsANewEpoch(t *testing.T) { each(t, testRegionGetsANewEpoch) }

func testRegionGetsANewEpoch(t *testing.T, c *client) {
	c.world()
	c.secondAdmin()
	const path = "/v1/regions/new-epoch"
	c.post(403, path, clerkToken, `{"region":"north","heir":"new","reason":"built again"}`)
	c.post(400, path, adminToken, `{"region":"north","heir":"new"}`)
	c.post(400, path, adminToken, `{"region":"north","heir":"1/x","reason":"built again"}`)
	c.post(404, path, adminToken, `{"region":"west","heir":"new","reason":"built again"}`)
	p := c.post(201, path, adminToken, `{"region":"north","heir":"new","reason":"built again"}`)["proposal"].(map[string]any)
	body := `{"id":"` + p["id"].(string) + `","outcome":"approved"}`
	c.post(403, "/v1/proposals/decide", adminToken, body)
	c.post(409, path, adminToken, `{"region":"north","heir":"new","reason":"asked for a second time"}`)
	c.post(201, "/v1/proposals/decide", secondToken, body)
	page := c.post(201, path, adminToken, `{"region":"north","reason":"built again"}`)
	if page["epoch"] != 2.0 || page["more"] != false || page["heir"] != "new" || page["ready_at"] == nil || page["subscriptions"] == 0.0 {
		t.Errorf("page %v", page)
	}
	if was := c.was("region/north"); len(was) != 1 || was[0]["epoch"] != 1.0 {
		t.Errorf("before the new epoch: %v", was)
	}
	c.post(400, path, adminToken, `{"region":"north","reason":"once more"}`)
	if again := c.post(201, path, adminToken, `{"region":"north","heir":"new","reason":"once more"}`); again["epoch"] != 2.0 || again["proposal"] != nil {
		t.Errorf("a repeated request gave %v, want the epoch that is waiting", again)
	}
}

// was is what the audit log has of a thing from before the decisions about it, which are in
// their order.
func (c *client) was(object string) (list []map[string]any) {
	c.t.Helper()
	for _, row := range c.get(200, "/v1/audit?limit=100")["audit"].([]any) {
		r := row.(map[string]any)
		if r["action"] == "POST /v1/proposals/decide" && strings.HasSuffix(r["object"].(string), " "+object) {
			before, ok := r["before"].(map[string]any)
			if !ok {
				c.t.Errorf("of %s the audit log says nothing from before %v", object, r["after"])
			}
			list = append(list, before)
		}
	}
	return list
}
