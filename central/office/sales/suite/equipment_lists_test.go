package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

// countRows reads a list one row to a page. The path has a query.
func countRows(c *testkit.Client, path string) (n int) {
	for after := ""; ; {
		var page api.List[body]
		c.Get(path+"&limit=1&after="+after, &page)
		if n, after = n+len(page.Items), page.Next; after == "" {
			return n
		}
	}
}

// TestFormsAndLists enters records through the console, and finds them by each filter of their lists.
func TestFormsAndLists(t *testing.T) {
	w := startSteps(t)
	admin, south := w.User("boss", access.Admin), w.User("sam", access.Agent, "south")
	submit := func(page string, fields ...string) {
		t.Helper()
		if got := w.SubmitPage(admin, "/console/"+page, fields...); got.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", page, got.Status, got.Text())
		}
	}
	rae, tia := w.Subscriber("Rae Lund", "rae", "north", "100.00"), w.Subscriber("Tia Moss", "tia", "north", "")
	submit("equipment/new", "model", "Router", "serials", "SN1\nSN2\nSN3", "deposit", "30,50")
	submit("equipment/items/SN3/edit", "serial", "SN1", "model", "Modem", "deposit", "7,25", "state", "retired")
	w.Contains(w.Page(admin, "/console/equipment/items/SN3/edit").Body, `value="Modem"`, `value="7.25"`)
	for _, serial := range []string{"SN1", "SN2"} {
		submit("customers/"+rae.Customer+"/rent-equipment", "_step", "confirm", "subscription", rae.Subscription, "serial", serial)
	}
	w.Equal("after two deposits", w.credit(rae.Account).Available, "39.00")
	rental := w.Text(`SELECT id FROM equipment_rentals WHERE serial_number = 'SN2'`)
	submit("equipment-rentals/"+rental+"/return", "_step", "confirm", "condition", "damaged", "charge", "10,50")
	w.Equal("after the damage", w.credit(rae.Account).Available, "59.00")
	submit("screening/blocklist/new", "kind", "phone", "value", "+447700900123", "reason", "fraud")
	submit("screening/blocklist/new", "kind", "email", "value", "x@example.org", "reason", "debt")
	submit("leads/new", "name", "Lena", "phone", "5550100", "region", "north")
	submit("new-branch", "id", "lake", "name", "Lake", "region", "north")
	submit("branches/lake/settings",
		"roll_back_hours", "5", "max_unexplained_accounts_percent", "1,5", "max_unexplained_money_percent", "2,5")
	w.Contains(w.Page(admin, "/console/branches/lake/settings").Body, `value="5"`, `value="1.5"`, `value="2.5"`)
	contract := w.issue(rae.Customer, "en")
	w.issue(tia.Customer, "ru")
	for s, reason := range map[testkit.Subscriber]string{rae: "price", tia: "moving"} {
		w.check("", s.Customer)
		submit("customers/"+s.Customer+"/terminate?service="+s.Subscription, "_step", "confirm", "reason", reason)
	}

	for path, want := range map[string]int{
		"equipment?": 3, "equipment?q=mod": 1, "equipment?q=sn": 3, "equipment?serial=sn-2": 1, "equipment?state=retired": 1,
		"equipment-rentals?": 2, "equipment-rentals?serial=sn1": 1, "equipment-rentals?state=damaged": 1,
		"equipment-rentals?customer=" + tia.Customer: 0,
		"blocklist?": 2, "blocklist?kind=phone": 1, "blocklist?reason=debt": 1,
		"contracts?": 2, "contracts?customer=" + tia.Customer: 1, "contracts?number=" + contract.Number: 1,
		"credit-checks?": 2, "credit-checks?customer=" + tia.Customer: 1, "credit-checks?state=manual": 0,
		"terminations?": 2, "terminations?customer=" + tia.Customer: 1, "terminations?reason=price": 1,
		"terminations?state=closed": 0,
		"leads?owner=boss":          1, "leads?owner=sam": 0,
	} {
		w.Equal(path, countRows(w.Client, "/v1/"+path), want)
	}
	for path, want := range map[string]int{
		"equipment?": 2, "equipment-rentals?": 0, "contracts?": 0, "credit-checks?": 0, "terminations?": 0,
	} {
		w.Equal(path+" in another region", countRows(south.Client, "/v1/"+path), want)
	}
}
