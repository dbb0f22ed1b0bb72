package api_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"meridian/central/database/storetest"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Late entries are settled by two persons, and everything that anybody does about them is
// in the audit log.
func TestLateEntriesAreSettledByTwoPersons(t *testing.T) {
	each(t, testLateEntriesAreSettledByTwoPersons)
}

func testLateEntriesAreSettledByTwoPersons(t *testing.T, c *client) {
	c.world()
	c.secondAdmin()
	c.pay(5*money.Micro, "")
	decide := func(p map[string]any) {
		t.Helper()
		body := `{"id":"` + p["proposal"].(map[string]any)["id"].(string) + `","outcome":"approved"}`
		c.post(403, "/v1/proposals/decide", adminToken, body)
		c.post(201, "/v1/proposals/decide", secondToken, body)
	}
	e := storetest.NewEdge("north")
	used := journal.Entry{Kind: journal.KindOrderDebit, Account: "a1", Bucket: "a1/cash", Unit: "EUR", Amount: 2_000_000, Ref: "unknown"}
	charge := used
	charge.Kind, charge.Amount, charge.Ref = journal.KindCharge, 1_500_000, ""
	e.Add(storetest.Epoch(), charge, used)
	upload, err := json.Marshal(map[string]any{"region": "north", "epoch": 1, "first": 1, "previous": strings.Repeat("0", 64), "entries": e.Raw})
	if err != nil {
		t.Fatal(err)
	}
	c.post(404, "/v1/regions/late", adminToken, string(upload))
	decide(c.post(201, "/v1/regions/close", adminToken, `{"region":"north","reason":"the site burnt down"}`))
	c.post(403, "/v1/regions/late", clerkToken, string(upload))
	c.post(400, "/v1/regions/late", adminToken, `{"region":"north","epoch":1,"first":1,"previous":"zz","entries":["AA=="]}`)
	c.post(400, "/v1/regions/late", adminToken, `{"region":"north","first":1,"previous":"`+strings.Repeat("0", 64)+`","entries":["AA=="]}`)
	taken := c.post(201, "/v1/regions/late", adminToken, string(upload))
	if taken["new"] != 3.0 || taken["last"] != 3.0 || taken["hash"] != hex.EncodeToString(e.Hashes[3][:]) {
		t.Errorf("taken %v", taken)
	}
	report := c.get(200, "/v1/regions/late?region=north&epoch=1")
	line := report["lines"].([]any)[0].(map[string]any)
	odd := report["odd"].([]any)[0].(map[string]any)
	if line["suspense"] != "5.00" || line["late_spent"] != "3.50" || line["debited"] != "1.50" || line["void"] != "2.00" || line["given_back"] != "3.50" || odd["source"] != "late/north/1/3" {
		t.Errorf("report %v", report)
	}
	ask := fmt.Sprintf(`{"region":"north","epoch":1,"reason":"a disk was found","through":3,"hash":%q}`, report["hash"])
	c.post(403, "/v1/regions/late/reconcile", clerkToken, ask)
	c.post(400, "/v1/regions/late/reconcile", adminToken, `{"region":"north","epoch":1,"reason":"a disk was found"}`)
	c.post(409, "/v1/regions/late/settle", adminToken, ask)
	c.post(409, "/v1/regions/late/reconcile", adminToken, strings.Replace(ask, `"through":3`, `"through":3,"contradicted":1`, 1)) // no signed head does
	if signed := report["signed"].(map[string]any); signed["vouched_up_to"] != 0.0 || len(signed["nodes"].([]any)) != 0 {
		t.Errorf("nobody signed anything, and the report says %v", signed)
	}
	p := c.post(201, "/v1/regions/late/reconcile", adminToken, ask)
	c.post(409, "/v1/regions/late/reconcile", adminToken, ask)
	decide(p)
	got := c.post(201, "/v1/regions/late/settle", adminToken, ask)
	if got["more"] != true || len(got["lines"].([]any)) != 1 {
		t.Errorf("settled %v", got)
	}
	for range 2 {
		if got = c.post(201, "/v1/regions/late/settle", adminToken, ask); got["more"] != false || len(got["lines"].([]any)) != 0 {
			t.Errorf("settled again: %v", got)
		}
	}
	statement := c.get(200, "/v1/accounts/a1/statement")
	if statement["closing"] != "3.50" || statement["unleased"] != "3.50" {
		t.Errorf("statement %v", statement)
	}
	if was := c.was("late/north/1"); len(was) != 1 || was[0]["approved"] != nil {
		t.Errorf("before late entries were approved: %v", was)
	}
	actions := map[string]int{}
	for _, row := range c.get(200, "/v1/audit?limit=100")["audit"].([]any) {
		actions[row.(map[string]any)["action"].(string)]++
	}
	for action, times := range map[string]int{"POST /v1/regions/late": 1, "POST /v1/regions/late/reconcile": 1, "POST /v1/regions/late/settle": 3, "POST /v1/proposals/decide": 2} {
		if actions[action] != times {
			t.Errorf("the audit log has %s %d times, want %d: %v", action, actions[action], times, actions)
		}
	}
}
