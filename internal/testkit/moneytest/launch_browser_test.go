package moneytest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// TestABundleWithAPromotionFromTheFormToItsInvoices has a marketer build and launch it, and a customer buy it.
func TestABundleWithAPromotionFromTheFormToItsInvoices(t *testing.T) {
	t.Parallel()
	const password, phone, name = "a long enough password", "+4915112345678", "Three months at half price"
	start := time.Date(2028, time.January, 20, 12, 0, 0, 0, time.UTC)
	s := newSandbox(t, start.Add(-time.Hour))
	c := s.client()
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/offerings", "id: starter\nname: Starter\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}\n"+
		"usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}]\nreservation: {quota: 10MB, ttl: 180s}\n")
	s.post("/v1/users", object{"login": "mona", "role": "marketer"})
	s.post("/v1/users/mona/sign-in/password", object{"password": password})

	b := webtest.New(t, c.url)
	fill := func(pairs ...string) {
		for i := 0; i < len(pairs); i += 2 {
			b.Fill(pairs[i], pairs[i+1])
		}
	}
	b.Open("/console/sign-in")
	fill("Login", "mona", "Password", password)
	b.Click("Sign in")
	b.Open("/console/catalog")
	b.Click("New plan")
	b.Click("Home bundle")
	fill("Sales channels", "office, self-care")
	b.Click("Add a discount")
	fill("Promotion name", name, "Percentage off", "50", "Who gets it", "New customers only", "Total budget", "1000")
	b.Click("Update the preview")
	fill("They join on", start.Format(time.DateOnly), "calls · min · Light", "0")
	b.Click("Update the preview")
	b.See("They get the promotion “" + name)
	var promised []string // the light user's column
	for _, row := range regexp.MustCompile(`\b1 [A-Z][a-z]{2}(?: 202[89])? (\d+\.\d\d)`).FindAllStringSubmatch(b.Text(), -1) {
		promised = append(promised, row[1])
	}
	b.Click("Continue to launch")
	b.Click("Send for approval") // its data is free
	b.See("Sent for approval")
	var open struct{ Items []struct{ ID string } }
	c.get("/v1/approvals", &open)
	s.must(c.err)
	s.post("/v1/proposals/decide", object{"id": open.Items[0].ID, "outcome": "approved"})

	s.advance(object{"to": start.Format(time.RFC3339)})
	s.post("/v1/customers", object{"id": "anna", "kind": "individual", "name": "Anna", "phones": []string{phone}})
	s.post("/v1/accounts", object{"id": "anna", "customer": "anna", "currency": "EUR"})
	s.post("/v1/accounts/anna/credit-limit", object{"amount": "1000"})
	s.post("/v1/accounts/anna/collection-holds", object{"reason": "no late fees"})
	s.post("/v1/subscriptions", object{"id": "anna", "account": "anna", "home": mainRegion, "login": "anna", "password": "secret", "offering": "starter"})
	s.settle()
	b.Open("/my/sign-in")
	b.Click("First visit")
	fill("Phone, e-mail or account number", phone)
	b.Click("Send the code")
	fill("Code", s.signInCode())
	b.Click("Sign in")
	b.Open("/my/services/anna/plan")
	b.See(name + " until 30 Apr: 24.95 EUR, then 49.90 EUR")
	b.Click("Choose Home bundle")
	fill("Promo code", "WRONG")
	b.Click("Show the cost")
	b.See("This plan has no such promo code.")
	b.Check("my-promotion")
	b.Click("Change to Home bundle")
	s.settle()
	b.Open("/my")
	b.See(name + " until 30 Apr: 24.95 EUR, then 49.90 EUR")

	b.Open("/console/catalog")
	b.Click("Promotions")
	b.Click(name)
	b.See("On offer", "New customers only", "84.51 EUR", "9.66 EUR") // 12 of 31 days, and three months
	b.Check("promotion")
	b.Click("Change the promotion")
	b.Check("promotion-form")
	b.Click("Cancel")
	b.Click("End the promotion")
	b.Click("End the promotion")
	b.See("No longer offered")

	s.advance(object{"to": "2029-01-02T00:00:00Z"})
	invoices := c.documents("anna")
	var issued []string
	for _, d := range slices.Backward(invoices) {
		issued = append(issued, d.Total.String())
	}
	if s.must(c.err); len(issued) != 12 || !slices.Equal(issued, promised) || issued[2] != "24.95" || issued[3] != "49.90" {
		t.Fatalf("issued   %v\npromised %v", issued, promised)
	}
	var first struct {
		Lines []struct{ Description string }
	}
	c.get("/v1/invoices/"+invoices[len(invoices)-1].ID, &first)
	if s.must(c.err); !strings.Contains(first.Lines[0].Description, name) {
		t.Errorf("the first invoice does not name the promotion: %v", first.Lines)
	}
	s.verify()
}

// signInCode waits for self-care's code in the outbox.
func (s *sandbox) signInCode() (code string) {
	s.await("the code", func() bool {
		var list struct{ Items []struct{ ID string } }
		c := s.client()
		c.get("/v1/sandbox/outbox?kind=sms", &list)
		for _, item := range list.Items {
			var message struct{ Text string }
			c.get("/v1/sandbox/outbox/"+item.ID, &message)
			if m := regexp.MustCompile(`: (\d{6,8}) `).FindStringSubmatch(message.Text); m != nil {
				code = m[1]
			}
		}
		s.must(c.err)
		return code != ""
	})
	return code
}
