package suite_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

const (
	publicURL = "https://pay.example.com"
	secret    = "example-secret"
)

type cardsWorld struct {
	world
	api    *standIn
	apiURL string
}

func startCards(t *testing.T) cardsWorld {
	now := time.Now()
	if now.UTC().Hour() >= 22 { // the daily run must not start by itself in the middle of a test
		now = now.Add(3 * time.Hour)
	}
	f := cardsWorld{api: newStandIn()}
	server := httptest.NewServer(f.api)
	t.Cleanup(server.Close)
	f.World = testkit.StartAt(t, now, func(c *central.Config) {
		c.Outside.PublicURL, c.Outside.TestGateway, c.Outside.PrivateTargets = publicURL, true, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	f.apiURL = server.URL
	for _, kind := range []string{"stripe", "yookassa", "paymob"} {
		f.setUp(kind, body{"payout_account": "DE89370400440532013000"})
	}
	return f
}

// setUp saves the gateway of a kind with good settings, apart from the changes.
func (f cardsWorld) setUp(kind string, changes body) {
	in := body{"id": kind, "kind": kind, "api_url": f.apiURL, "secret_key": "live_key", "webhook_secret": secret, "api_key": "live_key_of_api",
		"merchant_id": map[string]string{"yookassa": "42", "paymob": "77"}[kind], "public_key": "pk"}
	maps.Copy(in, changes)
	f.Post("/v1/card-gateways", in, nil)
}

// account opens an account of a new customer, whose id is c-ID.
func (f cardsWorld) account(id, currency string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "company", "name": "Nile Trade Co", "phones": []string{"+20 100 123 4567"},
		"emails": []string{id + "@example.com"}}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": currency}, nil)
}

// issue returns the number of a new debit note in EUR that is due today.
func (f cardsWorld) issue(account string, sum money.Amount) string {
	return f.issueLines(account, "EUR", invoices.Line{Amount: sum * money.Micro})
}

func (f cardsWorld) issueLines(account string, currency money.Currency, lines ...invoices.Line) string {
	for i := range lines {
		lines[i].Kind, lines[i].Description = invoices.LineManual, "Service"
	}
	v, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: account, Currency: currency, Due: f.Env.Now(), Lines: slices.Clone(lines)}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	testkit.Must(f.T, err)
	return v.Number
}

func (f cardsWorld) cards(account string) (out gateways.CardPayments) {
	f.Get("/v1/accounts/"+account+"/card-payments", &out)
	return out
}

// want compares the balance, followed by what is open of each invoice.
func (f cardsWorld) want(account, want string) {
	f.T.Helper()
	got := f.balance(account)
	for _, v := range f.cards(account).Invoices {
		got += " " + v.Open
	}
	if got != want {
		f.T.Fatalf("balance and open invoices of %s: %s, want %s", account, got, want)
	}
}

// send makes an outsider's request, a POST if it has content. The status is 0 if no answer came.
func send(target, content string, headers ...string) (status int, text, location string) {
	method := http.MethodGet
	if content != "" {
		method = http.MethodPost
	}
	req, _ := http.NewRequest(method, target, strings.NewReader(content))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return 0, err.Error(), ""
	}
	defer resp.Body.Close()
	data, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(data), resp.Header.Get("Location")
}

// checkout creates a link and presses Pay. It returns the link's address and where the payer is sent.
func (f cardsWorld) checkout(account string, request body) (link, hosted string) {
	f.T.Helper()
	var l gateways.PaymentLink
	f.Post("/v1/accounts/"+account+"/payment-links", request, &l)
	link = f.URL + strings.TrimPrefix(l.URL, publicURL)
	status, text, hosted := send(link, "save=on")
	if status != http.StatusSeeOther {
		f.T.Fatalf("opening a checkout: %d %s", status, text)
	}
	return link, hosted
}

func encode(v any) string {
	data, _ := json.Marshal(v)
	return string(data)
}

func intent(id, hosted string, amount int, currency string) body {
	return body{"id": id, "amount_received": amount, "currency": currency, "metadata": body{"meridian_order": path.Base(hosted)},
		"customer": "cus_1", "payment_method": "pm_1", "setup_future_usage": "off_session"}
}

