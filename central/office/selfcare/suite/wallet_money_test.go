package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/selfcare/wallet"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

//meridian:deep
//meridian:norace
func TestWallet(t *testing.T) {
	t.Parallel()
	w := startWallet(t)
	w.run(t, "expenses", w.expenses)
	w.run(t, "blocked", w.blocked)
	w.run(t, "invoice and card", w.card)
	w.run(t, "open items", w.openItems)
	w.run(t, "masked invoice", w.maskedInvoice)
	w.run(t, "voucher", w.voucher)
	w.run(t, "transfer", w.transfer)
	w.run(t, "branches", w.branches)
	w.run(t, "automatic payment", w.autopay) // moves the clock
}

func (w walletWorld) expenses() {
	me := w.customer("anna", "")
	var paid struct{ ID string }
	w.Post("/v1/deposits", object{"account": me.ids.Account, "amount": "100.00", "method": staffText, "reference": staffText}, &paid)
	w.spend(me.ids)
	w.charge(me, "3.00")
	w.Post("/v1/chargebacks", object{"payment": paid.ID, "amount": "5.00", "reason": staffText}, nil)
	w.see(me.Page("/my/").Text(), "70.00 EUR", me.number, "Home 100", "Your fees are covered for about", "Usage was last updated")

	var e wallet.Expenses
	route := me.route + "/expenses?period=since-payment"
	if me.Get(route, &e); e.Credits != "100.00" || e.Charges != "25.00" || e.Other != "-5.00" || e.Closing != "70.00" || len(e.Items) != 5 {
		w.T.Fatalf("%+v", e)
	}
	w.see(me.Do(get, route, "", nil).Body, paid.ID)
	explained := ""
	for _, item := range e.Items[:4] {
		explained += me.Page(web.URL("/my/expenses/why", "entry", item.Entry)).Text()
	}
	w.see(explained, "20.00 EUR This is a fixed price", "It covers 1 ", "A new cable",
		"2 GB of usage at 1.00 EUR per GB", "3.00 EUR This is a single charge", "5.00 EUR An earlier payment")
	at := e.Items[0].At
	w.see(me.Page("/my/expenses?period="+at.Format("2006")).Text(), at.Format("January 2006"))
	w.see(me.Page("/my/expenses?period="+at.Format("2006-01")).Text(), "Payment reversed", "−5.00 EUR")
	me.Get(route+"&limit=4", &e)
	if me.Get(route+"&after="+e.Next, &e); len(e.Items) != 1 || e.Items[0].Payment != paid.ID {
		w.T.Errorf("the second page: %+v", e.Items)
	}
	me.Refused(http.StatusBadRequest, get, me.route+"/expenses?period=2027-13", nil)

	w.see(me.Page("/my/sessions").Text(), "10 min", "2 GB down")
	w.see(me.Do(get, me.route+"/payments", "", nil).Body, paid.ID)
	w.see(me.Page("/my/payments/"+paid.ID).Text(), "100.00 EUR", "5.00 EUR reversed", "Customer anna")
	w.see(me.Page("/my/payments/"+paid.ID+"/pdf").Body, "%PDF")

	// A refund and a credit reduce what was spent, and a deposit does not add to it.
	w.book(journal.Entry{Kind: journal.KindCredit, Account: me.ids.Account, Subscription: me.ids.Subscription, Bucket: me.ids.Account + "/cash", Unit: "EUR",
		Amount: 4 * money.Micro, Ref: fmt.Sprintf("%s/monthly fee/%d", me.ids.Subscription, at.Unix()), Offering: "home", Version: 1})
	for kind, amount := range map[payments.AdjustmentKind]money.Amount{payments.ManualCredit: 1, payments.DepositHeld: 30} {
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			_, err := w.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
				Key: string(kind), Account: me.ids.Account, Kind: kind, Amount: amount * money.Micro, Reason: staffText,
			})
			return err
		})
	}
	w.see(me.Page("/my/expenses?period=since-payment").Text(), "Spent 20.00 EUR", "Paid in 100.00 EUR", "Other changes −35.00 EUR", "Balance after 45.00 EUR")

	from := time.Now().AddDate(0, 0, 10)
	w.Post("/v1/subscriptions/"+me.ids.Subscription+"/pauses", object{
		"cause": "holiday", "from": from.Format(time.DateOnly), "until": from.AddDate(0, 0, 5).Format(time.DateOnly),
		"reason": staffText,
	}, nil)
	w.see(me.Page("/my/").Text(), "Pause starts on "+from.Format("2 Jan"))
}

