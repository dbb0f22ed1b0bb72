package suite_test

import (
	"net/http"
	"regexp"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/testkit"
)

func testPages(t *testing.T, c careWorld) {
	const page = "/console/customers/paged"
	agent := c.User("pager", access.Agent)
	c.customer("paged", "=1+1")
	testkit.Contains(t, c.Page(agent, page).Text(), "=1+1", "No services", "This customer has no services yet.", "Add service")
	testkit.Contains(t, c.Page(agent, page+"/statement").Text(), "no account yet")

	generated := regexp.MustCompile(`name="generated" value="(\w{12})"`).FindStringSubmatch(c.Page(agent, page+"/add-service").Body)[1]
	form := []string{"_key", "add", "generated", generated, "offering", "premium", "region", "north", "login", "paged"}
	preview := c.SubmitPage(agent, page+"/add-service", form...).Text()
	testkit.Contains(t, preview, "Charged now 45.00 EUR", "Logins will be refused until 45.00 EUR is paid.")
	for range 2 {
		testkit.Contains(t, c.SubmitPage(agent, page+"/add-service", append(form, "_step", "confirm")...).Text(), "The service was added", generated)
	}
	var o status.Overview
	c.Get("/v1/customers/paged/overview", &o)
	testkit.Equal(t, "services after submitting twice", o.Total, 1)
	testkit.Lacks(t, c.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body+c.Page(agent, page).Body, generated)

	service := "?service=" + o.Services[0].ID
	testkit.Equal(t, "barring", c.SubmitPage(agent, page+"/bar"+service, "_key", "bar", "reason", "on holiday").Status, http.StatusSeeOther)
	testkit.Contains(t, c.Page(agent, page).Text(), "region north has not received this service yet", "waits for region north", "on holiday")
	testkit.Contains(t, c.Page(agent, page+"/terminate").Text(), "Which service?")
	testkit.Contains(t, c.Page(agent, page+"/statement?period=soon").Text(), "Choose a period from the list.")
	c.customer("bystander", "Bystander")
	testkit.Equal(t, "another customer's service", c.SubmitPage(agent, "/console/customers/bystander/terminate"+service,
		"_key", "end").Status, http.StatusNotFound)
	testkit.Equal(t, "an unknown customer", c.Page(agent, "/console/customers/nobody").Status, http.StatusNotFound)
}

func testPaymentPage(t *testing.T, c careWorld) {
	const page = "/console/customers/cash"
	cashier := c.User("cashier", access.Cashier)
	c.customer("cash", "Cash")
	account := c.service("cash", "", "north", "basic", "cash").Account
	pay := func(key, amount, step string) (string, int) {
		p := c.SubmitPage(cashier, page+"/pay", "_key", key, "account", account, "method", "cash", "reference", "=1+1", "amount", amount, "_step", step)
		return p.Text(), p.Status
	}
	for bad, want := range map[string]string{
		"0": "above zero", "-5": "above zero", "ten": "above zero", "1.001": "too many decimals for EUR",
		"1,250": "what the comma means",
	} {
		text, _ := pay("bad", bad, "confirm")
		testkit.Contains(t, text, want)
	}
	text, _ := pay("large", "900000", "")
	testkit.Contains(t, text, "above your limit of 1,000.00 EUR", "Send 900,000.00 EUR for approval")
	testkit.Lacks(t, text, "service is restored")
	text, _ = pay("first", "4,50", "")
	testkit.Contains(t, text, "Take 4.50 EUR", "5.50 EUR more is needed")
	for _, submit := range [][2]string{{"first", "4,50"}, {"first", "4,50"}, {"large", "900000"}} {
		_, code := pay(submit[0], submit[1], "confirm")
		testkit.Equal(t, "status of "+submit[0], code, http.StatusSeeOther)
	}
	var o status.Overview
	c.Get("/v1/customers/cash/overview", &o)
	testkit.Equal(t, "balance after a repeated payment and one above the limit", o.Accounts[0].Balance, "4.50")
	testkit.Contains(t, cashier.Do(http.MethodGet, "/v1/approvals?view=mine", "", nil).Body, `"900000.00"`)
	testkit.Contains(t, c.Page(cashier, page+"/statement?export=csv").Body, "Payment · Cash", "-0001 =1+1", "4.50")
	testkit.Lacks(t, c.Page(cashier, page).Text(), "Change plan", "Terminate", "Add note", "Reverse payment")
}

func testReversalPage(t *testing.T, c careWorld) {
	const page = "/console/customers/mistyped/reverse-payment"
	finance := c.User("reverser", access.Finance)
	c.customer("mistyped", "Mistyped")
	c.customer("unrelated", "Unrelated")
	account := c.service("mistyped", "", "north", "basic", "mistyped").Account
	var payment struct{ ID string }
	c.Post("/v1/deposits", map[string]string{"account": account, "amount": "5000.00", "method": "cash"}, &payment)
	c.Post("/v1/deposits", map[string]string{"account": account, "amount": "7.00", "method": "cash"}, nil)
	query := "?payment=" + payment.ID
	testkit.Contains(t, c.Page(finance, "/console/customers/mistyped").Body, page)
	testkit.Contains(t, c.Page(finance, page).Body, query)

	reverse := func(key, amount, reason string) testkit.Page {
		return c.SubmitPage(finance, page+query, "_key", key, "amount", amount, "reason", reason)
	}
	testkit.Contains(t, reverse("no reason", "4950", "").Text(), "Fill in this field.")
	testkit.Contains(t, reverse("zero", "0", "typo").Text(), "above zero")
	for range 2 {
		testkit.Equal(t, "status of a reversal", reverse("once", "4 950", "typo").Status, http.StatusSeeOther)
	}
	testkit.Contains(t, reverse("too much", "51", "typo").Text(), "Only 50.00 of this payment")
	form := c.Page(finance, page+query)
	testkit.Contains(t, form.Text(), "Already reversed 4,950.00 EUR")
	testkit.Contains(t, form.Body, `value="50.00"`)
	testkit.Equal(t, "another customer's payment", c.Page(finance, "/console/customers/unrelated/reverse-payment"+query).Status, http.StatusNotFound)
	testkit.Equal(t, "a cashier", c.Page(c.User("no-reverser", access.Cashier), page+query).Status, http.StatusForbidden)
}

func testPageHints(t *testing.T, c careWorld) {
	agent := c.User("hinted", access.Agent)
	c.Post("/v1/customers", `{"id":"head","kind":"company","name":"Head Ltd"}`, nil)
	c.Post("/v1/customers", `{"id":"depot","kind":"company","name":"Harbour Depot","parent":"head","unit":"branch"}`, nil)
	testkit.Contains(t, c.Page(agent, "/console/customers/head").Text(), "Subsidiaries and departments", "Harbour Depot")
	testkit.Lacks(t, c.Page(agent, "/console/customers/depot").Text(), "Subsidiaries and departments")
	testkit.Contains(t, c.Page(agent, "/console/search?q=192.0.2.99").Body, "/console/sessions?q=192.0.2.99")
	testkit.Lacks(t, c.Page(agent, "/console/search?q=nobody").Text(), "Search open sessions")
}
