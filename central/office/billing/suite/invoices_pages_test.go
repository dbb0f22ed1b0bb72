package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/testkit"
)

// furnish issues a partly paid invoice whose first line has charges in the projection.
func (o invoicesWorld) furnish(name string) (testkit.Subscriber, *invoices.Invoice) {
	s := o.Subscriber(name, "anna", "north", "")
	february := o.s.Today().AddDate(0, -1, 0)
	usage := line(s.Account, "12.344", 200_000)
	usage.Kind, usage.Subscription, usage.Service, usage.Component, usage.Description = "usage", s.Subscription, "Home 100", "traffic", "Traffic"
	usage.From, usage.To, usage.Quantity, usage.Unit, usage.Discount = february, february.AddDate(0, 1, -1), 12_344e6, invoices.UnitBytes, amount("1.50")
	v := o.bill(s.Account, usage, line(s.Account, "47.656", 200_000))
	o.Exec(`INSERT INTO daily_charges (account, day, subscription, kind, offering, component, currency, invoice,
		amount, first_at, last_at, period_start, period_end)
		VALUES ($1, '2027-02-10', $2, 'usage', '', 'traffic', 'EUR', $3, 12344000, $4, $4, $4, $4)`, s.Account, s.Subscription, v.ID, february)
	o.pay(s.Account, "10.00", "receipt 17")
	return s, v
}

func TestInvoicesPages(t *testing.T) {
	t.Parallel()
	o := startInvoices(t)
	s, v := o.furnish("<script>=1+1")
	user, page, customer := o.User("fin", access.Finance), "/console/invoices/"+v.ID, "/console/customers/"+s.Customer
	shows := func(p testkit.Page, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if !strings.Contains(p.Text(), text) || strings.Contains(p.Body, "<script>=") {
				t.Errorf("status %d, no %q in %s", p.Status, text, p.Text())
			}
		}
	}
	shows(o.Page(user, "/console/invoices?state=open"), v.Number, "Partly paid", "50.00 EUR", "<script>=1+1")
	if file := o.Page(user, "/console/invoices?export=csv").Body; !strings.Contains(file, "Partly paid,EUR,50.00,10.00,60.00,50.00") {
		t.Errorf("export: %s", file)
	}
	shows(o.Page(user, customer+"/invoices"), v.Number)
	shows(o.Page(user, page), "Traffic", "12.3 GB", "20%", "receipt 17", "Issue credit note")
	shows(o.Page(user, page+"/assign"), "receipt 17")
	charges := o.Page(user, page+"/lines/1")
	if shows(charges, "12.34 EUR"); !strings.Contains(charges.Body, "period=2027-02-10") {
		t.Errorf("the day does not lead to the statement: %s", charges.Body)
	}
	var listed invoices.LineCharges
	o.Get("/v1/invoices/"+v.ID+"/lines/1/charges", &listed)
	o.Get(listed.Items[0].Entries, nil)
	if found := o.Page(user, "/console/search?q="+strings.ToLower(v.Number)); found.Header.Get("Location") != page {
		t.Errorf("the search leads to %q", found.Header.Get("Location"))
	}

	shows(o.SubmitPage(user, page+"/credit", "amount", "61", "reason", "outage"), "Enter at most 60.00 EUR")
	shows(o.SubmitPage(user, page+"/credit?line=1", "amount", "12", "reason", "outage"), "credited with 12.00 EUR", "−2.00 EUR")
	for _, form := range [][2]string{{"credit?line=1", "12"}, {"debit", "6"}, {"write-off", "38"}} {
		for range 2 {
			if p := o.SubmitPage(user, page+"/"+form[0], "amount", form[1], "reason", "outage", "_step", "confirm",
				"_key", "once"); p.Status != http.StatusSeeOther {
				t.Errorf("%s: status %d: %s", form[0], p.Status, p.Text())
			}
		}
	}
	o.expect("written_off 0.00", v)
	o.expectBalance(s.Account, "-6.00")
	shows(o.Page(user, customer+"/history?topic=invoices"), "Invoice "+v.Number+" issued: 60.00 EUR", "Credit note CN-2027-000001", "written off: 38.00 EUR")
}

//meridian:deep
func TestBrowserCreditsAnInvoice(t *testing.T) {
	o := startInvoices(t)
	_, v := o.furnish("Anna Petrova")
	b := o.Browser(access.Finance)
	b.Open("/console/invoices")
	b.Click(v.Number)
	b.Click("Issue credit note")
	b.Fill("Amount with tax", "6")
	b.Fill("Reason", "Outage of 10 February")
	b.Click("Continue")
	b.See("This cannot be undone.")
	b.Axe()
	b.Screenshot("invoice-credit")
	b.Click("Issue credit note")
	b.See("The credit note was issued.", "CN-2027-000001")
	for _, page := range [][2]string{{"invoice", "/console/invoices/" + v.ID}, {"invoices", "/console/invoices"}} {
		b.Open(page[1])
		b.Check(page[0])
	}
}