func (w walletWorld) blocked() {
	me := w.customer("boris", "")
	two := w.customer("bella", "")
	w.Post("/v1/accounts", object{"id": "bella-2", "customer": two.ids.Customer, "currency": "EUR"}, nil)
	w.spend(w.Subscriber("Neighbour", "neighbour", "north", "30.00")) // the region is heard after boris was created
	w.see(me.Page("/my/").Text(), "Your service is blocked.", "does not cover the plan's fee", "Pay later")
	w.see(two.Page("/my/").Text(), "0.00 EUR Account "+two.number+" · Your service is blocked.")
	w.see(me.SubmitPage("/my/promise", "amount", "30.01").Text(), "more than you can promise")
	for range 2 {
		w.redirect(me.SubmitPage("/my/promise", "amount", "25", "_key", "once"))
	}
	me.Refused(http.StatusConflict, post, me.route+"/promised-payment", object{"amount": "5"})
	var s wallet.Standing
	if me.Get(me.route, &s); s.Available != "25.00" || s.Balance != "0.00" || s.MayPromise != "" || s.Services[0].State == "blocked" {
		w.T.Errorf("%+v", s)
	}
	w.see(testkit.NewClient(w.T, w.URL, "").Do(get, "/my/blocked?mac=1&nas=2", "", nil).Body, "Sign in and pay")
}

func (w walletWorld) card() {
	me := w.customer("clara", "")
	older, v := w.issue(me.ids.Customer, me.ids.Account), w.issue(me.ids.Customer, me.ids.Account)
	w.see(me.Page("/my/invoices").Text(), v.Number, "Unpaid")
	w.see(me.Page("/my/invoices/"+v.ID).Body, "Installation", "/lines/2/dispute")
	w.see(me.Page("/my/invoices/"+v.ID+"/pdf").Body, "%PDF")

	agent := w.site.View(w.User("agent", "admin"), me.ids.Customer)
	w.see(agent.Page("/my/").Text(), "−90.00 EUR")
	agent.Refused(http.StatusForbidden, post, me.route+"/card-payments", object{"amount": "1"})

	form := "/my/pay?invoice=" + v.ID
	page := me.Page(form)
	w.see(page.Body+page.Header.Get("Content-Security-Policy"), `value="45.00"`, "form-action 'self' https:")
	w.see(me.SubmitPage(form, "amount", "1.001").Text(), "too many decimals")
	hosted := w.redirect(me.SubmitPage(form, "amount", "45,00", "_key", "once"))
	if again := w.redirect(me.SubmitPage(form, "amount", "45,00", "_key", "once")); again != hosted {
		w.T.Errorf("a second click opened %s after %s", again, hosted)
	}
	w.see(me.Page(w.atGateway(hosted, "decline=1")).Text(), "The card was declined")
	w.wantBalance(me, "-90.00")
	back := w.atGateway(hosted, "")
	w.see(me.Page(back).Text(), "Payment received")
	w.wantBalance(me, "-45.00")
	var first, second api.List[wallet.Bill]
	me.Get("/my/api/invoices?limit=1", &first)
	me.Get("/my/api/invoices?after="+first.Next, &second)
	if first.Items[0].State != "paid" || len(second.Items) != 1 || second.Items[0].ID != older.ID || second.Items[0].Open != "45.00" {
		w.T.Errorf("want only the named invoice paid: %+v, %+v", first, second)
	}
	w.see(me.Page("/my/autopay").Text(), "Make one payment now")

	for range 20 {
		me.Post(me.route+"/card-payments", object{"amount": "1"}, nil)
	}
	w.see(me.Refused(http.StatusConflict, post, me.route+"/card-payments", object{"amount": "1"}).Message, "too many")
}

func (w walletWorld) voucher() {
	me := w.customer("dina", "")
	w.Post("/v1/voucher-batches", object{"name": "Ten", "size": 2, "amount": "10.00", "expires": time.Now().AddDate(1, 0, 0).Format(time.DateOnly)}, nil)
	codes := regexp.MustCompile(`\d{4}-\d{4}-\d{4}-\d{4}`).FindAllString(w.Do(post, "/v1/voucher-batches/1/issue", "", object{}).Body, 2)
	for range 2 {
		w.redirect(me.SubmitPage("/my/voucher", "code", codes[0], "_key", "once"))
	}
	w.see(me.SubmitPage("/my/voucher", "code", codes[0]).Text(), "already been redeemed. Use another")
	w.see(me.Page("/my/payments").Text(), "Voucher", "10.00 EUR")

	// Five guesses at each of four accounts use up the customer's twenty.
	for i := range 4 {
		id := fmt.Sprint("dina-", i)
		w.Post("/v1/accounts", object{"id": id, "customer": me.ids.Customer, "currency": "EUR"}, nil)
		for range 5 {
			me.Refused(http.StatusBadRequest, post, "/my/api/accounts/"+id+"/vouchers", object{"code": "0000000000000000"})
		}
	}
	me.Refused(http.StatusTooManyRequests, post, me.route+"/vouchers", object{"code": codes[1]})
	w.wantBalance(me, "10.00")
	other := w.customer("dora", "")
	other.Post(other.route+"/vouchers", object{"code": codes[1]}, nil)
}

