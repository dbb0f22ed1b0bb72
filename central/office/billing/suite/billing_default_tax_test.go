package suite_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/insight/reports"
	"meridian/central/office/payments/books"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

const (
	defaultTaxRoute = "/v1/billing/tax/default"
	noTaxWarning    = "invoiced without tax"
)

// publishPlain publishes an offering that names no tax code.
func (w *billingWorld) publishPlain(id string) {
	w.Post("/v1/offerings", fmt.Sprintf(`{id: %s, name: Plain, currency: EUR, service: internet, overrun: owed,
		recurring: [{name: line, price: 119.00, every: month, anchor: calendar}], profile: {session_limit: 1, interim: 60s}}`, id), nil)
}

func of(offering string) func(*journal.Entry) {
	return func(e *journal.Entry) { e.Offering = offering }
}

// wantRevenue checks the revenue and the charged amount in each report that has them. The period is long, because the
// core books adjustments in real time.
func (w *billingWorld) wantRevenue(revenue, charged string) {
	w.T.Helper()
	for name, want := range map[string]map[string]string{
		"revenue": {"revenue": revenue, "charged": charged}, "arpu": {"revenue": revenue}, "revenue-ledger": {"revenue": revenue},
		"charged-invoiced-collected": {"charged": charged},
	} {
		var r reports.ReportResult
		w.Get(fmt.Sprintf("/v1/reports/%s?from=%d-01-01&through=%d-03-31", name, year-2, year), &r)
		for measure, amount := range want {
			if len(r.Totals) != 1 || r.Totals[0][measure] != amount {
				w.T.Errorf("%s has %v, want the %s %s", name, r.Totals, measure, amount)
			}
		}
	}
}

func TestANewInstallationIsAskedForItsTax(t *testing.T) {
	t.Parallel()
	w := &billingWorld{testkit.StartAt(t, at("03-01"))}
	finance, ann := w.User("fay", access.Finance), w.subscriber("ann")
	w.publishPlain("plain")
	w.settle(fee(ann, "03-01", "119.00", of("plain")), watermark("03-02"))
	w.setClock("03-02")
	pages := []string{"/console/billing/new-run", "/console/billing/settings", "/console/accounts/" + ann.Account + "/invoice-now"}
	for _, page := range pages {
		w.Contains(w.Page(finance, page).Text(), noTaxWarning, "Set up tax")
	}
	for field, body := range map[string]string{
		"country": `{"country":"Germany","percent":"19"}`, "percent": `{"country":"DE","percent":"190"}`,
		"code": `{"country":"DE","percent":"19","code":"a b"}`,
	} {
		w.Equal("the refused field", w.Refused(http.StatusBadRequest, http.MethodPost, defaultTaxRoute, body).Field, field)
	}
	w.Equal("status", w.SubmitPage(finance, "/console/billing/tax/default", "_key", "k", "country", "de", "percent",
		"19", "existing", "true").Status, http.StatusSeeOther)
	var got runs.DefaultTax
	w.Get(defaultTaxRoute, &got)
	w.Equal("the default", got, runs.DefaultTax{Set: true, Country: "DE", Code: "VAT", Percent: "19"})
	w.Refused(http.StatusConflict, http.MethodPost, defaultTaxRoute, `{"country":"DE","percent":"16"}`)
	for _, page := range pages {
		w.Lacks(w.Page(finance, page).Text(), noTaxWarning)
	}
	w.Contains(w.Do(http.MethodGet, "/v1/catalog/template", "", nil).Body, `"VAT"`)

	w.wantRevenue("100.00", "119.00")
	w.run("03-02")
	w.wantLast(ann.Account, "\nLine 03-01..03-31 1 19% 119.00\ninvoice 119.00, tax 19.00")
	w.wantRevenue("100.00", "119.00")
	w.wantFormsOfferTheDefaultTax(finance)
}

// chosenTax returns the tax code with which a page's list opens.
func (w *billingWorld) chosenTax(user testkit.User, page string) string {
	w.T.Helper()
	list := regexp.MustCompile(`(?s)<select[^>]*name="[a-z.]*tax_code".*?</select>`).FindString(w.Page(user, page).Body)
	chosen := regexp.MustCompile(`<option value="([^"]*)" selected`).FindStringSubmatch(list)
	if chosen == nil {
		w.T.Fatalf("%s has no list of tax codes with a choice: %s", page, list)
	}
	return chosen[1]
}

