package api_test

import (
	"fmt"
	"strings"
	"testing"
)

// What is left of a promotion's budget is told by region; a person without a right to
// write may ask.
func TestBudgets(t *testing.T) { each(t, testBudgets) }

func testBudgets(t *testing.T, c *client) {
	c.post(201, "/v1/regions", adminToken, `{"name":"north"}`)
	c.post(201, "/v1/offerings", adminToken, `{id: home, name: Home, currency: EUR, service: internet, recurring: [{name: fee, price: "10.00", every: 30 days}],
promotions: [{id: spring, name: Spring, kind: discount, percent: 50%, applies: [fee], budget: "1000.00", count: 300}],
profile: {session_limit: 1, interim: 60s}, overrun: owed}`)
	got := fmt.Sprint(c.get(200, "/v1/offerings/home/budgets"))
	want := "map[budgets:[map[given:0.00 name:Spring promotion:spring regions:[map[epoch:1 given:0.00 granted:500.00 left:500.00 region:north returned:0.00]] total:1000.00 unit:EUR unleased:500.00] " +
		"map[given:0 name:Spring promotion:spring regions:[map[epoch:1 given:0 granted:150 left:150 region:north returned:0]] total:300 unit:events unleased:150]]]"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	c.get(404, "/v1/offerings/none/budgets")
	home := func(budget string) string {
		return `{id: town, name: Town, currency: EUR, service: internet, recurring: [{name: fee, price: "10.00", every: 30 days}], promotions: [{id: spring, name: Spring, kind: discount, percent: 50%, applies: [fee], budget: "` +
			budget + `"}], profile: {session_limit: 1, interim: 60s}, overrun: owed}`
	}
	if status, out, _ := c.call("POST", "/v1/offerings", adminToken, "two-versions", home("100.00")+"\n---\n"+strings.Replace(home("50.00"), "name: Town", "name: Town, valid_from: 2099-01-01T00:00:00Z", 1)); status != 400 || !strings.Contains(fmt.Sprint(out), "cannot be lowered") {
		t.Errorf("a budget that the second of two versions lowers: %d, %v", status, out)
	}
}
