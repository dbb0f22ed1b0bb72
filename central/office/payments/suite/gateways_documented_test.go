package suite_test

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/gateways"
	"meridian/internal/pure/money"
)

// Each step is a way in which the real gateways are stricter or less reliable than a simple stand-in.
//
//meridian:deep
func TestGatewaysAsDocumented(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	f.poll(0)
	step(t, f.World, "health and errors", func(*testing.T) { f.health() })
	step(t, f.World, "receipts", func(*testing.T) { f.receipts() })
	step(t, f.World, "contacts", func(*testing.T) { f.contacts() })
	step(t, f.World, "cards only", func(*testing.T) { f.cardsOnly() })
	step(t, f.World, "checkouts expire", func(*testing.T) { f.expiry() })
	step(t, f.World, "a removed card stays removed", func(*testing.T) { f.removedCard() })
	step(t, f.World, "minimum", func(*testing.T) { f.minimum() })
	step(t, f.World, "lost webhooks", func(*testing.T) { f.lostWebhooks() })
	step(t, f.World, "charges without an outcome", func(*testing.T) { f.withoutOutcome() })
}

func (f cardsWorld) wantHealth(id, health string, lastError ...string) {
	f.T.Helper()
	var list api.List[gateways.CardGateway]
	f.Get("/v1/card-gateways", &list)
	g := list.Items[slices.IndexFunc(list.Items, func(g gateways.CardGateway) bool { return g.ID == id })]
	f.Equal("the health of "+id+" after "+g.LastError, g.Health, health)
	f.Contains(g.LastError, lastError...)
	f.Lacks(g.LastError, "wrong_key")
}

func (f cardsWorld) test(id string) (out gateways.CardGatewayTest) {
	f.T.Helper()
	f.Post("/v1/card-gateways/"+id+"/test", body{}, &out)
	return out
}

// link creates a payment link, and returns its page.
func (f cardsWorld) link(account string, request body) string {
	f.T.Helper()
	var l gateways.PaymentLink
	f.Post("/v1/accounts/"+account+"/payment-links", request, &l)
	return f.URL + strings.TrimPrefix(l.URL, publicURL)
}

func (f cardsWorld) health() {
	f.wantHealth("paymob", "unused")
	for _, c := range [][4]string{
		{"stripe", "secret_key", "wrong_key", "status 401, invalid_request_error: check the keys"},
		{"yookassa", "secret_key", "wrong_key", "invalid_credentials, parameter Authorization"},
		{"paymob", "merchant_id", "78", "No such integration"}, {"paymob", "api_key", "wrong_key", "API key"},
	} {
		f.setUp(c[0], body{c[1]: c[2]})
		f.Contains(f.test(c[0]).Error, c[3])
		f.wantHealth(c[0], "failing", c[3])
		f.setUp(c[0], nil)
		f.Want("{true }", f.test(c[0]))
		f.wantHealth(c[0], "working")
	}
	f.Want("0", f.Number(`SELECT count(*) FROM payments`))

	f.wantStatus(http.StatusBadRequest, f.URL+"/public/gateways/stripe", "{}")
	admin := f.User("boss", access.Admin)
	f.Want("303", f.SubmitPage(admin, "/console/card-gateways/stripe/test").Status)
	f.Contains(f.Page(admin, "/console/card-gateways").Text(), "Health", "Failing", "Working", "Last error", "signature", "Test")
	f.stripe("customer.created", body{})
	f.wantHealth("stripe", "working", "signature")
}