func (w walletWorld) transfer() {
	me, friend := w.customer("emil", "20.00"), w.customer("fatima", "")
	me.Post(me.route+"/promised-payment", object{"amount": "30"}, nil)
	refusal := func(to, amount string) string {
		return me.Refused(http.StatusBadRequest, post, me.route+"/transfers/preview", object{"to": to, "amount": amount}).Message
	}
	w.see(refusal(friend.number, "20.01"), "only your own money")
	w.see(refusal(friend.number, "-1"), "not an amount")
	w.see(refusal("fatima", "1"), "not an account number")
	w.see(refusal(me.number, "1"), "cannot be sent")
	w.see(refusal(fmt.Sprint(normal.WithCheckDigit(987654321)), "1"), "cannot be sent")

	submit := func(more ...string) testkit.Page {
		return me.SubmitPage("/my/transfer", append(more, "to", friend.number, "amount", "15", "_key", "once")...)
	}
	w.see(submit().Text(), "Send 15.00 EUR", "Balance after 5.00 EUR")
	code := w.site.NextCode(me.Phone)
	w.see(submit("_step", "confirm", "code", "").Text(), "Send 15.00 EUR", "Correct the marked fields")
	shown := me.Do(post, me.route+"/transfers/preview", "", object{"to": friend.number, "amount": "1"}).Body
	for range 2 {
		w.redirect(submit("_step", "confirm", "code", code))
	}
	w.see(refusal(friend.number, "5.01"), "only your own money")
	var all wallet.Transfers
	if me.Get(me.route+"/transfers", &all); all.Most != "5.00" || len(all.Recent) != 1 || all.Recent[0].State != "pending" {
		w.T.Fatalf("%+v", all)
	}

	done := journal.Entry{Kind: journal.KindOrder, Account: me.ids.Account, Subscription: me.ids.Subscription, Detail: "executed",
		Ref: w.Text(`SELECT id FROM orders WHERE account = $1 AND action = 'transfer'`, me.ids.Account)}
	debit := done
	debit.Kind, debit.Bucket, debit.Unit, debit.Amount, debit.Detail = journal.KindOrderDebit, me.ids.Account+"/cash", "EUR", 15*money.Micro, friend.ids.Account
	w.book(debit, done)
	w.wantBalance(me, "5.00")
	w.wantBalance(friend, "15.00")
	shown += me.Do(get, me.route+"/transfers", "", nil).Body + me.Do(get, me.route+"/expenses?period=since-payment", "", nil).Body
	if w.see(shown, `"done"`, "transfer_out"); strings.Contains(shown, "Customer fatima") || strings.Contains(shown, friend.ids.Account) {
		w.T.Errorf("the sender learns about the recipient: %s", shown)
	}
}

func (w walletWorld) branches() {
	w.company()
	v := w.issue("hq", "a-york")
	head, york := w.site.SignIn("hq"), w.site.SignIn("york")
	w.see(head.Page("/my/").Text(), "Acme bath", "Acme leeds", "−45.00 EUR")
	w.see(head.Page("/my/accounts/a-york").Text(), "You owe 45.00 EUR")
	w.see(head.Page("/my/pay").Text(), "Choose an account", "Acme york")
	w.see(head.Page("/my/invoices").Text(), v.Number)
	w.see(york.Page("/my/").Text(), "This account has no active service.")
	w.see(york.Page("/my/transfer").Text(), "no active service, so it cannot send money")
	w.see(york.Page("/my/invoices").Text(), "no invoices yet")
	york.Refused(http.StatusNotFound, get, "/my/api/invoices/"+v.ID, nil)
	york.Refused(http.StatusNotFound, get, "/my/api/accounts/a-bath", nil)
}

func (w walletWorld) autopay() {
	me := w.customer("gleb", "")
	runAfter := func(d time.Duration, balance string) {
		w.T.Helper()
		w.Pass(d)
		w.Post("/v1/card-payment-runs", object{}, nil)
		w.Await("the run is done", func() bool {
			return w.Text(`SELECT count(*)::TEXT FROM jobs WHERE kind LIKE 'cards.%' AND state <> 'done'`) == "0"
		})
		w.wantBalance(me, balance)
	}
	w.see(me.SubmitPage("/my/autopay", "amount", "20", "top_up_below", "10").Text(), "Tick this box")
	w.see(me.SubmitPage("/my/autopay", "amount", "20", "top_up_below", "21", "consent", "true").Text(), "would not reach")
	w.atGateway(w.redirect(me.SubmitPage("/my/autopay", "amount", "20", "top_up_below", "10", "consent", "true")), "")
	w.see(me.Page("/my/autopay").Text(), "We charge 20.00 EUR when your balance is below 10.00 EUR")
	runAfter(24*time.Hour, "20.00")
	w.charge(me, "35.00")
	runAfter(0, "5.00")
	runAfter(time.Hour, "5.00")

	w.site.SwitchOff(portal.AutoPay)
	me.Client = w.site.SignIn(me.ids.Customer)
	me.Refused(http.StatusConflict, post, me.route+"/card-payments", object{"amount": "5", "autopay": true})
	w.redirect(me.SubmitPage("/my/autopay", "stop", "true"))
	runAfter(24*time.Hour, "5.00")
}
