package sales_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/office/books"
	"meridian/central/office/collections"
	"meridian/central/office/internal/fixture"
	"meridian/central/office/invoices"
	"meridian/internal/branch/pack"
)

func TestMigratedDebtKeepsItsDueDates(t *testing.T) {
	t.Parallel()
	f := newBranch(t, fixture.Start(t).Centre, "debts")
	ago := func(days int) time.Time { return time.Now().UTC().AddDate(0, 0, -days) }
	f.take(time.Now(), subscriber("owes", -850*eur), []any{
		pack.Invoice{ID: "1", Account: "owes", Number: "OLD-1", Date: ago(114), Due: ago(100), Total: 500 * eur, Open: 500 * eur},
		pack.Invoice{ID: "2", Account: "owes", Number: "OLD-2", Date: ago(54), Due: ago(40), Total: 350 * eur, Open: 350 * eur},
		pack.Customer{ID: "left", Name: "Customer left"}, pack.Account{ID: "left", Customer: "left", Balance: -30 * eur},
		pack.Charge{ID: "1", Account: "left", Time: ago(70), Amount: 30 * eur, Kind: "fee"}})
	f.Post("/v1/roles", `{"name":"mover","permissions":["branches:migrate","personal:read","money:read"],"limits":{"payments:take":"1000"}}`, nil)
	f.Equal("the wave of a user with a limit", f.User("mover", "mover").Do("POST", f.path+"/waves", "", everyone).Status, 202)
	account := f.accounts(f.run("/waves", everyone))["owes"].Account

	var open invoices.OpenItems
	f.Get("/v1/accounts/"+account+"/open-items", &open)
	got := ""
	for _, item := range open.Items {
		var d invoices.InvoiceDetail
		f.Get("/v1/invoices/"+item.ID, &d)
		got += fmt.Sprint(d.Reason, " ", item.DueDate, " ", item.Open, ";")
	}
	f.Equal("the open items", got, "OLD-1 "+ago(100).Format(time.DateOnly)+" 500.00;OLD-2 "+ago(40).Format(time.DateOnly)+" 350.00;")

	var aged books.Report[books.ReceivableRow]
	f.Get("/v1/books/receivables", &aged)
	f.Want("880.00 350.00 30.00 500.00", aged.Totals[0].Total, aged.Totals[0].Days60, aged.Totals[0].Days90, aged.Totals[0].Older)

	f.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":3,"action":"remind"},{"days":20,"action":"suspend"}]}`, nil)
	f.Post("/v1/collections/runs", "{}", nil)
	var dunned collections.AccountCollections
	f.Await("the customer is dunned", func() bool {
		f.Get("/v1/accounts/"+account+"/collections", &dunned)
		return len(dunned.Steps) > 0
	})
	f.Want("850.00 remind", dunned.Overdue, dunned.Stage)
	f.verify()
}
