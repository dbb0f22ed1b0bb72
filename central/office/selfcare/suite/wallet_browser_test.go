package suite_test

import (
	"os"
	"slices"
	"testing"

	"meridian/central/office/selfcare/wallet"
	"meridian/internal/web"
)

//meridian:deep
//meridian:norace
func TestBrowserWallet(t *testing.T) {
	w := startWallet(t)
	me, friend := w.customer("anna", ""), w.customer("boris", "30.00")
	w.spend(friend.ids)
	v := w.issue(me.ids.Customer, me.ids.Account)
	b := me.Browser()
	check := func(name, text string) {
		t.Helper()
		b.See(text)
		if slices.Contains([]string{"blocked", "invoice", "why"}, name) || os.Getenv("WEBTEST_SCREENSHOTS") != "" {
			b.Check("wallet-" + name) // in Arabic too, which takes three times as long
		} else {
			b.Axe()
		}
	}
	open := func(path, name, text string) {
		t.Helper()
		b.Open(path)
		check(name, text)
	}
	open("/my/blocked", "garden", "How to pay")
	open("/my/", "blocked", "Your service is blocked")
	open("/my/invoices", "invoices", v.Number)
	open("/my/invoices/"+v.ID, "invoice", "Installation")
	b.Click("Pay 45.00 EUR")
	check("pay", "Give this account number")
	b.Fill("Amount", "120")
	b.Click("Pay by card")
	b.See("Test gateway")
	b.Click("Pay")
	check("paid", "Payment received")

	w.spend(me.ids)
	var e wallet.Expenses
	me.Get(me.route+"/expenses?period=since-payment", &e)
	open("/my/", "home", "53.00 EUR")
	open("/my/expenses?period="+e.Items[0].At.Format("2006-01"), "expenses", "Plan fee")
	open(web.URL("/my/expenses/why", "entry", e.Items[0].Entry), "why", "per GB")
	open("/my/sessions", "sessions", "2 GB")
	open("/my/payments", "payments", "120.00 EUR")
	open("/my/payments/"+e.Items[len(e.Items)-1].Payment, "receipt", "Receipt number")
	open("/my/accounts", "accounts", me.number)
	open("/my/accounts/"+me.ids.Account, "account", "Home 100")
	open("/my/autopay", "autopay", "we save the card")
	open("/my/voucher", "voucher", "Voucher code")
	open("/my/promise", "promise", "Up to 30.00 EUR")

	b.Open("/my/transfer")
	b.Fill("To account", friend.number)
	b.Fill("Amount", "3")
	b.Click("Continue")
	b.See("cannot be undone")
	b.Axe()
	b.Screenshot("wallet-confirm-en")
	b.Fill("Code", w.site.NextCode(me.Phone))
	b.Click("Send 3.00 EUR")
	check("transfer", "Recent transfers")
}