func (w *billingWorld) wantFormsOfferTheDefaultTax(finance testkit.User) {
	bob := w.Subscriber("Bob", "bob", "north", "")
	page := "/console/customers/" + bob.Customer + "/adjust"
	book := func(kind, amount string) {
		got := w.SubmitPage(finance, page, "kind", kind, "amount", amount, "reason", "visit", "tax_code", w.chosenTax(finance, page),
			"_key", kind, "_step", "confirm")
		w.Equal("the status of "+kind, got.Status, http.StatusSeeOther)
	}
	book("manual_charge", "11.90")
	w.Post("/v1/accounts/"+bob.Account+"/adjustments", `{"kind":"manual_charge","amount":"5.00","reason":"fine","tax_code":"none"}`, nil)
	w.Post("/v1/accounts/"+bob.Account+"/invoices", `{}`, nil)
	v := w.documents(bob.Account)[0]
	w.Equal("the total and its tax", fmt.Sprint(v.Total, " ", v.Tax), "16.90 1.90")
	book("write_off", "1.00")

	admin := w.User("ada", access.Admin)
	for _, page := range []string{"/console/vouchers/new?kind=hotspot", "/console/ticket-settings/policy"} {
		w.Equal("the tax of "+page, w.chosenTax(admin, page), "VAT")
	}
}

func TestTheDefaultTaxLeavesOlderOfferingsAlone(t *testing.T) {
	t.Parallel()
	w := &billingWorld{testkit.StartAt(t, at("03-01"))}
	ann, bob := w.subscriber("ann"), w.subscriber("bob")
	w.publishPlain("older")
	w.Post(defaultTaxRoute, `{"country":"DE","percent":"0"}`, nil)
	w.Lacks(w.Page(w.User("fay", access.Finance), "/console/billing/new-run").Text(), noTaxWarning)
	w.Post(defaultTaxRoute, `{"country":"DE","percent":"19","existing":false}`, nil)
	w.publishPlain("newer")
	w.settle(fee(ann, "03-01", "119.00", of("older")), fee(bob, "03-01", "119.00", of("newer")), watermark("03-02"))
	w.setClock("03-02")
	w.wantRevenue("219.00", "238.00")
	w.run("03-02")
	w.wantLast(ann.Account, "\nLine 03-01..03-31 1 0% 119.00\ninvoice 119.00, tax 0.00")
	w.wantLast(bob.Account, "\nLine 03-01..03-31 1 19% 119.00\ninvoice 119.00, tax 19.00")
}

//meridian:deep
func TestRevenueIsWithoutTax(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	ann, bob, net := w.subscriber("ann"), w.subscriber("bob"), w.subscriber("net")
	w.publishPlain("plain")
	w.Post(defaultTaxRoute, `{"country":"GB","percent":"20","code":"STD","existing":true}`, nil)
	w.Post("/v1/billing/tax/net-prices", `{"offering":"plain","net":true}`, nil)
	w.Post("/v1/accounts/"+bob.Account+"/billing-profile", `{"tax_exemption":"Embassy"}`, nil)
	w.Post("/v1/accounts/"+ann.Account+"/adjustments", `{"kind":"manual_charge","amount":"6.00","reason":"cable","tax_code":"STD"}`, nil)
	w.settle(fee(ann, "03-01", "29.90"), usage(ann, "03-01 10:00", "1.20"), fee(bob, "03-01", "12.00"),
		fee(net, "03-01", "100.00", of("plain")), watermark("03-02"))
	w.setClock("03-02")
	// Ann: 24.92 + 1.00 + 5.00 of 37.10. Bob is exempt. The net price gets 20.00 on top.
	w.wantRevenue("142.92", "169.10")
	w.run("03-02")
	w.Post("/v1/accounts/"+ann.Account+"/billing-profile", `{"tax_exemption":"Charity"}`, nil) // what is invoiced keeps its tax
	w.wantRevenue("142.92", "169.10")

	w.Post("/v1/invoices/"+w.documents(net.Account)[0].ID+"/credit-notes", `{"amount":"60.00","reason":"outage"}`, nil)
	w.wantRevenue("92.92", "109.10")
	var ledger books.Report[books.BranchRow]
	testkit.Eventually(t, "the books are up to date", func() bool {
		w.Get(fmt.Sprintf("/v1/books/branches?from=%d-01-01&through=%d-03-31", year-2, year), &ledger)
		return !ledger.Behind
	})
	w.Equal("the ledger's income", ledger.Totals[0].Revenue, "92.92")
}

func TestACreditedAndRefundedFeeIsNoRevenue(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.setClock("03-01 12:00")
	ann, v := w.invoiced("ann")
	w.Post("/v1/invoices/"+v.ID+"/credit-notes", `{"amount":"6.00","reason":"outage"}`, nil)
	w.wantRevenue("5.00", "6.00")
	w.refund(ann, "03-01", "9.00")
	w.wantRevenue("0.00", "0.00")
}

//meridian:deep
func TestBrowserSetsUpTax(t *testing.T) {
	b := testkit.Start(t).Browser(access.Finance)
	b.Open("/console/billing/new-run")
	b.See(noTaxWarning)
	b.Check("tax-missing")
	b.Click("Set up tax")
	b.Check("tax-set-up")
	b.Fill("Company name", "Harbour Net")
	b.Fill("IBAN", "DE89 3704 0044 0532 0130 00")
	b.Fill("Country", "DE")
	b.Fill("Tax rate", "19")
	b.Click("Save")
	b.See("New plans get the tax code")
	b.Check("tax-default")
	b.Open("/console/entities/default")
	b.See("DE89370400440532013000")
}
