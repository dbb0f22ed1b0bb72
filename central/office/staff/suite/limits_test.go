package suite_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/staff/inbox"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

type object = map[string]any

// limitsWorld is one centre for all cases. Each case has users and accounts of its own.
type limitsWorld struct {
	*testkit.World
	t *testing.T
}

//meridian:deep
//meridian:norace
func TestAmountLimits(t *testing.T) {
	c := testkit.StartAt(t, time.Date(2041, time.March, 5, 12, 0, 0, 0, time.UTC))
	for _, run := range []func(limitsWorld){
		requestsAddUp, simultaneousRequests, ordinaryDay, givingOverManyAccounts, statementsAreLimited, vouchersAreLimited,
		creditIsLimited, everyRouteWaits, undeclaredRouteWaits, limitsWithoutTheirPermission,
	} {
		run(limitsWorld{c, t})
	}
}

func (w limitsWorld) account(login string) string {
	return w.Subscriber(login, login, "north", "").Account
}

func (w limitsWorld) approve(id string) {
	w.Post("/v1/proposals/decide", decision(id, "approved"), nil)
}

func (w limitsWorld) accounts(prefix string, n int) (ids []string) {
	var rows []object
	for i := range n {
		rows = append(rows, object{"name": "N", "login": fmt.Sprint(prefix, i), "password": "secret", "region": "north", "offering": "home"})
	}
	for _, s := range w.Import(rows...) {
		ids = append(ids, s.Account)
	}
	return ids
}

// statement imports lines of "amount,text", and returns the transactions.
func (w limitsWorld) statement(by *testkit.Client, lines ...string) []bank.Line {
	file := "date,amount,text\n2041-03-05," + strings.Join(lines, "\n2041-03-05,") + "\n"
	var made bank.Import
	by.Post("/v1/bank/imports", object{"name": "s.csv", "content": base64.StdEncoding.EncodeToString([]byte(file)), "start": true}, &made)
	w.Await("the import", func() bool {
		w.Get("/v1/bank/imports/"+made.ID, &made)
		return made.State == bank.Done
	})
	var list api.List[bank.Line]
	w.Get("/v1/bank/imports/"+made.ID+"/transactions", &list)
	return list.Items
}

// named is how a transfer names an account.
func (w limitsWorld) named(account string) string {
	return "account " + w.Text(`SELECT number::TEXT FROM accounts WHERE id = $1`, account)
}

func (w limitsWorld) voucher(amount string) string {
	var b vouchers.Batch
	var issued vouchers.IssuedBatch
	w.Post("/v1/voucher-batches", batch(amount, 1), &b)
	w.Post(fmt.Sprint("/v1/voucher-batches/", b.Number, "/issue"), nil, &issued)
	return issued.Cards[0].Code
}

func batch(amount string, size int) string {
	return fmt.Sprintf(`{"name":"V","amount":%q,"size":%d,"expires":"2099-01-01"}`, amount, size)
}

func adjustment(kind, amount string) string {
	return fmt.Sprintf(`{"kind":%q,"amount":%q,"reason":"test"}`, kind, amount)
}

func requestsAddUp(w limitsWorld) {
	agent, s := w.User("adder", access.Agent), w.Subscriber("Anna", "adds-up", "north", "")
	for range 2 { // a retry is not counted again
		w.Want("201", agent.Do(post, "/v1/deposits", "first", deposit(s.Account, "150")).Status)
	}
	for range 2 { // nor is a payment that its channel repeats
		agent.Post("/v1/deposits", object{"account": s.Account, "amount": "30", "method": "card", "channel": "shop", "channel_payment_id": "1"}, nil)
	}
	var limits struct{ Left map[string]string }
	agent.Get("/v1/accounts/"+s.Account+"/limits", &limits)
	w.Want("20.00", limits.Left["payments:take"])

	id := ask(w.t, agent, "/v1/cash/receipts", "", `{"account":"`+s.Account+`","amount":"20.01","open_shift":true}`)
	w.Contains(w.Page(agent, "/console/approvals/"+id).Text(), "Already booked that day", "180.00")
	w.approve(id)
	agent.Post("/v1/deposits", deposit(s.Account, "20"), nil) // an approved amount uses none of the limit
	for i := range 9 {                                        // equal requests would wait only once
		ask(w.t, agent, "/v1/deposits", "", deposit(s.Account, fmt.Sprint(200-i)))
	}
	expectBalance(w.t, w.World, s.Account, "220.01")

	w.Pass(24 * time.Hour)
	agent.Post("/v1/deposits", deposit(s.Account, "200"), nil)
	w.Equal("rows kept", w.Number(`SELECT count(*) FROM staff_day_totals WHERE staff = $1`, agent.Principal.ID), int64(1))
}