func (f cardsWorld) receipts() {
	f.account("rub", "RUB")
	f.api.with(func() { f.api.receipts = true })
	f.wantStatus(http.StatusServiceUnavailable, f.link("rub", body{"gateway": "yookassa", "amount": "100"}), "pay=1")
	f.poll(0)
	f.wantHealth("yookassa", "failing", "status 400, invalid_request, parameter receipt", "receipt_vat")
	f.Contains(f.test("yookassa").Error, "receipts switched on")

	f.setUp("yookassa", body{"receipt_vat": "22", "tax_system": "1"})
	number := f.issueLines("rub", "RUB", invoices.Line{Amount: 610 * money.Micro, TaxCode: "STD", TaxRate: 220_000}, invoices.Line{Amount: 90 * money.Micro})
	for amount, want := range map[string]string{
		"700":  "[610.00 11 full_payment 90.00 1 full_payment]",
		"350":  "[305.00 11 full_payment 45.00 1 full_payment]",
		"1000": "[300.00 12 full_prepayment 610.00 11 full_payment 90.00 1 full_payment]",
	} {
		_, hosted := f.checkout("rub", body{"gateway": "yookassa", "invoice": number, "amount": amount})
		var receipt map[string]any
		f.api.with(func() { receipt = f.api.objects["/v3/payments/"+path.Base(hosted)]["receipt"].(map[string]any) })
		var items []string
		for _, item := range receipt["items"].([]any) {
			i := item.(map[string]any)
			items = append(items, fmt.Sprintf("%s %v %s", i["amount"].(map[string]any)["value"], i["vat_code"], i["payment_mode"]))
		}
		slices.Sort(items)
		f.Equal("the items of "+amount, items, want)
		f.Want("map[email:rub@example.com phone:201001234567] 1", receipt["customer"], receipt["tax_system_code"])
	}
	f.wantHealth("yookassa", "working")
}

// paymobOrder opens a checkout of 250.00 EGP, and returns the id of its order.
func (f cardsWorld) paymobOrder(account string) int {
	_, hosted := f.checkout(account, body{"gateway": "paymob", "amount": "250"})
	_, rest, _ := strings.Cut(hosted, "clientSecret=")
	order, _ := strconv.Atoi(strings.Split(rest, "&")[0])
	return order
}

func (f cardsWorld) contacts() {
	f.account("egp", "EGP")
	order := f.paymobOrder("egp")
	f.api.with(func() {
		sent := f.api.intentions[order-firstOrder]
		f.Want("map[email:egp@example.com first_name:Nile last_name:Trade Co phone_number:+201001234567] 25000", sent["billing_data"], sent["amount"])
	})
	f.Post("/v1/customers", body{"id": "c-mute", "kind": "individual", "name": "Mute"}, nil)
	f.Post("/v1/accounts", body{"id": "mute", "customer": "c-mute", "currency": "EGP"}, nil)
	for gateway, want := range map[string]string{"paymob": "phone number", "yookassa": "e-mail address"} {
		f.Contains(f.Refused(http.StatusConflict, post, "/v1/accounts/mute/payment-links", body{"gateway": gateway, "amount": "5"}).Message, want)
	}
}

func (f cardsWorld) cardsOnly() {
	f.account("ideal", "EUR")
	_, hosted := f.checkout("ideal", body{"gateway": "stripe", "amount": "5", "save_card": true})
	f.api.with(func() {
		sent := f.api.sessions[len(f.api.sessions)-1]
		f.Want("card false", sent.Get("payment_method_types[0]"), sent.Has("payment_method_types[1]"))
		f.Lacks(sent.Encode(), "Nile", "4567")
	})
	paid := intent("pi_ideal", hosted, 500, "eur")
	paid["payment_method_types"] = []string{"card", "ideal"} // a checkout of an earlier version
	f.stripe(succeeded, paid)
	f.Want("5.00 true", f.balance("ideal"), f.cards("ideal").SavedCard == nil)
}

func (f cardsWorld) wantClosed(want string, pages ...string) {
	f.T.Helper()
	f.settle()
	var got []bool
	f.api.with(func() {
		for _, hosted := range pages {
			got = append(got, f.api.closed[path.Base(hosted)])
		}
	})
	f.Equal("expired checkouts", got, want)
}

