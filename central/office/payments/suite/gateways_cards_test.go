package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

const succeeded = "payment_intent.succeeded"

func TestCardPayments(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	step(t, f.World, "a payment is booked once", func(*testing.T) { f.bookedOnce() })
	step(t, f.World, "reversals in any order", func(*testing.T) { f.reversals() })
	step(t, f.World, "amounts are checked", func(*testing.T) { f.amounts() })
	step(t, f.World, "YooKassa", func(*testing.T) { f.yooKassa() })
	step(t, f.World, "Paymob", func(*testing.T) { f.paymob() })
	step(t, f.World, "pages and the test gateway", func(*testing.T) { f.pages() })
	step(t, f.World, "automatic payments", func(*testing.T) { f.automatic() })
	step(t, f.World, "a stolen card", func(*testing.T) { f.stolen() })
	step(t, f.World, "top-ups", func(*testing.T) { f.topUps() })
	step(t, f.World, "production", func(*testing.T) { f.production() })
}

func (f cardsWorld) bookedOnce() {
	f.account("once", "EUR")
	link, hosted := f.checkout("once", body{"gateway": "stripe", "invoice": f.issue("once", 500)})
	if _, _, again := send(link, "pay=1"); again != hosted {
		f.T.Errorf("a second click opened %s after %s", again, hosted)
	}
	f.wantPage(link+"/return?success=true", "Waiting for confirmation")
	f.wantStatus(http.StatusBadRequest, f.URL+"/public/gateways/stripe",
		encode(body{"type": succeeded, "data": body{"object": intent("tr_1", hosted, 50000, "eur")}}))
	f.want("once", "-500.00 500.00")

	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { f.stripe(succeeded, intent("tr_1", hosted, 50000, "eur")) })
		wg.Go(func() { f.wantPage(link+"/return", "500.00") })
	}
	f.stripe("checkout.session.completed", body{"payment_status": "paid", "payment_intent": "tr_1", "amount_total": 50000, "currency": "eur",
		"metadata": body{"meridian_order": path.Base(hosted)}})
	wg.Wait()
	f.Pass(time.Hour)
	f.stripe(succeeded, intent("tr_1", hosted, 50000, "eur"))
	f.stripe("payment_intent.payment_failed", intent("tr_1", hosted, 0, "eur"))
	f.want("once", "0.00")
	f.wantPage(link+"/return", "Payment received")
	f.stripe(succeeded, intent("tr_2", hosted, 50000, "eur"))
	f.want("once", "500.00")
	if f.cards("once").SavedCard != nil {
		f.T.Error("a card was saved without an offer")
	}
}

func (f cardsWorld) wantProblems(want string) []gateways.CardNotice {
	f.T.Helper()
	var list api.List[gateways.CardNotice]
	f.Get("/v1/card-notices", &list)
	var got []string
	for _, n := range list.Items {
		got = append(got, n.ID+":"+n.Problem)
	}
	if strings.Join(got, " ") != want {
		f.T.Errorf("not booked: %v, want %s", got, want)
	}
	return list.Items
}

func (f cardsWorld) reversals() {
	f.account("back", "EUR")
	_, hosted := f.checkout("back", body{"gateway": "stripe", "invoice": f.issue("back", 100), "save_card": true})
	f.stripe("refund.created", reversal("re_1", "pi_b", 3000))
	f.wantProblems("re_1:no_payment")
	f.stripe(succeeded, intent("pi_b", hosted, 10000, "eur"))
	f.stripe("refund.updated", reversal("re_1", "pi_b", 3000))
	f.want("back", "-30.00 30.00")
	for range 2 {
		f.stripe("charge.dispute.funds_withdrawn", reversal("dp_1", "pi_b", 7000))
		f.stripe(succeeded, intent("pi_b", hosted, 10000, "eur"))
	}
	f.want("back", "-100.00 100.00")
	f.stripe("refund.created", reversal("re_2", "pi_b", 100))
	f.wantProblems("excess:excess")
	f.stripe("charge.dispute.funds_reinstated", reversal("dp_1", "pi_b", 7000))
	f.want("back", "-31.00 31.00")
	f.wantProblems("")
	if f.cards("back").SavedCard != nil {
		f.T.Error("the card is kept after a chargeback")
	}
}

