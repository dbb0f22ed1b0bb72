package api_test

import (
	"fmt"
	"strings"
	"testing"
)

// Only an admin sets the rate of a tax code; sheets name no code without one.
func TestTaxes(t *testing.T) { each(t, testTaxes) }

func testTaxes(t *testing.T, c *client) {
	const sheet = `{id: home, name: Home, currency: EUR, service: internet, recurring: [{name: fee, price: "10.00", every: 30 days, tax: STD, shares: [{partner: hall, percent: 5%}]}],
profile: {session_limit: 1, interim: 60s}, overrun: owed}`
	if got := fmt.Sprint(c.post(400, "/v1/offerings", adminToken, sheet)); !strings.Contains(got, "home.fee.tax") || !strings.Contains(got, "meridian ctl tax set --code STD") {
		t.Errorf("a code without a rate: %s", got)
	}
	c.post(403, "/v1/taxes", clerkToken, `{"code":"STD","percent":"20%"}`)
	set := c.post(201, "/v1/taxes", adminToken, `{"code":"STD","percent":"20%"}`)
	if set["percent"] != "20%" || set["from"] != nil {
		t.Errorf("set: %v", set)
	}
	c.post(400, "/v1/taxes", adminToken, `{"code":"STD","percent":"21%","from":"2020-01-01"}`)
	c.post(201, "/v1/offerings", adminToken, sheet)
	rates := c.get(200, "/v1/taxes")["rates"].([]any)
	if len(rates) != 1 || rates[0].(map[string]any)["code"] != "STD" || rates[0].(map[string]any)["set_at"] == nil {
		t.Errorf("the table: %v", rates)
	}
	if got := fmt.Sprint(c.get(200, "/v1/partners?from=2026-11-01&to=2026-12-01")); got != "map[partners:[]]" {
		t.Errorf("the partners before anything was charged: %s", got)
	}
	c.get(400, "/v1/partners?from=2026-11-01&to=2026-11-01")
}
