package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/payments"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/insight/reports"
	"meridian/central/office/payments/books"
	"meridian/central/office/testkit"
)

// startToday leaves the office's clock alone, because the core dates deposits and write-offs by the real one.
func startToday(t *testing.T) invoicesWorld {
	w := testkit.Start(t)
	return invoicesWorld{w, w.Server.Office().Invoices}
}

// day is the date so many days from today.
func (o invoicesWorld) day(days int) string {
	return o.s.Today().AddDate(0, 0, days).Format(time.DateOnly)
}

// importDebtor imports a customer, account and login of one name.
func (o invoicesWorld) importDebtor(name, balance, due string) (result imports.Result) {
	o.Post("/v1/imports/subscribers", body{"rows": []imports.Row{{Name: "Mx " + name, Login: name, Password: "secret", Offering: "home", Region: "north",
		CustomerID: name, AccountID: name, Balance: balance, DueDate: due}}}, &result)
	return result
}

// oweEverything gives the account olga an imported debt of 850.00, an invoice of 20.00 and a deposit of 150.00.
func (o invoicesWorld) oweEverything() (debt, invoice, deposit invoices.OpenItem) {
	o.importDebtor("olga", "-850.00", o.day(-45))
	o.bill("olga", line("olga", "20", 0))
	o.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := o.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
			Key: "router", Account: "olga", Kind: payments.DepositHeld, Amount: amount("150"), Reason: "router",
		})
		return err
	})
	var open invoices.OpenItems
	if o.Get("/v1/accounts/olga/open-items", &open); len(open.Items) != 3 {
		o.T.Fatalf("the open items are %+v", open)
	}
	return open.Items[0], open.Items[1], open.Items[2]
}

func TestReadersOfOpenItems(t *testing.T) {
	t.Parallel()
	o := startToday(t)
	debt, invoice, deposit := o.oweEverything()
	user := o.User("boss", access.Admin)
	report := func(name, column string) string {
		var r reports.ReportResult
		o.Get("/v1/reports/"+name+"?from="+o.day(-1)+"&through="+o.day(0), &r)
		return r.Totals[0][column]
	}

	o.Want("opening_debt "+o.day(-45)+" true", debt.Kind, debt.DueDate, debt.Overdue)
	o.Equal("a bad due date", o.importDebtor("bad", "-1", "15.01.2027").Errors[0].Field, "due_date")

	var aged books.Report[books.ReceivableRow]
	o.Get("/v1/books/receivables", &aged)
	o.Want("1020.00 170.00 850.00", aged.Totals[0].Total, aged.Totals[0].NotDue, aged.Totals[0].Days60)
	o.Want("1020.00 850.00 1020.00 20.00", report("receivables", "owed"), report("receivables", "days_31_60"), report("top-debtors", "owed"),
		report("charged-invoiced-collected", "invoiced"))
	o.Equal("analytics", o.Text(`SELECT sum(total)::TEXT || ' ' || sum(unpaid)::TEXT FROM analytics.invoices`), "20.000000 1020.000000")
	o.Contains(o.Do(http.MethodGet, "/v1/cash/accounts/olga/unpaid", "", nil).Body, `"1020.00"`)

	for _, form := range []string{"pdf", "html", "ubl", "usage"} {
		o.Contains(o.Refused(http.StatusNotFound, http.MethodGet, "/v1/invoices/"+debt.ID+"/"+form, nil).Message, "no printed form")
	}
	var batch struct{ Documents int }
	o.Get("/v1/print-batch?from="+o.day(-1)+"&to="+o.day(0), &batch)
	o.Equal("documents to print", batch.Documents, 1)

	o.Contains(o.Page(user, "/console/customers/olga").Text(), "Open items", "1,020.00 EUR", debt.Number,
		"Debt brought forward", "Overdue", invoice.Number, "Equipment deposit")
	o.Equal("the search", o.Page(user, "/console/search?q="+strings.ToLower(debt.Number)).Header.Get("Location"), "/console/invoices/"+debt.ID)
	page := o.Page(user, "/console/invoices/"+debt.ID)
	o.Contains(page.Body, "This is not an invoice.", "/write-off", "/assign", "reference="+debt.Number)
	o.Lacks(page.Body, debt.ID+"/pdf", debt.ID+"/credit", debt.ID+"/debit", "including tax")
	o.Lacks(o.Page(user, "/console/invoices/"+deposit.ID).Body, "/write-off")

	dunning := &collectionsWorld{o.World}
	dunning.policy(`{"days":3,"action":"remind"}`)
	dunning.run(o.Now().UTC().Format(time.DateOnly))
	dunning.want("olga", "850.00 remind")
	o.Contains(o.Page(user, "/console/customers/olga/collections").Text(), debt.Number, "Debt brought forward")

	// A payment that names the deposit pays it before the older items, and one that names a written-off debt recovers it.
	o.pay("olga", "150", deposit.Number)
	o.Equal("the deposit", o.get(deposit.ID).State, invoices.Paid)
	o.Post("/v1/invoices/"+debt.ID+"/write-off", body{"reason": "gone"}, nil)
	o.pay("olga", "50", debt.Number)
	o.Want("850.00 50.00", report("adjustments", "credited"), fmt.Sprint(amount(report("adjustments", "debited"))-amount("20")))
	o.Contains(o.Page(user, "/console/customers/olga/statement").Text(), "Write-off reversed")
	history := o.Page(user, "/console/customers/olga/history?topic=invoices").Text()
	testkit.Contains(t, history, "Debt brought forward "+debt.Number, "Written off", "Overdue")
	testkit.Lacks(t, history, "Invoice "+debt.Number)
	o.Post("/v1/customers", body{"id": "again", "kind": "individual", "name": "Mx olga"}, nil)
	o.Contains(o.Do(http.MethodPost, "/v1/screenings", "screen", body{"customer": "again"}).Body, `"amount":"800.00"`)
	o.verify()
}

func TestLateFeeOfAnOpenItemIsPrinted(t *testing.T) {
	t.Parallel()
	o := startToday(t)
	debt, _, _ := o.oweEverything()
	dunning := &collectionsWorld{o.World}
	dunning.policy(`{"days":3,"action":"late_fee","fee":"5.00"}`)
	dunning.run(o.Now().UTC().Format(time.DateOnly))
	note := "/v1/invoices/" + o.get(debt.ID).Notes[0].ID
	o.Contains(o.Do(http.MethodGet, note+"/html", "", nil).Body, "Late fee for "+debt.Number, "Mx olga")
	o.Contains(o.Do(http.MethodGet, note+"/pdf", "", nil).Body, "%PDF")
}

//meridian:deep
func TestBrowserPaysAnOpenItem(t *testing.T) {
	o := startToday(t)
	debt, _, deposit := o.oweEverything()
	b := o.Browser(access.Admin)
	for _, page := range [][2]string{{"open-items", "/console/customers/olga"}, {"open-item", "/console/invoices/" + deposit.ID},
		{"overdue-items", "/console/customers/olga/collections"}} {
		b.Open(page[1])
		b.Check(page[0])
	}
	b.Open("/console/customers/olga")
	b.Click("Pay this")
	b.Click("Continue")
	b.Click("Take 850.00 EUR")
	b.See("170.00 EUR")
	o.Equal("the imported debt", o.get(debt.ID).State, invoices.Paid)
}
