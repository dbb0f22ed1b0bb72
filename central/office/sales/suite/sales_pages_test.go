package suite_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/sales/changes"
)

func forms(s shop) {
	submit := func(key string, more ...string) (string, string) {
		got := s.centre.SubmitPage(s.agent, "/console/sales-orders/new", append([]string{
			"_key", key, "name", "Olga <b>", "phone", "+447700900555", "region", "north", "address.street", "1 Quay", "address.city", "Kiel",
		}, more...)...)
		return got.Header.Get("Location"), got.Text()
	}
	order := func(page string) changes.Detail { return s.order(strings.Replace(page, "/console/", "/v1/", 1)) }
	page, _ := submit("one")
	again, _ := submit("one")
	s.Equal("a double click", again, page)
	o := order(page)

	_, text := submit("two")
	s.Contains(text, "Another customer has the same details", "Order for the existing customer Olga <b>")
	second, _ := submit("two", "customer", o.Customer)
	s.Equal("customer", order(second).Customer, o.Customer)

	for _, key := range []string{"a tab", "a stale tab"} {
		got := s.centre.SubmitPage(s.agent, page, "_key", key, "at", "identity", "version", "1", "document.number", "FORM-1", "verified", "true")
		s.Equal(key, []any{got.Status, order(page).Step}, "[303 credit]")
	}
	s.Contains(s.page("/console/customers/"+o.Customer), "is in progress")
	s.Contains(s.page("/console/customers/"+o.Customer+"/orders"), "Credit check", "Identity check")
	s.Contains(s.page("/console/"), "My orders")
	s.centre.SubmitPage(s.agent, page+"/assign", "assignee", "admin")
	s.Equal("assignee", order(page).Assignee, "admin")
	s.centre.SubmitPage(s.agent, page+"/send-back", "step", "identity", "reason", "unreadable")
	s.centre.SubmitPage(s.agent, page+"/cancel", "reason", "gave up")
	s.Contains(s.page(page), "Cancelled at: Identity check", "gave up")
}

//meridian:deep
func TestBrowserWizard(t *testing.T) {
	s := openShop(t)
	b := s.centre.Browser(access.Admin)
	b.Open("/console/sales-processes")
	b.Tick("E-mail", true)
	b.Click("Save")
	b.See("The settings were saved.")
	b.Check("orders-settings")

	s.centre.SignIn(b, s.agent)
	b.Open("/console/sales-orders")
	b.Click("New connection")
	b.Check("orders-application")
	for label, value := range map[string]string{
		"Name": "Imogen Thackeray", "Phone": "soon", "E-mail": "imogen@example.net",
		"Street, house and flat": "14 Heron Lane", "City": "Kiel", "Region": "north",
	} {
		b.Fill(label, value)
	}
	b.Click("Start the order")
	b.See("Not a phone number")
	b.Fill("Phone", "+44 7700 900123")
	b.Click("Start the order")
	path := strings.Replace(b.Path(), "/console/", "/v1/", 1)
	b.Check("orders-identity")
	b.Fill("Document number", "C01X00T47")
	b.Tick("I have checked", true)
	b.Click("Continue")
	b.See("Step 3 of 9: Credit check")
	b.Click("Continue")

	for traffic, cheapest := range map[string]string{"": "northern", "1": "metered", "500": "northern"} {
		b.Fill("Traffic a month, GB", traffic)
		b.Click("Apply")
		s.Equal("the first plan", b.Eval(`document.querySelector('[name=offering]').value`), cheapest)
	}
	b.Check("orders-offer")
	b.Tick("Northern", true)
	b.Click("Continue")
	b.Fill("Minimum term in months", "12")
	b.Fill("Fee for leaving early", "50")
	b.Click("Prepare the contract")
	s.Equal("the contract", b.Download("Open the contract")[:4], "%PDF")
	b.Tick("The customer has signed", true)
	b.Click("Continue")
	b.Fill("Appointment", time.Now().UTC().Format("2006-01-02T15:04"))
	b.Fill("Installer", "ann")
	b.Fill("Equipment", "SN1")
	b.Click("Save the appointment")
	b.Check("orders-installation")

	b.Open("/console/sales-orders?queue=mine")
	b.Check("orders-queue")
	b.Click("Order 1")
	b.Click("The installation is done")
	b.Fill("Login", "imogen")
	b.Click("Continue")
	b.Check("orders-activation")
	b.Click("Activate the service")
	b.See("Region north does not respond")
	s.await(path)
	b.See("The service is activated.", "No channel reaches this customer")
	b.Screenshot("orders-welcome")
	b.Click("Finish the order")
	b.Click("Open the customer")
	b.Screenshot("orders-customer")
	b.Click("Change plan")
	b.Check("flow-choose")
	b.Tick("Home 100", true)
	b.Fill("First day of the new plan", s.day(10))
	b.Click("Show the cost")
	b.Axe()
	b.Screenshot("flow-cost")
	b.Click("Schedule for")
	b.See("Leaving early costs 50.00 EUR")
	b.Check("flow-scheduled")
	b.Click("Terminate")
	b.Fill("Reason", "moving")
	b.Click("Show the cost")
	b.See("Fee for leaving early")
	b.Axe()
	b.Screenshot("flow-termination")
	b.Click("Terminate the service")
	b.See("Waiting for the region")
}