func simultaneousRequests(w limitsWorld) {
	agent, account := w.User("racer", access.Agent), w.account("raced")
	var wg sync.WaitGroup
	for range 10 {
		wg.Go(func() {
			got := agent.Do(post, "/v1/deposits", "", deposit(account, "100"))
			waits := got.Status == http.StatusAccepted || strings.Contains(got.Body, "already waits for approval")
			if got.Status != http.StatusCreated && !waits {
				w.t.Errorf("a simultaneous payment: %+v", got)
			}
		})
	}
	wg.Wait()
	expectBalance(w.t, w.World, account, "200.00")
}

func ordinaryDay(w limitsWorld) {
	cashier, finance := w.User("busy", access.Cashier), w.User("daily", access.Finance)
	var lines []string
	for _, account := range w.accounts("queue", 100) {
		w.Want("201", cashier.Do(post, "/v1/cash/receipts", "", object{"account": account, "amount": "900", "open_shift": true}).Status)
		lines = append(lines, "2500.00,"+w.named(account))
	}
	booked := w.statement(finance.Client, lines...)
	w.Equal("lines", len(booked), 100)
	for _, l := range booked {
		w.Want("credited", l.State)
	}
	w.Want("201", w.Do(post, "/v1/deposits", "", deposit(w.account("of-the-admin"), "9000000")).Status)
}

func givingOverManyAccounts(w limitsWorld) {
	finance, accounts := w.User("giver", access.Finance), w.accounts("friend", 11)
	for _, account := range accounts[:10] {
		w.Want("201", finance.Do(post, "/v1/accounts/"+account+"/adjustments", "", adjustment("manual_credit", "10000")).Status)
	}
	last := "/v1/accounts/" + accounts[10] + "/adjustments"
	var a inbox.Approval
	w.Get("/v1/approvals/"+ask(w.t, finance, last, "", adjustment("manual_credit", "1")), &a)
	w.Contains(a.Says[1], "100000.00 over all accounts")
	w.Want("201", finance.Do(post, last, "", adjustment("manual_charge", "1")).Status)
}

func statementsAreLimited(w limitsWorld) {
	finance, large, split := w.User("importer", access.Finance), w.account("large"), w.account("split")
	lines := w.statement(finance.Client, "5000000.00,"+w.named(large), "60000.00,"+w.named(split), "60001.00,"+w.named(split))
	w.Want("over_limit credited over_limit", lines[0].Reason, lines[1].State, lines[2].Reason)
	w.Want("over_limit", w.statement(finance.Client, "60002.00,"+w.named(split))[0].Reason)
	ask(w.t, finance, "/v1/deposits", "", deposit(split, "40000.01"))
	expectBalance(w.t, w.World, large, "0.00")

	line := "/v1/bank/transactions/" + lines[0].ID
	id := ask(w.t, finance, line+"/assign", "", `{"parts":[{"account":"`+large+`"}]}`)
	w.User("peer", access.Finance).Refused(403, post, "/v1/proposals/decide", decision(id, "approved"))
	w.approve(id)
	expectBalance(w.t, w.World, large, "5000000.00")
	w.approve(ask(w.t, finance, line+"/undo", "", "{}"))
	expectBalance(w.t, w.World, large, "0.00")
}

func vouchersAreLimited(w limitsWorld) {
	finance, account := w.User("printer", access.Finance), w.account("redeemer")
	ask(w.t, finance, "/v1/voucher-batches", "", batch("900000", 1))
	ask(w.t, finance, "/v1/voucher-batches", "", batch("3689348815", 5000)) // the product wraps around in 64 bits
	w.Want("201", finance.Do(post, "/v1/voucher-batches", "", batch("20", 5000)).Status)
	sent := w.SubmitPage(finance, "/console/vouchers/new", "_key", "k", "name", "V", "amount", "1", "currency", "EUR", "size", "1", "expires", "2099-01-01")
	w.Want("/console/vouchers", sent.Header.Get("Location"))
	w.Contains(w.Page(finance, "/console/approvals/mine").Text(), "Create vouchers worth")

	code := w.voucher("900000")
	id := ask(w.t, finance, "/v1/vouchers/redeem", "", fmt.Sprintf(`{"account":%q,"code":%q}`, account, code))
	var a inbox.Approval
	w.Get("/v1/approvals/"+id, &a)
	w.Lacks(w.Text(`SELECT encode(body, 'escape') FROM proposals WHERE id = $1`, id), code)
	finance.Refused(400, post, "/v1/vouchers/redeem", object{"account": account, "code": a.Request.Note}) // a serial number is no code
	expectBalance(w.t, w.World, account, "0.00")
	w.approve(id)
	expectBalance(w.t, w.World, account, "900000.00")
}

