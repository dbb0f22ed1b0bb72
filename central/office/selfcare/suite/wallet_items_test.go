package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/insight/reports"
	"meridian/central/office/selfcare/wallet"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// debtor imports a customer who has owed 850.00 for 40 days.
func (w walletWorld) debtor(name string) walletUser {
	w.Post("/v1/imports/subscribers", object{"rows": []imports.Row{{Name: "Mx " + name, Login: name, Password: "secret", Offering: "home", Region: "north",
		CustomerID: name, AccountID: name, Balance: "-850", DueDate: time.Now().AddDate(0, 0, -40).Format(time.DateOnly)}}}, nil)
	return walletUser{Client: w.site.SignIn(name), route: "/my/api/accounts/" + name}
}

func (w walletWorld) openItems() {
	me := w.debtor("olga")
	v := w.issue("olga", "olga")
	var a wallet.Standing
	if me.Get(me.route, &a); len(a.OpenItems) != 2 || a.Invoiced != "895.00" {
		w.T.Fatalf("%+v", a)
	}
	debt := a.OpenItems[0]
	w.see(me.Page("/my/").Text(), "You owe 895.00 EUR", "Debt brought forward", debt.Number, "Overdue", v.Number)

	var bills api.List[wallet.Bill]
	if me.Get("/my/api/invoices", &bills); len(bills.Items) != 1 || bills.Items[0].ID != v.ID {
		w.T.Errorf("the invoices are %+v", bills.Items)
	}
	me.Refused(http.StatusNotFound, get, "/my/api/invoices/"+debt.ID, nil)
	me.Refused(http.StatusNotFound, get, "/my/api/invoices/"+debt.ID+"/pdf", nil)

	form := "/my/pay?invoice=" + debt.ID
	w.see(me.Page(form).Body, `value="850.00"`, debt.Number)
	w.see(me.Page(w.atGateway(w.redirect(me.SubmitPage(form, "amount", "850")), "")).Text(), "Payment received")
	home := me.Page("/my/").Text()
	w.see(home, "You owe 45.00 EUR")
	w.Lacks(home, debt.Number)
}

// A credit note has given back 16.00 of a fee of 20.00, so only 4.00 is left of the region's refund of 15.00.
func TestRefundAfterCreditNoteIsOneLine(t *testing.T) {
	t.Parallel()
	w := startWallet(t)
	me := w.customer("rita", "100.00")
	w.spend(me.ids)
	account := "/v1/accounts/" + me.ids.Account
	w.Post(account+"/invoices", object{}, nil)
	fee := strings.Fields(w.Text(`SELECT invoice || ' ' || (SELECT count(*) FROM invoice_lines AS o
		WHERE o.n <= l.n)::TEXT FROM invoice_lines AS l WHERE kind = 'fee'`))
	w.Post("/v1/invoices/"+fee[0]+"/credit-notes", `{"reason":"outage","lines":[{"line":`+fee[1]+`,"amount":"16"}]}`, nil)
	now := time.Now().UTC()
	month := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC)
	w.book(journal.Entry{Kind: journal.KindCredit, Account: me.ids.Account, Subscription: me.ids.Subscription, Bucket: me.ids.Account + "/cash", Unit: "EUR",
		Amount: 15 * money.Micro, Ref: fmt.Sprintf("%s/monthly fee/%d", me.ids.Subscription, month.Unix()), Offering: "home", Version: 1})
	w.Await("the refund is reduced", func() bool {
		return w.Number(`SELECT count(*) FROM centre_movements WHERE kind = 'refund_reduced'`) == 1
	})

	var e wallet.Expenses
	me.Get(me.route+"/expenses?period=since-payment", &e)
	w.Want("refund 4.00 11.00 2.00 98.00", e.Items[0].Kind, e.Items[0].Amount, e.Items[0].Reduced, e.Charges, e.Closing)
	w.see(me.Page("/my/expenses?period=since-payment").Text(), "+4.00 EUR", "11.00 EUR was credited earlier")

	var revenue reports.ReportResult
	from := month.AddDate(0, 0, -1) // in a month's first minutes, the session began in the month before
	w.Get("/v1/reports/revenue?from="+from.Format(time.DateOnly)+"&through="+now.Format(time.DateOnly), &revenue)
	w.Equal("revenue", revenue.Totals[0]["revenue"], "2.00")
	w.Equal("charges without notes", w.Text(`SELECT sum(amount)::TEXT FROM analytics.charges`), "18.000000")
	entry := "claim/" + w.Text(`SELECT id FROM centre_movements WHERE kind = 'refund_reduced'`) + "/0"
	w.Contains(w.Do(get, web.Path("/v1/entries", entry, "why"), "", nil).Body, "a credit note had already given it back")
}

//meridian:deep
//meridian:norace
func TestBrowserShowsWhatIsOwed(t *testing.T) {
	w := startWallet(t)
	me := w.debtor("olga")
	w.issue("olga", "olga")
	b := me.Browser()
	b.Open("/my/")
	b.See("You owe 895.00 EUR", "Debt brought forward")
	b.Check("wallet-owed")
}
