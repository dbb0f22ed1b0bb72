package suite_test

import (
	"net/http"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/testkit"
)

// heldRun bills two months, and returns the second run, which holds the invoice of the second subscriber.
func (w *billingWorld) heldRun(usual, unusual testkit.Subscriber) runs.Run {
	w.settle(fee(usual, "04-01", "12.00"), usage(unusual, "04-10 10:00", "20.00"),
		usage(usual, "05-10 10:00", "14.50"), usage(unusual, "05-10 10:00", "900.00"), fee(usual, "06-02", "12.00"), usage(usual, "06-02 10:00", "0.30"))
	w.setClock("05-02")
	w.run("", "cycles")
	w.setClock("06-03")
	return w.run("", "cycles")
}

//meridian:deep
func TestBillingPages(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna, odd := w.subscriber("anna"), w.Subscriber("<script>=1+1", "odd", "north", "1000.00")
	admin, run := w.User("chief", access.Admin), w.heldRun(anna, odd)
	shows := func(p testkit.Page, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if !strings.Contains(p.Text(), text) || strings.Contains(p.Body, "<script>=") {
				t.Errorf("status %d, and no %q in: %s", p.Status, text, p.Text())
			}
		}
	}
	submit := func(target string, fields ...string) string {
		t.Helper()
		p := w.SubmitPage(admin, target, fields...)
		if p.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", target, p.Status, p.Text())
		}
		return p.Header.Get("Location")
	}
	shows(w.Page(admin, "/console/billing/runs"), "Scheduled billing is off", "14.50")
	shows(w.Page(admin, "/console/billing/runs/"+run.ID), "<script>=1+1", "Held for review", "900.00", "Release")
	shows(w.Page(admin, "/console/customers/"+odd.Customer+"/billing"), "is held", "Every month")
	submit("/console/billing/drafts/" + w.exceptions(run)[odd.Account].Invoice + "/release")
	shows(w.Page(admin, "/console/billing/runs/"+run.ID), "Released")

	account := "/console/accounts/" + anna.Account
	shows(w.Page(admin, account+"/invoice-now"), "Line Fibre", "12.30")
	submit(account+"/invoice-now", "until", at("06-02 05:00").Format(time.RFC3339))
	submit(account+"/pro-forma", "amount", "120,00")
	w.wantLast(anna.Account, "\nPrepayment 01-01..01-01 1 0% 120.00\npro_forma 120.00, tax 0.00")
	shows(w.SubmitPage(admin, account+"/pro-forma", "amount", "1.001"), "at most 2 decimals")

	preview := await(t, w.Centre, path.Base(submit("/console/billing/new-run", "scope", "all", "preview", "true")))
	shows(w.Page(admin, "/console/billing/runs/"+preview.ID), "Issue these invoices", "0.30")
	issue := "/console/billing/new-run?" + url.Values{"scope": {"all"}, "instant": {preview.Until.Format(time.RFC3339Nano)}}.Encode()
	shows(w.SubmitPage(admin, issue), "only with a credit note")
	if issued := await(t, w.Centre, path.Base(submit(issue, "scope", "all", "_step", "confirm"))); !issued.Until.Equal(preview.Until) {
		t.Errorf("the preview %+v became %+v", preview, issued)
	}
	w.wantTotals(anna.Account, "12.00 14.50 12.00 120.00 0.30")

	submit(account+"/billing-profile", "cycle", "yearly", "anchor", "anniversary", "anniversary", "2026-07-15", "term_days", "45")
	shows(w.Page(admin, "/console/customers/"+anna.Customer+"/billing"), "Every year", "45")
	submit("/console/billing/tax/rate", "entity", "default", "percent", "7.125")
	submit("/console/billing/tax/rate", "code", "LOW", "percent", "5")
	submit("/console/billing/tax/net-prices", "offering", "business", "net", "true")
	shows(w.Page(admin, "/console/billing/tax"), "7.125%", "LOW", "9.975%", "business")
	submit("/console/billing/settings", "wait_days", "5", "term_days", "10", "outlier_factor", "0", "outlier_minimum", "1")
	var settings runs.Settings
	if w.Get("/v1/billing/settings", &settings); settings != (runs.Settings{WaitDays: 5, TermDays: 10, OutlierMinimum: "1", IsolationDays: 60}) {
		t.Errorf("the settings are %+v", settings)
	}
}

//meridian:deep
func TestBrowserMonthEnd(t *testing.T) {
	w := startBilling(t)
	anna, boris := w.Subscriber("Anna Weber", "anna", "north", "100.00"), w.Subscriber("Boris Petrov", "boris", "north", "1000.00")
	run := w.heldRun(anna, boris)
	b := w.Browser(access.Admin)
	for name, page := range map[string]string{"runs": "/console/billing/runs", "new-run": "/console/billing/new-run", "tax": "/console/billing/tax",
		"tab": "/console/customers/" + boris.Customer + "/billing", "off-cycle": "/console/accounts/" + anna.Account + "/invoice-now"} {
		b.Open(page)
		b.Check("billing-" + name)
	}
	b.Open("/console/billing/runs/" + w.run("", "preview").ID)
	b.See("Anna Weber", "Ready to issue")
	b.Check("billing-preview")
	b.Open("/console/billing/runs/" + run.ID)
	b.See("Boris Petrov", "Held for review")
	b.Check("billing-run")
	b.Click("Release")
	b.See("is issued", "Released")
}