func (f cardsWorld) amounts() {
	for currency, c := range map[string]struct {
		amount, balance string
		minor           int
	}{"KWD": {"18.60", "18.60", 18600}, "JPY": {"500", "500.00", 500}, "ISK": {"500", "500.00", 50000}} {
		f.account(currency, currency)
		_, hosted := f.checkout(currency, body{"gateway": "stripe", "amount": c.amount})
		f.api.with(func() {
			if got := f.api.sessions[len(f.api.sessions)-1].Get("line_items[0][price_data][unit_amount]"); got != fmt.Sprint(c.minor) {
				f.T.Errorf("%s %s was sent as %s", c.amount, currency, got)
			}
		})
		f.stripe(succeeded, intent("pi_"+currency, hosted, c.minor, currency))
		f.want(currency, c.balance)
	}
	_, hosted := f.checkout("KWD", body{"gateway": "stripe", "amount": "18.60"})
	f.stripe(succeeded, intent("pi_1", hosted, 1860, "kwd"))
	f.stripe(succeeded, intent("pi_2", hosted, 1860, "eur"))
	f.stripe(succeeded, intent("pi_3", "other", 18600, "kwd"))
	f.want("KWD", "18.60")
	f.wantProblems("pi_1:mismatch pi_2:mismatch pi_3:no_checkout")
	for field, request := range map[string]body{
		"amount": {"gateway": "stripe", "amount": "18.601"}, "gateway": {"gateway": "none", "amount": "1"},
		"invoice": {"invoice": "' OR 1=1"}, "save_card": {"gateway": "paymob", "amount": "1", "save_card": true},
	} {
		if got := f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/accounts/KWD/payment-links", request); got.Field != field {
			f.T.Errorf("%v: %+v", request, got)
		}
	}
}

func (f cardsWorld) yooKassa() {
	f.account("yoo", "RUB")
	_, hosted := f.checkout("yoo", body{"gateway": "yookassa", "amount": "700.50"})
	id := path.Base(hosted)
	notify := func(want int, event, id string) {
		f.wantStatus(want, f.URL+"/public/gateways/yookassa", encode(body{"event": event, "object": body{"id": id, "status": "succeeded", "paid": true}}))
	}
	notify(http.StatusBadRequest, "payment.succeeded", "unknown")
	notify(http.StatusOK, "payment.succeeded", id)
	f.want("yoo", "0.00") // the API still says pending
	f.api.with(func() {
		f.api.objects["/v3/payments/"+id]["status"] = "succeeded"
		f.api.objects["/v3/refunds/r1"] = body{"id": "r1", "payment_id": id, "status": "succeeded", "amount": body{"value": "200.00", "currency": "RUB"}}
	})
	for range 2 {
		notify(http.StatusOK, "refund.succeeded", "r1")
		notify(http.StatusOK, "payment.succeeded", id)
	}
	f.want("yoo", "500.50")
}

func (f cardsWorld) paymob() {
	f.account("mob", "EGP")
	f.checkout("mob", body{"gateway": "paymob", "amount": "250"})
	f.callback(http.StatusOK, paymobTransaction(firstOrder, 1001, 1001, 25000, 0))
	moved := paymobTransaction(firstOrder, 10017, 10017, 25000, 0)
	moved["integration_id"] = 7 // it has the same signature
	f.callback(http.StatusBadRequest, moved)
	f.want("mob", "250.00")
}

func (f cardsWorld) pages() {
	f.account("page", "EUR")
	number, admin := f.issue("page", 40), f.User("boss", access.Admin)
	const cards = "/console/customers/c-page/card-payments"
	submit := func(path string, fields ...string) {
		f.T.Helper()
		if p := f.SubmitPage(admin, path, fields...); p.Status != http.StatusSeeOther {
			f.T.Fatalf("%s: %d %s", path, p.Status, p.Text())
		}
	}
	submit("/console/card-gateway", "id", "test", "kind", "test", "name", "<script>")
	submit(cards, "gateway", "test", "invoice", number, "save_card", "on")
	l := f.cards("page").Links[0]
	for path, want := range map[string]string{cards: l.URL, "/console/customers/c-page": cards, "/console/card-notices": "pi_3",
		"/console/card-gateways": publicURL + "/public/gateways/stripe", "/console/card-gateway?edit=paymob": `value="77"`, "/console/bank/agents": "DE8937"} {
		if p := f.Page(admin, path); p.Status != http.StatusOK || !strings.Contains(p.Body, want) || strings.Contains(p.Body, "live_key") {
			f.T.Errorf("%s: %d without %q, or with the key: %s", path, p.Status, want, p.Text())
		}
	}
	if audit := f.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body; !strings.Contains(audit, "card-gateway") || strings.Contains(audit, "live_key") {
		f.T.Error("the audit log lacks the gateways, or has their key")
	}
	link := f.URL + strings.TrimPrefix(l.URL, publicURL)
	f.wantPage(link, "&lt;script&gt;")
	f.wantPage(link+"?lang=ar", "ادفع بالبطاقة")
	_, _, hosted := send(link, "pay=1")
	f.wantPage(f.URL+hosted, "no money is taken")
	f.wantStatus(http.StatusSeeOther, f.URL+hosted, "decline=1")
	f.wantPage(link+"/return", "declined")
	f.want("page", "-40.00 40.00")
	_, _, hosted = send(link, "save=on")
	f.wantStatus(http.StatusSeeOther, f.URL+hosted, "pay=1")
	f.want("page", "0.00")
	if !strings.Contains(f.Page(admin, cards).Text(), "Remove card") {
		f.T.Error("the card was not saved")
	}
	submit(cards + "/page/remove-card")
	link, _ = f.checkout("page", body{"gateway": "test", "amount": "5"})
	submit(cards + "/page/cancel/" + path.Base(link))
	f.wantPage(link, "no longer valid")
	f.wantStatus(http.StatusNotFound, f.URL+"/public/pay/%00", "")
}

