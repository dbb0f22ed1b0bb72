package suite_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
)

func populate(c *testkit.World) *testkit.World {
	c.T.Helper()
	var rows []imports.Row
	for _, r := range [][5]string{
		{"anna", "Anna Petrova", "north", "12.50", "+44 7700 900123"}, {"oleg", "Петров Олег Ильич", "north", "-29.90", "+7 900 555-01-44"},
		{"layla", "ليلى عبدالله الحسن", "south", "1250.00", "+966 50 555 0177"}, {"peter", "Peter Novak", "south", "0", ""},
		{"script", "<script>alert(1)</script>", "north", "1", ""}, {"formula", "=1+1", "north", "1", ""}, {"quote", "' OR 1=1", "north", "1", ""},
	} {
		rows = append(rows, imports.Row{
			CustomerID: r[0], AccountID: r[0], SubscriptionID: r[0], Login: r[0], Name: r[1], Region: r[2],
			Balance: r[3], Phone: r[4], Password: "secret", Offering: "home",
		})
	}
	c.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, nil)
	c.Post("/v1/deposits", `{"account":"anna","amount":"29.90","method":"cash","reference":"R-1041"}`, nil)
	c.Post("/v1/orders", `{"subscription":"oleg","action":"bar","reason":"on holiday"}`, nil)
	c.Post("/v1/customers", `{"id":"acme","kind":"company","name":"Acme Logistics","tax_number":"GB123456789","tags":["key account"]}`, nil)
	return c
}

//meridian:deep
func TestAgentFindsCreatesAndEditsCustomers(t *testing.T) {
	t.Parallel()
	c := populate(testkit.Start(t))
	b := c.Browser(access.Agent)
	b.Open("/console/customers")
	b.See("Anna Petrova", "<script>alert(1)</script>", "' OR 1=1", "−29.90 EUR", "+447•••••••23")
	b.Check("customers")
	b.Fill("Balance", "In debt")
	b.Click("Apply")
	b.See("Петров Олег")
	b.NotSee("Anna Petrova")
	b.Press("/pet")
	b.See("Peter Novak", "Anna Petrova")
	b.Screenshot("customers-suggestions")

	for page, text := range map[string]string{"accounts": "1,250.00 EUR", "subscriptions": "Home 100", "payments": "R-1041", "orders": "on holiday"} {
		b.Open("/console/" + page)
		b.See(text)
		b.Check(page)
	}

	b.Open("/console/customers/new")
	b.Check("customer-new")
	for label, value := range map[string]string{
		"Name": "Omar Haddad", "Phones": "call me", "E-mail addresses": "omar@example.com",
		"Street, house and flat": "4 Mill Lane", "City": "York", "Document number": "X4829137",
	} {
		b.Fill(label, value)
	}
	b.Tick("Offers by SMS", true)
	b.Click("Create customer")
	b.See("Not a phone number")
	b.Axe()
	b.Fill("Phones", "+44 7700 900456")
	b.Click("Create customer")
	if !strings.HasSuffix(b.Path(), "/add-service") {
		t.Fatalf("the new customer leads to %s", b.Path())
	}
	b.Open("/console/search?q=0456")
	b.Click("Details")
	b.See("Omar Haddad", "o•••@example.com", "York")
	b.NotSee("Mill Lane")
	b.Check("customer-details")
	b.Click("Reveal")
	b.See("+447700900456", "4 Mill Lane", "X4829137")
	b.Axe()
	b.Click("Edit")
	b.Check("customer-edit")
	b.Fill("Tags", "VIP, pensioner")
	b.Click("Save")
	b.See("vip, pensioner", "+447•••••••56", "•••37")

	b.Open("/console/customers/new")
	b.Fill("Name", "Haddad Omar")
	b.Fill("Phones", "07700 900456")
	b.Click("Create customer")
	b.See("This customer may exist already.", "Omar Haddad")
	b.Axe()
	b.Screenshot("customer-lookalike")
	b.Fill("Name", "Omar Stone")
	b.Tick("This is a different customer", true)
	b.Click("Create customer")
	b.See("The customer and their account were created.")

	b.Open("/console/customers/acme/details")
	b.Click("Add subsidiary or department")
	b.Fill("Name", "Acme Leeds")
	b.Click("Create customer")
	b.Open("/console/customers/acme/details")
	b.Click("Acme Leeds")
	b.Click("Change payers")
	b.Check("customer-payers")
	b.Fill("Payer of account", "Acme Logistics")
	b.Click("Save")
	b.See("The payers were saved", "Head office")
	b.Check("customer-company")

	c.SignIn(b, c.User("officer", access.Security))
	b.Open("/console/customers/anna/erase")
	b.See("still has a service")
	c.Post("/v1/leads", `{"name":"O. Haddad","email":"omar@example.com"}`, nil)
	b.Open("/console/search?q=haddad")
	b.Click("Details")
	b.Click("Erase personal data")
	b.See("Possible duplicates", "O. Haddad")
	b.Check("customer-erase")
	b.Click("Erase for good")
	b.See("Erased customer")
	b.NotSee("Haddad")
}

func TestListsExportAndFilterByDay(t *testing.T) {
	t.Parallel()
	c := populate(testkit.Start(t))
	finance := c.User("finance", access.Finance)
	file := c.Page(finance, "/console/customers?export=csv&region=north").Body
	if !strings.Contains(file, "Anna Petrova") || !strings.Contains(file, "-29.90") ||
		!strings.Contains(file, "'=1+1") || strings.Contains(file, "Novak") || strings.Contains(file, "+447") {
		t.Errorf("the file is\n%s", file)
	}
	file = c.Page(c.User("analyst", access.Analyst), "/console/subscriptions?export=csv").Body
	before, after, hasIDs := strings.Cut(strings.ToLower(file), "z,anna,anna,anna") // her three ids follow a time
	if strings.Count(file, "Home 100") != 7 || !hasIDs || strings.Contains(before+after, "anna") {
		t.Errorf("an analyst's file is\n%s", file)
	}
	var anna records.Customer
	c.Get("/v1/customers/anna", &anna)
	for query, found := range map[string]bool{
		"to=" + anna.CreatedAt.Format(time.DateOnly): true, "from=" + anna.CreatedAt.AddDate(0, 0, 1).
								Format(time.DateOnly): false, "min_balance=" + url.QueryEscape("42,40"): true,
	} {
		if page := c.Page(finance, "/console/accounts?"+query); page.Status != http.StatusOK || strings.Contains(page.Text(), "Anna Petrova") != found {
			t.Errorf("%s: status %d: %s", query, page.Status, page.Text())
		}
	}
	if export := c.SubmitPage(c.User("agent", access.Agent), "/console/customers/anna/export"); !strings.Contains(export.Body, `"+447700900123"`) {
		t.Errorf("the export is %s", export.Body)
	}
}

func TestEditingWithoutRevealKeepsTheContacts(t *testing.T) {
	c := populate(testkit.Shared(t))
	operator := c.User("operator", access.Writer)
	if page := c.Page(operator, "/console/customers/anna/edit"); strings.Contains(page.Body, "900123") || !strings.Contains(page.Body, `name="blind"`) {
		t.Fatalf("the form is %s", page.Body)
	}
	saved := c.SubmitPage(operator, "/console/customers/anna/edit", "blind", "true", "name", "Anna Smith", "phones", "", "emails", "anna@example.com")
	var got records.Personal
	c.Get("/v1/customers/anna/personal", &got)
	if saved.Status != http.StatusSeeOther || len(got.Phones) != 1 || len(got.Emails) != 1 {
		t.Errorf("status %d, %+v", saved.Status, got)
	}
}