func reversal(id, payment string, amount int) body {
	return body{"id": id, "payment_intent": payment, "amount": amount, "currency": "eur", "status": "succeeded"}
}

func stripeEvent(centre string, now time.Time, kind string, object body) int {
	content := encode(body{"type": kind, "livemode": true, "data": body{"object": object}})
	mac := hmac.New(sha256.New, []byte(secret))
	fmt.Fprintf(mac, "%d.%s", now.Unix(), content)
	status, _, _ := send(centre+"/public/gateways/stripe", content, "Stripe-Signature", fmt.Sprintf("t=%d,v1=%x", now.Unix(), mac.Sum(nil)))
	return status
}

func (f cardsWorld) stripe(kind string, object body) {
	f.T.Helper()
	if status := stripeEvent(f.URL, f.Env.Now(), kind, object); status != http.StatusOK {
		f.T.Errorf("%s: status %d", kind, status)
	}
}

// paymobTransaction is a successful one at Paymob. A child is a refund of the payment, and refunded is the payment's total.
func paymobTransaction(order, payment, id, amount, refunded int) body {
	return body{"amount_cents": amount, "created_at": "2027-02-01T10:15:30", "currency": "EGP", "error_occured": false,
		"has_parent_transaction": id != payment, "id": id, "integration_id": 77, "is_3d_secure": true, "is_auth": false, "is_capture": false,
		"is_refunded": refunded > 0, "is_standalone_payment": true, "is_voided": false, "order": body{"id": order}, "owner": 9, "pending": false,
		"success": true, "parent_transaction": payment, "refunded_amount_cents": refunded,
		"source_data": body{"pan": "2346", "sub_type": "MasterCard", "type": "card"}}
}

func (f cardsWorld) callback(want int, t body) {
	f.T.Helper()
	mac := hmac.New(sha512.New, []byte(secret))
	fmt.Fprintf(mac, "%d2027-02-01T10:15:30EGPfalse%t%d%dtruefalsefalse%ttruefalse%d9false2346MasterCardcardtrue",
		t["amount_cents"], t["has_parent_transaction"], t["id"], t["integration_id"], t["is_refunded"], t["order"].(body)["id"])
	f.wantStatus(want, fmt.Sprintf("%s/public/gateways/paymob?hmac=%x", f.URL, mac.Sum(nil)), encode(body{"type": "TRANSACTION", "obj": t}))
}

// settle waits for the jobs of cards, apart from those that wait for another attempt.
func (f cardsWorld) settle() {
	f.T.Helper()
	f.Await("the jobs of cards are done", func() bool {
		return f.Number(`SELECT count(*) FROM jobs WHERE kind LIKE 'cards.%' AND state <> 'done' AND failures = 0`) == 0
	})
}

// poll lets time pass until a poll is due, and waits for it. No other starts in the next minutes.
func (f cardsWorld) poll(after time.Duration) {
	f.T.Helper()
	const every = 10 * time.Minute
	due := f.Now().Add(after + every).Truncate(every)
	f.SetClock(due.Add(time.Second))
	f.Await("the poll has started", func() bool {
		return f.Number(`SELECT count(*) FROM jobs WHERE id = $1`, due.UTC().Format("cards.poll@20060102T150405Z")) == 1
	})
	f.settle()
}

func (f cardsWorld) chargeCards() {
	f.T.Helper()
	f.Post("/v1/card-payment-runs", body{}, nil)
	f.settle()
}

func (f cardsWorld) wantStatus(want int, target, content string) {
	f.T.Helper()
	if status, text, _ := send(target, content); status != want {
		f.T.Fatalf("%s: %d %s, want %d", target, status, text, want)
	}
}

func (f cardsWorld) wantPage(target, want string) {
	f.T.Helper()
	if status, text, _ := send(target, ""); status != http.StatusOK || !strings.Contains(text, want) {
		f.T.Errorf("%s: %d without %q: %s", target, status, want, text)
	}
}