func (f cardsWorld) expiry() {
	f.account("close", "EUR")
	link, cancelled := f.checkout("close", body{"gateway": "stripe", "amount": "5"})
	_, other := f.checkout("close", body{"gateway": "stripe", "amount": "6"})
	f.Post("/v1/accounts/close/payment-links/"+path.Base(link)+"/cancel", body{}, nil)
	f.wantClosed("[true false]", cancelled, other)

	request := body{"gateway": "stripe", "invoice": f.issue("close", 40), "save_card": true}
	link, replaced := f.checkout("close", request)
	_, _, paid := send(link, "pay=1") // without saving the card
	_, twin := f.checkout("close", request)
	f.wantClosed("[true false false]", replaced, paid, twin)
	f.stripe(succeeded, intent("pi_close", paid, 4000, "eur"))
	f.wantClosed("[true false]", twin, other)

	_, inCash := f.checkout("close", body{"gateway": "stripe", "invoice": f.issue("close", 20)})
	f.Post("/v1/deposits", body{"account": "close", "amount": "20", "method": "cash"}, nil)
	f.Await("the invoice is paid", func() bool { return len(f.cards("close").Invoices) == 0 })
	f.poll(0)
	f.wantClosed("[true false]", inCash, other)
}

// withCard opens an account with a saved card and no balance.
func (f cardsWorld) withCard(account string) {
	f.account(account, "EUR")
	_, hosted := f.checkout(account, body{"gateway": "stripe", "invoice": f.issue(account, 10), "save_card": true})
	f.stripe(succeeded, intent("pi_"+account, hosted, 1000, "eur"))
}

func (f cardsWorld) removedCard() {
	f.withCard("removed")
	_, hosted := f.checkout("removed", body{"gateway": "stripe", "amount": "5", "save_card": true})
	f.Post("/v1/accounts/removed/saved-card/remove", body{}, nil)
	f.stripe(succeeded, intent("pi_later", hosted, 500, "eur"))
	f.Want("5.00 true", f.balance("removed"), f.cards("removed").SavedCard == nil)
}

func (f cardsWorld) minimum() {
	const cent = money.Micro / 100
	f.withCard("small")
	number := f.issueLines("small", "EUR", invoices.Line{Amount: 30 * cent})
	got := f.Refused(http.StatusBadRequest, post, "/v1/accounts/small/payment-links", body{"gateway": "stripe", "invoice": number})
	f.Want("amount give at least 0.50 EUR", got.Field, got.Remedy)
	f.chargeCards()
	f.Want("1", len(f.cards("small").Links))
	f.Contains(f.Page(f.User("clerk", access.Admin), "/console/customers/c-small/card-payments").Text(), "is added to the next charge")
	f.issue("small", 20)
	f.chargeCards()
	f.Want("20.30", f.cards("small").Links[0].Amount)
	f.want("small", "0.00")

	// The minimum of a currency that Stripe converts is known only from its refusal.
	f.api.with(func() { f.api.least["eur"] = 80 })
	status, text, _ := send(f.link("small", body{"gateway": "stripe", "amount": "0.70"}), "pay=1")
	f.Want("409 true", status, strings.Contains(text, "too small"))
	f.issueLines("small", "EUR", invoices.Line{Amount: 70 * cent})
	f.chargeCards()
	f.chargeCards()
	links := f.cards("small").Links
	f.Want("4 cancelled amount_too_small", len(links), links[0].State, links[0].Reason)
	f.issue("small", 5)
	f.chargeCards()
	f.want("small", "0.00")
	f.Want("0", f.Number(`SELECT count(*) FROM events WHERE kind = 'card.declined'`))
	f.wantHealth("stripe", "working")
}

