package payments_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/gateways"
	"meridian/central/office/internal/fixture"
	"meridian/central/office/invoices"
	"meridian/central/store"
	"meridian/internal/money"
)

const (
	publicURL = "https://pay.example.com"
	secret    = "example-secret"
)

// standIn answers as the APIs of the three gateways do.
type standIn struct {
	mu       sync.Mutex
	serial   int
	objects  map[string]body // YooKassa's, by path
	charges  map[string]body // Stripe's, by idempotency key
	sessions []url.Values
	events   []body // Stripe's, the newest first
	next     string // what happens to the next new charge: "decline", or "lose" the answer
}

func (s *standIn) with(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serial++
	var out, in body
	if r.ParseForm(); len(r.PostForm) == 0 {
		json.NewDecoder(r.Body).Decode(&in)
	}
	shop, key, _ := r.BasicAuth()
	switch auth, yoo := r.Header.Get("Authorization"), shop == "42" && key == "live_key"; {
	case r.URL.Path == "/v1/checkout/sessions" && auth == "Bearer live_key":
		s.sessions = append(s.sessions, r.PostForm)
		out = body{"url": "https://checkout.example.com/" + r.PostForm.Get("metadata[meridian_order]")}
	case r.URL.Path == "/v1/payment_intents" && r.PostForm.Get("customer") == "cus_1" && r.PostForm.Get("payment_method") == "pm_1":
		key, fate := r.Header.Get("Idempotency-Key"), s.next
		if s.next = ""; fate == "decline" {
			w.WriteHeader(http.StatusPaymentRequired)
			out = body{"error": body{"type": "card_error", "code": "card_declined", "decline_code": "insufficient_funds"}}
			break
		}
		if s.charges[key] == nil {
			s.charges[key] = body{"id": fmt.Sprint("pi_auto", len(s.charges)), "status": "succeeded", "livemode": true,
				"amount_received": json.Number(r.PostForm.Get("amount")), "currency": r.PostForm.Get("currency")}
		}
		if out = s.charges[key]; fate == "lose" {
			out = nil
		}
	case r.URL.Path == "/v1/events" && auth == "Bearer live_key" && r.Form.Has("created[gte]"): // one on each page
		at := 1 + slices.IndexFunc(s.events, func(e body) bool { return e["id"] == r.Form.Get("starting_after") })
		if len(s.events) > 0 {
			out = body{"data": s.events[at : at+1], "has_more": at+1 < len(s.events)}
		}
	case r.URL.Path == "/v3/payments" && yoo && r.Header.Get("Idempotence-Key") != "":
		id := fmt.Sprint("yoo-", s.serial)
		out = body{"id": id, "status": "pending", "amount": in["amount"], "confirmation": body{"confirmation_url": "https://checkout.example.com/" + id}}
		s.objects["/v3/payments/"+id] = out
	case r.Method == http.MethodGet && yoo:
		out = s.objects[r.URL.Path]
	case r.URL.Path == "/v1/intention/" && auth == "Token live_key" && in["amount"] == 25000.0:
		out = body{"intention_order_id": 5005, "client_secret": "cs"}
	}
	if out == nil {
		w.WriteHeader(http.StatusNotFound)
	}
	json.NewEncoder(w).Encode(out)
}

type cardsWorld struct {
	world
	api *standIn
}

func startCards(t *testing.T) cardsWorld {
	now := time.Now()
	if now.UTC().Hour() >= 22 { // the daily run must not start by itself in the middle of a test
		now = now.Add(3 * time.Hour)
	}
	f := cardsWorld{api: &standIn{objects: map[string]body{}, charges: map[string]body{}}}
	server := httptest.NewServer(f.api)
	t.Cleanup(server.Close)
	f.World = fixture.StartAt(t, now, func(c *central.Config) {
		c.Outside.PublicURL, c.Outside.TestGateway, c.Outside.PrivateTargets = publicURL, true, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	for kind, merchant := range map[string]string{"stripe": "", "yookassa": "42", "paymob": "77"} {
		f.Post("/v1/card-gateways", body{"id": kind, "kind": kind, "api_url": server.URL, "secret_key": "live_key", "webhook_secret": secret,
			"merchant_id": merchant, "public_key": "pk", "payout_account": "DE89370400440532013000"}, nil)
	}
	return f
}

// account opens an account of a new customer, whose id is c-ID.
func (f cardsWorld) account(id, currency string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "company", "name": "Customer"}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": currency}, nil)
}

// issue returns the number of a new debit note in EUR that is due today.
func (f cardsWorld) issue(account string, sum money.Amount) string {
	v, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*invoices.Invoice, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: account, Currency: "EUR", Due: f.Env.Now(),
			Lines: []invoices.Line{{Kind: invoices.LineManual, Description: "Service", Amount: sum * money.Micro}}}
		return v, f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	})
	fixture.Must(f.T, err)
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
