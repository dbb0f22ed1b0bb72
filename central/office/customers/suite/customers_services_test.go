package suite_test

import (
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestTheListHasPlansSessionsAndACount(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.Post("/v1/customers", testkit.Body{"id": "firm", "kind": "company", "name": "Firm"}, nil)
	for _, id := range []string{"depot", "office", "yard"} {
		c.Post("/v1/customers", testkit.Body{"id": id, "kind": "company", "name": id, "parent": "firm"}, nil)
		c.Post("/v1/accounts", testkit.Body{"id": id, "customer": id, "currency": "EUR"}, nil)
		c.Post("/v1/subscriptions",
			testkit.Body{"id": id, "account": id, "home": "north", "login": id, "password": "secret",
				"offering": "home"}, nil)
	}
	agent := c.User("omar", access.Agent)
	text := func(path string) string { return c.Page(agent, "/console/"+path).Text() }
	c.Contains(text("customers?kind=company"), "3 services north Active", "In the list: 4", "Kind: Company ×")
	c.Contains(text("customers/firm"), "Subsidiaries and departments", "north Active")
	c.Lacks(text("customers/firm"), "No services", "no services")
	c.Lacks(c.Page(c.User("sara", access.Agent, "south"), "/console/customers").Text(), "3 services")

	var ticket struct{ ID string }
	c.Post("/v1/deposits", testkit.Body{"account": "yard", "amount": "12.34", "method": "bank"}, nil)
	agent.Post("/v1/tickets", testkit.Body{"customer": "yard", "category": "question", "subject": "Slow",
		"text": "Why?"}, &ticket)
	c.Contains(text("tickets/"+ticket.ID), "Line and balance", "yard Balance 12.34 EUR")

	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', '2200-01-01', 'n1', 0)`)
	c.Await("the list shows north's response", func() bool {
		page := make(chan string, 1)
		go func() { page <- text("customers") }()
		c.Await("the page ends", func() bool {
			c.Exec(`UPDATE region_queries SET answer = $1 WHERE kind = 'online' AND answer IS NULL`,
				[]byte(`["depot","yard"]`))
			return len(page) > 0
		})
		got := <-page
		return strings.Contains(got, "2 of 3 online") && strings.Count(got, "north Not connected") == 1
	})
}
