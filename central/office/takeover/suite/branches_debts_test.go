package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/books"
	"meridian/central/office/selfcare/wallet"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

func TestMigratedDebtKeepsItsDueDates(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "debts")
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
	f.Contains(f.Refused(http.StatusConflict, "POST", f.path+"/rehearsal", "{}").Message, "needs a sandbox")
	f.verify()
}

func TestMigratedDebtsFromWaveToRollBack(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "owed")
	now := time.Now().UTC()
	ago := func(days int) time.Time { return now.AddDate(0, 0, -days) }
	fee := func(account string, days int) pack.Charge {
		return pack.Charge{ID: fmt.Sprint(account, days), Account: account, Time: ago(days), Amount: 20 * eur, Kind: "fee"}
	}
	extract := func(at time.Time, prepaid money.Amount, more ...any) {
		f.take(at, subscriber("pre", prepaid), subscriber("bare", -9*eur), subscriber("rich", 15*eur), more,
			[]any{fee("pre", 110), fee("pre", 75), fee("pre", 40), fee("pre", 5),
				pack.Customer{ID: "post", Name: "Customer post"}, pack.Account{ID: "post", Customer: "post",
					Balance: -40 * eur, Postpaid: true, CreditLimit: 100 * eur}, service("post"),
				fee("post", 50), fee("post", 3), pack.Invoice{
					ID: "1", Account: "post", Number: "OLD-7", Date: ago(49), Due: ago(35), Total: 20 * eur, Open: 20 * eur,
				}})
	}
	extract(now.Add(-time.Hour), -50*eur)
	moved := f.accounts(f.run("/waves", everyone))
	// aged lists an account's receivables: not due, up to 30, 60 and 90 days, and older.
	aged := func(old string) string {
		var report books.Report[books.ReceivableRow]
		f.Get("/v1/books/receivables", &report)
		for _, r := range report.Items {
			if r.Account == moved[old].Account {
				return strings.Join([]string{r.NotDue, r.Days30, r.Days60, r.Days90, r.Older}, " ")
			}
		}
		return "none"
	}
	f.Equal("prepaid, by its charges", aged("pre"), "0.00 20.00 20.00 10.00 0.00")
	f.Equal("postpaid, with a charge after its invoice", aged("post"), "20.00 0.00 20.00 0.00 0.00")
	f.Equal("without a history", aged("bare"), "9.00 0.00 0.00 0.00 0.00")
	f.Equal("in credit", aged("rich"), "none")

	customer := f.query(`SELECT customer FROM accounts WHERE id = $1`, moved["post"].Account)
	f.Contains(f.Page(f.User("clerk", access.Agent), "/console/customers/"+customer).Text(), "Debt brought forward", "Overdue")
	me := portaltest.New(t, f.Centre).SignIn(customer)
	var standing wallet.Standing
	me.Get("/my/api/accounts/"+moved["post"].Account, &standing)
	f.Want("40.00 2 "+ago(35).Format(time.DateOnly), standing.ToPay, len(standing.OpenItems), standing.DueDate)
	f.Contains(me.Page("/my/").Text(), "Debt brought forward")

	f.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":3,"action":"remind"}]}`, nil)
	f.Post("/v1/collections/runs", "{}", nil)
	for old, overdue := range map[string]string{"pre": "50.00", "post": "20.00"} {
		var dunned collections.AccountCollections
		f.Await(old+" is dunned", func() bool {
			f.Get("/v1/accounts/"+moved[old].Account+"/collections", &dunned)
			return len(dunned.Steps) > 0
		})
		f.Equal(old+" has overdue", dunned.Overdue, overdue)
	}

	f.Post("/v1/deposits", `{"account":"`+moved["post"].Account+`","amount":"25.00","method":"cash"}`, nil)
	f.Equal("a payment settles the oldest", aged("post"), "15.00 0.00 0.00 0.00 0.00")
	extract(now.Add(time.Hour), -35*eur, pack.Payment{ID: "1", Account: "pre", Time: now, Amount: 15 * eur, Method: "cash"})
	f.run("/waves", branches.WaveRequest{Rest: true, Override: "test"})
	f.Equal("so does one in the old system", aged("pre"), "0.00 20.00 15.00 0.00 0.00")

	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	for old, a := range moved {
		var open invoices.OpenItems
		f.Get("/v1/accounts/"+a.Account+"/open-items", &open)
		f.Equal(old+" after the roll-back", fmt.Sprint(aged(old), " ", open.Owed, " ", f.balance(a.Account)), "none 0.00 0.00")
	}
	f.verify()
}
