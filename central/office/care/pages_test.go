package care_test

import (
	"net/http"
	"regexp"
	"testing"

	"meridian/central/access"
	"meridian/central/office/care/status"
)

func testPages(t *testing.T, c centre) {
	const page = "/console/customers/paged"
	agent := c.User("pager", access.Agent)
	c.customer("paged", "=1+1")
	contains(t, c.Page(agent, page).Text(), "=1+1", "No services", "This customer has no services yet.", "Add service")
	contains(t, c.Page(agent, page+"/statement").Text(), "no account yet")

	generated := regexp.MustCompile(`name="generated" value="(\w{12})"`).FindStringSubmatch(c.Page(agent, page+"/add-service").Body)[1]
	form := []string{"_key", "add", "generated", generated, "offering", "premium", "region", "north", "login", "paged"}
	preview := c.SubmitPage(agent, page+"/add-service", form...).Text()
	contains(t, preview, "Charged now 45.00 EUR", "Logins will be refused until 45.00 EUR is paid.")
	for range 2 {
		contains(t, c.SubmitPage(agent, page+"/add-service", append(form, "_step", "confirm")...).Text(), "The service was added", generated)
	}
	var o status.Overview
	c.Get("/v1/customers/paged/overview", &o)
	equal(t, "services after submitting twice", o.Total, 1)
	lacks(t, c.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body+c.Page(agent, page).Body, generated)

	service := "?service=" + o.Services[0].ID
	equal(t, "barring", c.SubmitPage(agent, page+"/bar"+service, "_key", "bar", "reason", "on holiday").Status, http.StatusSeeOther)
	contains(t, c.Page(agent, page).Text(), "region north has not received this service yet", "waits for region north", "on holiday")
	contains(t, c.Page(agent, page+"/terminate").Text(), "Which service?")
	contains(t, c.Page(agent, page+"/statement?period=soon").Text(), "Choose a period from the list.")
	c.customer("bystander", "Bystander")
	equal(t, "another customer's service", c.SubmitPage(agent, "/console/customers/bystander/terminate"+service, "_key", "end").Status, http.StatusNotFound)
	equal(t, "an unknown customer", c.Page(agent, "/console/customers/nobody").Status, http.StatusNotFound)
}

func testPaymentPage(t *testing.T, c centre) {
	const page = "/console/customers/cash"
	cashier := c.User("cashier", access.Cashier)
	c.customer("cash", "Cash")
	account := c.service("cash", "", "north", "basic", "cash").Account
	pay := func(key, amount, step string) (string, int) {
		p := c.SubmitPage(cashier, page+"/pay", "_key", key, "account", account, "method", "cash", "reference", "=1+1", "amount", amount, "_step", step)
		return p.Text(), p.Status
	}
	for _, bad := range []string{"0", "-5", "ten", "1.001", "1,250"} {
		text, _ := pay("bad", bad, "confirm")
		contains(t, text, "Enter an amount above zero")
	}
	text, _ := pay("first", "4,50", "")
	contains(t, text, "Take 4.50 EUR", "5.50 EUR more is needed")
	for _, submit := range [][2]string{{"first", "4,50"}, {"first", "4,50"}, {"large", "900000"}} {
		_, code := pay(submit[0], submit[1], "confirm")
		equal(t, "status of "+submit[0], code, http.StatusSeeOther)
	}
	var o status.Overview
	c.Get("/v1/customers/cash/overview", &o)
	equal(t, "balance after a repeated payment and one above the limit", o.Accounts[0].Balance, "4.50")
	contains(t, cashier.Do(http.MethodGet, "/v1/approvals?view=mine", "", nil).Body, `"900000.00"`)
	contains(t, c.Page(cashier, page+"/statement?export=csv").Body, "Payment · Cash", "'=1+1", "4.50")
	lacks(t, c.Page(cashier, page).Text(), "Change plan", "Terminate", "Add note")
}