func creditIsLimited(w limitsWorld) {
	finance, limit := w.User("lender", access.Finance), "/v1/accounts/"+w.account("borrower")+"/credit-limit"
	w.approve(ask(w.t, finance, limit, "", `{"amount":"9000000"}`))
	for _, amount := range []string{"8000000", "8060000", "0"} { // only a rise counts
		w.Want("201", finance.Do(post, limit, "", object{"amount": amount}).Status)
	}
	ask(w.t, finance, limit, "", `{"amount":"40001"}`)

	// The class's default grows while the request waits.
	class := func(limit string) {
		finance.Post("/v1/credit-classes", object{"id": "vip", "name": "VIP", "limit": limit, "promise_days": 0, "promise_interval_days": 0}, nil)
	}
	class("50000")
	id := ask(w.t, finance, limit, "", `{"class":"vip"}`)
	class("9000000")
	w.Refused(409, post, "/v1/proposals/decide", decision(id, "approved"))
}

// everyRouteWaits sends each request as a user whose limits are zero, and then approves it.
func everyRouteWaits(w limitsWorld) {
	limits := object{}
	for _, p := range access.LimitedPermissions() {
		limits[string(p)] = "0"
	}
	w.Post("/v1/roles", object{"name": "trainee", "permissions": access.AllPermissions(), "limits": limits}, nil)
	trainee, s, other := w.User("trainee", "trainee"), w.Subscriber("Rita", "routes", "north", "500"), w.account("receiver")
	trainee.Post("/v1/cash/shifts", `{"float":[{"amount":"100","currency":"EUR"}]}`, nil)
	w.Post("/v1/dealers", `{"code":"SHOP","name":"Shop","currency":"EUR","rules":[]}`, nil)
	w.Post("/v1/accounts/"+other+"/credit-limit", `{"amount":"100"}`, nil)
	w.Post("/v1/accounts/"+other+"/adjustments", adjustment("manual_charge", "50"), nil)
	var issued struct{ ID string }
	w.Post("/v1/accounts/"+other+"/invoices", nil, &issued)
	debit := w.statement(w.Client, "-3.00,Reversal of a payment")[0]
	w.Post("/v1/bank/transactions/"+debit.ID+"/undo", nil, nil)

	fill := strings.NewReplacer("ACCOUNT", s.Account, "OTHER", other, "PAYMENT", s.Payment, "SUBSCRIPTION", s.Subscription,
		"INVOICE", issued.ID, "DEBIT", debit.ID, "CODE", w.voucher("5"))
	for _, r := range [][2]string{
		{"/v1/deposits", `{"account":"ACCOUNT","amount":"5","method":"card","channel":"web","channel_payment_id":"1"}`},
		{"/v1/deposits/reverse", `{"channel":"web","channel_payment_id":"1","reason":"r"}`},
		{"/v1/chargebacks", `{"payment":"PAYMENT","amount":"1","reason":"r"}`},
		{"/v1/bank/transactions/DEBIT/reverse", `{"payment":"PAYMENT"}`},
		{"/v1/cash/receipts", `{"account":"ACCOUNT","amount":"5"}`},
		{"/v1/cash/payouts", `{"account":"ACCOUNT","amount":"1","reason":"r"}`},
		{"/v1/payouts", `{"account":"ACCOUNT","amount":"1","reason":"r"}`},
		{"/v1/orders", `{"subscription":"SUBSCRIPTION","action":"debit","amount":"1","reason":"r"}`},
		{"/v1/orders", `{"subscription":"SUBSCRIPTION","action":"transfer","amount":"1","to":"OTHER"}`},
		{"/v1/voucher-batches", batch("1", 1)},
		{"/v1/vouchers/redeem", `{"account":"ACCOUNT","code":"CODE"}`},
		{"/v1/credit-classes", `{"id":"kind","name":"Kind","limit":"10","promise_amount":"10","promise_days":3,"promise_interval_days":1}`},
		{"/v1/accounts/ACCOUNT/credit-limit", `{"class":"kind"}`},
		{"/v1/accounts/ACCOUNT/promised-payment", `{"amount":"5"}`},
		{"/v1/accounts/ACCOUNT/adjustments", adjustment("manual_credit", "1")},
		{"/v1/accounts/ACCOUNT/adjustments", adjustment("manual_charge", "1")},
		{"/v1/accounts/OTHER/adjustments", adjustment("write_off", "1")},
		{"/v1/invoices/INVOICE/credit-notes", `{"amount":"1","reason":"r"}`},
		{"/v1/invoices/INVOICE/debit-notes", `{"amount":"1","reason":"r"}`},
		{"/v1/invoices/INVOICE/write-off", `{"reason":"r"}`},
		{"/v1/dealers/SHOP/corrections", `{"amount":"1","reason":"r"}`},
	} {
		w.approve(ask(w.t, trainee, fill.Replace(r[0]), "", fill.Replace(r[1])))
	}
	// Imports hold passwords, so they are refused.
	trainee.Refused(403, post, "/v1/imports/subscribers",
		`{"rows":[{"name":"N","login":"i","password":"secret","region":"north","offering":"home","balance":"1"}]}`)
}