func (f cardsWorld) lostWebhooks() {
	f.account("lost", "EUR")
	_, hosted := f.checkout("lost", body{"gateway": "stripe", "amount": "50"})
	f.api.event(f.Now(), succeeded, intent("pi_lost", hosted, 5000, "eur"))
	f.api.event(f.Now(), "refund.created", reversal("re_lost", "pi_lost", 2000))

	f.account("lost-rub", "RUB")
	_, page := f.checkout("lost-rub", body{"gateway": "yookassa", "amount": "700"})
	f.account("lost-egp", "EGP")
	order := f.paymobOrder("lost-egp")
	f.api.with(func() {
		f.api.objects["/v3/payments/"+path.Base(page)]["status"] = "succeeded"
		f.api.objects["/v3/refunds/r1"] = body{
			"id": "r1", "payment_id": path.Base(page), "status": "succeeded",
			"amount": body{"value": "200.00", "currency": "RUB"},
		}
		f.api.transactions[strconv.Itoa(order)] = paymobTransaction(order, 900000001, 900000001, 25000, 0)
		f.api.down = true
	})
	f.poll(4 * time.Hour)
	for _, id := range []string{"stripe", "yookassa", "paymob"} {
		f.wantHealth(id, "failing", "503")
	}
	f.api.with(func() { f.api.down = false })
	for range 2 { // the poll finds them, and then the webhooks come after all
		f.poll(0)
		f.wantBalance("lost", "30.00", "lost-rub", "500.00", "lost-egp", "250.00")
		f.stripe(succeeded, intent("pi_lost", hosted, 5000, "eur"))
		f.callback(http.StatusOK, paymobTransaction(order, 900000001, 900000001, 25000, 0))
	}
	for _, id := range []string{"stripe", "yookassa", "paymob"} {
		f.wantHealth(id, "working")
	}
	f.wantProblems("")
}

func (f cardsWorld) withoutOutcome() {
	f.withCard("slow")
	charge := func(fate string) (id, cancel string) {
		f.api.with(func() { f.api.next = fate })
		f.issue("slow", 30)
		f.chargeCards()
		id = f.cards("slow").Links[0].ID
		return id, "/v1/accounts/slow/payment-links/" + id + "/cancel"
	}
	state := func(id string) string {
		links := f.cards("slow").Links
		l := links[slices.IndexFunc(links, func(l gateways.PaymentLink) bool { return l.ID == id })]
		return strings.TrimSpace(l.State + " " + l.Reason)
	}
	id, cancel := charge("processing")
	f.poll(30 * time.Hour)
	f.Refused(http.StatusConflict, post, cancel, body{})
	f.chargeCards()
	f.Want("open processing 2", state(id), len(f.cards("slow").Links))
	f.api.with(func() { f.api.charges[id]["status"] = "succeeded" })
	f.poll(0)
	f.Want("paid 0.00", state(id), f.balance("slow"))

	id, cancel = charge("drop")
	f.poll(23 * time.Hour) // the search may still lag
	f.Want("unknown", state(id))
	f.Contains(f.Refused(http.StatusConflict, post, cancel, body{}).Message, "has not said")
	f.api.with(func() { f.api.next = "" })
	f.poll(2 * time.Hour)
	f.chargeCards()
	f.Want("cancelled 0.00", state(id), f.balance("slow"))

	id, cancel = charge("drop")
	f.api.with(func() { f.api.down = true })
	f.poll(30 * time.Hour)
	f.setUp("stripe", body{"disabled": true})
	f.Post(cancel, body{}, nil)
	f.Want("cancelled", state(id))
}

//meridian:deep
func TestBrowserCardGateways(t *testing.T) {
	f := startCards(t)
	f.api.with(func() { f.api.receipts = true })
	f.test("yookassa")
	b := f.Browser(access.Admin)
	b.Open("/console/card-gateways")
	b.See("Not used yet", "Failing", "receipts switched on")
	b.Click("Test")
	b.See("No money was moved.")
	b.Check("card-gateways")
	b.Click("yookassa")
	b.See("VAT of receipts")
	b.Check("card-gateway")
}
