package suite_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/support/tickets"
	"meridian/central/office/testkit"
)

//meridian:deep
func TestBrowserTickets(t *testing.T) {
	f := startTickets(t)
	s := f.Subscriber("Nadia Karim", "nadia", "north", "")
	b := f.Browser(access.Admin)
	b.Open("/console/ticket-settings")
	b.Click("New SLA policy")
	b.Fill("Name", "Gold")
	b.Fill("First response", "0:30")
	b.Fill("Late response penalty", "12,50")
	b.Axe()
	b.Screenshot("sla-policy")
	b.Click("Save")
	b.See("Respond in 0:30")
	b.Screenshot("ticket-settings")
	b.Open("/console/customers/" + s.Customer + "/tickets")
	b.Click("Standard")
	b.Fill("SLA policy", "Gold")
	b.Click("Save")

	testkit.Eventually(t, "the customer can be found", func() bool {
		return strings.Contains(f.Page(f.agent, "/console/tickets/new?q=nadia").Body, "Nadia Karim")
	})
	b.Open("/console/tickets/new?q=nadia")
	b.Click("Nadia Karim")
	b.Fill("Subject", "No internet <b>again</b>")
	b.Fill("The customer's request", "The router blinks red.\nIt began this morning.")
	b.Fill("Priority", "Urgent")
	b.Click("Open ticket")
	f.pass(time.Hour)
	f.open(s.Customer, "high")
	b.Open("/console/tickets")
	b.See("Overdue tickets: 1")
	b.Check("tickets")
	b.Click("No internet <b>again</b>")
	b.Click("Assign to me")
	b.Fill("Message", "The port shows no errors.")
	b.Click("Add internal note")
	b.Click("Canned replies")
	b.Click("Restart the router")
	b.Fill("After the reply", tickets.Waiting)
	b.Click("Send reply")
	b.See("Waiting for the customer", "Clock paused", "Please switch your router off")
	b.Check("ticket")
	b.Click("Grant credit")
	b.Click("Grant credit")
	b.See("Granted credit")

	b.Open("/console/invoices/" + f.bill(s))
	b.Click("More")
	b.Click("Dispute a charge")
	b.Fill("The customer's request", "Nobody came.")
	b.Click("Open ticket")
	b.See("Held from collections")
	b.Axe()
	b.Screenshot("ticket-dispute")
	b.Click("Issue credit note")
	b.Click("Issue credit note")
	b.See("Dispute accepted")
	f.Want("-37.50", f.balance(s.Account))
}