func (f cardsWorld) automatic() {
	f.account("auto", "EUR")
	_, hosted := f.checkout("auto", body{"gateway": "stripe", "invoice": f.issue("auto", 10), "save_card": true})
	f.stripe(succeeded, intent("pi_first", hosted, 1000, "eur"))
	run := func(after time.Duration) {
		f.Pass(after)
		for range 2 {
			f.Post("/v1/card-payment-runs", body{}, nil)
		}
		f.settle()
	}
	f.api.with(func() { f.api.next = "decline" })
	f.issue("auto", 30)
	run(0)
	run(24 * time.Hour)
	f.want("auto", "-30.00 30.00")
	if l := f.cards("auto").Links[0]; l.Reason != "insufficient_funds" || f.Number(`SELECT count(*) FROM events WHERE kind = 'card.declined'`) != 1 {
		f.T.Errorf("want one decline with its event: %+v", l)
	}

	f.api.with(func() { f.api.next = "lose" })
	run(48 * time.Hour)
	run(time.Minute)
	f.Await("the charge is repeated", func() bool { return f.cards("auto").Links[0].State == "paid" })
	f.stripe(succeeded, intent("pi_auto0", f.cards("auto").Links[0].ID, 3000, "eur"))
	f.want("auto", "0.00")
	f.stripe("refund.created", reversal("re_auto", "pi_auto0", 3000))
	f.Tx(func(ctx context.Context, tx store.Tx) error { // the card pays no open item but an invoice
		_, err := f.Env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
			Key: "router", Account: "auto", Kind: payments.DepositHeld, Amount: 5 * money.Micro, Reason: "router",
		})
		return err
	})
	run(96 * time.Hour)
	f.want("auto", "-35.00 5.00 30.00")
	f.api.with(func() {
		if len(f.api.charges) != 1 {
			f.T.Errorf("the card was charged %d times", len(f.api.charges))
		}
	})
}

func (f cardsWorld) stolen() {
	f.account("robbed", "EUR")
	_, hosted := f.checkout("robbed", body{"gateway": "stripe", "invoice": f.issue("robbed", 10), "save_card": true})
	f.stripe(succeeded, intent("pi_robbed", hosted, 1000, "eur"))
	f.api.with(func() { f.api.next = "stolen" })
	for range 2 {
		f.issue("robbed", 30)
		f.Pass(96 * time.Hour)
		f.chargeCards()
	}
	f.want("robbed", "-60.00 30.00 30.00")
	if cards := f.cards("robbed"); cards.SavedCard != nil || len(cards.Links) != 2 || cards.Links[0].Reason != "stolen_card" {
		f.T.Errorf("want one attempt, and no card after it: %+v", cards)
	}
}

func (f cardsWorld) production() {
	link, hosted := f.checkout("page", body{"gateway": "test", "amount": "5"})
	link = strings.TrimPrefix(link, f.URL)
	cfg := f.Config
	cfg.Outside.TestGateway = false
	f.Server.Close()
	f.Centre = testkit.Serve(f.T, cfg)
	f.wantStatus(http.StatusNotFound, f.URL+hosted, "pay=1")
	f.wantStatus(http.StatusBadRequest, f.URL+"/public/gateways/test", "{}")
	f.wantPage(f.URL+link, "no longer valid")
	for field, request := range map[string]body{
		"kind": {"id": "t2", "kind": "test"}, "secret_key": {"id": "s2", "kind": "stripe", "secret_key": "sk_test_1", "webhook_secret": secret},
		"webhook_secret": {"id": "stripe", "kind": "stripe", "secret_key": "new"}, // the address has changed
	} {
		if got := f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/card-gateways", request); got.Field != field {
			f.T.Errorf("%v: %+v", request, got)
		}
	}
}