func undeclaredRouteWaits(w limitsWorld) {
	account := w.account("new-feature")
	api.Post(w.Env.API, api.Op{Path: "/v1/gifts", ID: "give", Summary: "Give", Permission: access.CustomersWrite, Scope: api.Shared},
		func(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (struct{}, error) {
			_, err := w.Env.Core.Payments.DepositsTx(ctx, tx,
				[]payments.Deposit{{Key: c.Key, Account: account, Amount: 201 * money.Micro, Currency: "EUR",
					Method: "gift"}})
			return struct{}{}, err
		})
	ask(w.t, w.User("early-adopter", access.Agent), "/v1/gifts", "", "{}")
	expectBalance(w.t, w.World, account, "0.00")
}

// The payment limit binds a role that cannot take payments but can create their value, and nobody with a limit can
// make such a role without one.
func limitsWithoutTheirPermission(w limitsWorld) {
	w.Post("/v1/roles", `{"name":"risk","permissions":["credit:write","money:read","staff:manage"],"limits":{"payments:take":"10"}}`, nil)
	risk := w.User("risk", "risk")
	ask(w.t, risk, "/v1/accounts/"+w.account("risky")+"/credit-limit", "", `{"amount":"11"}`)
	risk.Refused(403, post, "/v1/roles", `{"name":"free","permissions":["credit:write"]}`)
}

func TestAPriceChangeNeedsASecondPersonWhereThereIsOne(t *testing.T) {
	c := testkit.Start(t)
	home, _, _ := strings.Cut(testkit.Offerings, "---")
	plan := func(changes ...string) string { return strings.NewReplacer(changes...).Replace(home) }
	publish := func(by *testkit.Client, changes ...string) string {
		var out proposed
		by.Post("/v1/offerings?cancel_scheduled=true", plan(changes...), &out)
		return out.Proposal.ID
	}
	marketer := c.User("marketer", access.Marketer)
	c.Equal("without subscribers", publish(marketer.Client, "20.00", "25.00"), "")
	account := c.Subscriber("Anna", "anna", "north", "").Account
	c.Equal("by the only user who could approve", publish(c.Client), "")
	c.Equal("a new name and speed", publish(marketer.Client, "Home 100", "Home 200", "100Mbit", "200Mbit"), "")

	id := publish(marketer.Client, "20.00", "200.00", "overrun:", "valid_from: 2099-01-01T00:00:00Z\noverrun:")
	c.Contains(c.Do(get, "/v1/approvals/"+id, "", nil).Body, "changes what existing subscribers pay: home")
	marketer.Refused(403, post, "/v1/proposals/decide", decision(id, "approved"))
	c.Post("/v1/proposals/decide", decision(id, "approved"), nil)
	if publish(marketer.Client, "20.00", "200.00") == "" {
		t.Error("a marketer alone brought an approved price forward")
	}

	var draft struct {
		ID       string
		Proposal string `json:"proposal_id"`
		Revision int
	}
	marketer.Post("/v1/catalog/drafts", object{"yaml": plan("20.00", "300.00"), "based_on": "home", "new_version": true}, &draft)
	marketer.Post("/v1/catalog/drafts/"+draft.ID+"/publish", object{"revision": draft.Revision, "cancel_scheduled": true}, &draft)
	if draft.Proposal == "" {
		t.Error("a marketer alone published a draft with a new price")
	}

	c.Post("/v1/accounts/"+account+"/credit-limit", `{"amount":"100"}`, nil)
	finance := c.User("finance", access.Finance)
	c.Post("/v1/proposals/decide", decision(ask(t, finance, "/v1/billing/tax/net-prices", "", `{"offering":"home","net":true}`), "approved"), nil)

	c.User("second", access.Admin)
	if publish(c.Client, "20.00", "21.00") == "" {
		t.Error("one of two admins changed a price alone")
	}
	c.Post("/v1/users/second/disable", nil, nil)
	c.Equal("after the second admin has left", publish(c.Client, "20.00", "21.00"), "")
}
