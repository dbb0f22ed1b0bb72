package suite_test

import (
	"net/http"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
)

func TestLimitedUserNeedsEveryBranch(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	head := w.unit("head", "")
	w.Post("/v1/customers", `{"id":"far","kind":"company","name":"Far","parent":"head"}`, nil)
	w.Post("/v1/accounts", `{"id":"far","customer":"far"}`, nil)
	w.Post("/v1/subscriptions", `{"account":"far","home":"south","login":"far","password":"secret","offering":"fibre"}`, nil)
	north, both := w.User("north", access.Finance, "north"), w.User("both", access.Finance, "north", "south")

	north.Refused(http.StatusConflict, http.MethodPost, profileOf(head), `{"consolidated":true}`)
	north.Post(profileOf(head), `{"term_days":5}`, nil)
	both.Post(profileOf(head), `{"consolidated":true}`, nil)
	north.Refused(http.StatusConflict, http.MethodPost, profileOf(head), `{"consolidated":false}`)

	w.Post("/v1/accounts/far/adjustments", `{"kind":"manual_charge","amount":"10","reason":"cable"}`, nil)
	w.setClock("03-02")
	var billed runs.Billed
	both.Post("/v1/accounts/head/invoices", "{}", &billed)
	path := "/v1/invoices/" + billed.ID
	both.Get(path, new(invoices.InvoiceDetail))
	for _, part := range []string{"", "/pdf", "/usage", "/lines/1/charges"} {
		north.Refused(http.StatusForbidden, http.MethodGet, path+part, nil)
	}
	for _, correction := range []string{"/credit-notes", "/debit-notes", "/write-off"} {
		north.Refused(http.StatusForbidden, http.MethodPost, path+correction, `{"reason":"agreed","amount":"1"}`)
	}
	var list api.List[invoices.InvoiceSummary]
	var ofNorth, ofBoth invoiceforms.BatchCount
	batch := "/v1/print-batch?from=" + at("03-01").Format(time.DateOnly) + "&to=" + at("03-31").Format(time.DateOnly)
	north.Get("/v1/invoices", &list)
	north.Get(batch, &ofNorth)
	if both.Get(batch, &ofBoth); len(list.Items) != 0 || ofNorth.Documents != 0 || ofBoth.Documents != 1 {
		t.Errorf("north lists %d and prints %d; both regions print %d", len(list.Items), ofNorth.Documents, ofBoth.Documents)
	}

	// A customer without subscriptions is in their creator's regions, until the first one.
	w.User("agent", access.Agent, "north").Post("/v1/customers", `{"id":"new","kind":"company","name":"New"}`, nil)
	w.Post("/v1/accounts", `{"id":"new","customer":"new"}`, nil)
	north.Post("/v1/accounts/new/pro-formas", `{"amount":"20.00"}`, &billed)
	north.Get("/v1/invoices/"+billed.ID, new(invoices.InvoiceDetail))
	w.Post("/v1/subscriptions", `{"account":"new","home":"south","login":"new","password":"secret","offering":"fibre"}`, nil)
	north.Refused(http.StatusForbidden, http.MethodGet, "/v1/invoices/"+billed.ID, nil)
}

func TestManualChargeNeedsARateOfItsSeller(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	head, _ := w.unit("head", ""), w.unit("branch", "head")
	w.Post("/v1/entities", `{"id":"polar","name":"Polar Net"}`, nil)
	w.Post("/v1/billing/tax/rates", `{"entity":"polar","code":"OTHER","percent":"5"}`, nil)
	w.Post("/v1/billing/tax/rates", map[string]string{"entity": "default", "code": "LATER", "percent": "5", "from": at("04-01").Format(time.DateOnly)}, nil)
	const path = "/v1/accounts/branch/adjustments"
	charge := func(code string) map[string]string {
		return map[string]string{"kind": "manual_charge", "amount": "6", "reason": "cable", "tax_code": code}
	}
	for _, code := range []string{"OTHER", "LATER"} {
		if got := w.Refused(http.StatusBadRequest, http.MethodPost, path, charge(code)); got.Field != "tax_code" {
			t.Errorf("%s: %+v", code, got)
		}
	}
	w.Post(profileOf(head), `{"consolidated":true,"entity":"polar"}`, nil)
	w.Post(path, charge("OTHER"), nil)
}

func TestOutlierAfterAShortFirstPeriod(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna := w.subscriber("anna")
	w.setClock("03-31")
	w.run("") // the period begins here
	w.settle(fee(anna, "04-01", "12.00"))
	w.setClock("04-02")
	w.run("", "cycles")
	w.wantTotals(anna.Account, "12.00")
	w.settle(usage(anna, "04-10 10:00", "500.00"))
	w.setClock("05-02")
	if run := w.run("", "cycles"); run.Held != 1 {
		t.Errorf("the run is %+v", run)
	}
}
