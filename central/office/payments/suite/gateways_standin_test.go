package suite_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"meridian/central/office/testkit"
)

// standIn answers as the APIs of the three gateways do, and refuses what their documents say they refuse. Its lists have
// one item on each page. The tests send the webhooks.
type standIn struct {
	mu   sync.Mutex
	down bool

	// Stripe
	sessions []url.Values
	closed   map[string]bool // sessions that are paid or expired, by order
	charges  map[string]body // by idempotency key
	events   []body          // the newest first
	least    map[string]int  // in minor units, by currency
	next     string          // the next new charge: "decline", "stolen", "processing", or "lose" the answer; "drop" lasts

	// YooKassa
	objects  map[string]body // by path
	receipts bool            // the shop has them switched on

	// Paymob
	intentions   []body
	transactions map[string]body // the last of each order
}

func newStandIn() *standIn {
	return &standIn{closed: map[string]bool{}, charges: map[string]body{}, least: map[string]int{"eur": 50, "jpy": 50, "sar": 190},
		objects: map[string]body{}, transactions: map[string]body{}}
}

func (s *standIn) with(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var in body
	if r.ParseForm(); len(r.PostForm) == 0 {
		json.NewDecoder(r.Body).Decode(&in)
	}
	status, out := http.StatusServiceUnavailable, body{}
	switch {
	case s.down:
	case strings.HasPrefix(r.URL.Path, "/v3/"):
		status, out = s.yooKassa(r, in)
	case strings.HasPrefix(r.URL.Path, "/api/"), r.URL.Path == "/v1/intention/":
		status, out = s.paymob(r, in)
	default:
		status, out = s.stripe(r)
	}
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(out)
}

func stripeRefusal(status int, code, param string) (int, body) {
	return status, body{"error": body{"type": "invalid_request_error", "code": code, "param": param}}
}

func (s *standIn) tooSmall(amount, currency string) bool {
	count, _ := strconv.Atoi(amount)
	return count < s.least[currency]
}

func (s *standIn) stripe(r *http.Request) (int, body) {
	switch route, key := r.Method+" "+r.URL.Path, strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "); {
	case key != "live_key":
		return http.StatusUnauthorized, body{"error": body{"type": "invalid_request_error", "message": "The key " + key + " is not valid"}}
	case route == "POST /v1/checkout/sessions":
		if s.tooSmall(r.Form.Get("line_items[0][price_data][unit_amount]"), r.Form.Get("line_items[0][price_data][currency]")) {
			return stripeRefusal(http.StatusBadRequest, "amount_too_small", "")
		}
		s.sessions = append(s.sessions, r.PostForm)
		order := r.Form.Get("metadata[meridian_order]")
		return http.StatusOK, body{"id": "cs_" + order, "url": "https://checkout.example.com/" + order}
	case r.Method == post && path.Base(route) == "expire":
		order := strings.TrimPrefix(path.Base(path.Dir(route)), "cs_")
		if s.closed[order] {
			return stripeRefusal(http.StatusBadRequest, "", "")
		}
		s.closed[order] = true
		return http.StatusOK, body{"status": "expired"}
	case route == "POST /v1/payment_intents":
		return s.charge(r.Header.Get("Idempotency-Key"), r.PostForm)
	case route == "GET /v1/payment_intents/search":
		found := []body{}
		for order, charge := range s.charges {
			if r.Form.Get("query") == "metadata['meridian_order']:'"+order+"'" {
				found = append(found, charge)
			}
		}
		return http.StatusOK, body{"data": found}
	case route == "GET /v1/events":
		since, _ := strconv.ParseInt(r.Form.Get("created[gte]"), 10, 64)
		events := slices.DeleteFunc(slices.Clone(s.events), func(e body) bool { return e["created"].(int64) < since })
		events = events[1+slices.IndexFunc(events, func(e body) bool { return e["id"] == r.Form.Get("starting_after") }):]
		return http.StatusOK, body{"data": events[:min(len(events), 1)], "has_more": len(events) > 1}
	}
	return stripeRefusal(http.StatusNotFound, "", "")
}

func (s *standIn) charge(key string, form url.Values) (int, body) {
	fate := s.next
	switch {
	case fate == "drop":
		return http.StatusBadGateway, nil
	case form.Get("customer") != "cus_1" || form.Get("payment_method") != "pm_1":
		return stripeRefusal(http.StatusBadRequest, "resource_missing", "payment_method")
	case form.Get("payment_method_types[0]") != "card": // the Dashboard's methods may redirect
		return stripeRefusal(http.StatusBadRequest, "", "return_url")
	case s.tooSmall(form.Get("amount"), form.Get("currency")):
		return stripeRefusal(http.StatusBadRequest, "amount_too_small", "amount")
	}
	if s.next = ""; fate == "decline" {
		return http.StatusPaymentRequired, body{"error": body{"type": "card_error", "code": "card_declined", "decline_code": "insufficient_funds"}}
	}
	if fate == "stolen" {
		return http.StatusPaymentRequired, body{"error": body{"type": "card_error", "code": "card_declined",
			"decline_code": "stolen_card", "advice_code": "do_not_try_again"}}
	}
	if s.charges[key] == nil {
		s.charges[key] = body{"id": fmt.Sprint("pi_auto", len(s.charges)), "status": cmp.Or(strings.TrimPrefix(fate, "lose"), "succeeded"),
			"livemode": true, "amount_received": json.Number(form.Get("amount")), "currency": form.Get("currency")}
	}
	if fate == "lose" {
		return http.StatusBadGateway, nil
	}
	return http.StatusOK, s.charges[key]
}

// event adds to the list of Stripe's events, and sends no webhook.
func (s *standIn) event(now time.Time, kind string, object body) {
	s.with(func() {
		s.events = slices.Insert(s.events, 0, body{"id": fmt.Sprint("evt_", len(s.events)), "type": kind, "created": now.Unix(),
			"livemode": true, "data": body{"object": object}})
	})
}

func yooRefusal(status int, code, parameter string) (int, body) {
	return status, body{"type": "error", "code": code, "parameter": parameter}
}

// receiptFault names the parameter of a payment's receipt that YooKassa would refuse.
func receiptFault(payment body) string {
	type amount struct{ Value string }
	var p struct {
		Amount  amount
		Receipt struct {
			Customer struct{ Email, Phone string }
			Items    []struct {
				Description, Measure string
				Quantity             int64
				Amount               amount
				VAT                  int `json:"vat_code"`
			}
		}
	}
	if json.Unmarshal([]byte(encode(payment)), &p) != nil || len(p.Receipt.Items) == 0 {
		return "receipt"
	}
	if c := p.Receipt.Customer; c.Email+c.Phone == "" || strings.Trim(c.Phone, "0123456789") != "" {
		return "receipt.customer"
	}
	left := testkit.Micro(p.Amount.Value)
	for _, item := range p.Receipt.Items {
		price := testkit.Micro(item.Amount.Value)
		if left -= price * item.Quantity; price <= 0 || item.VAT < 1 || item.VAT > 12 || item.Description == "" || item.Measure == "" {
			return "receipt.items"
		}
	}
	if left != 0 {
		return "receipt.items.amount"
	}
	return ""
}

func (s *standIn) yooKassa(r *http.Request, in body) (int, body) {
	switch shop, key, _ := r.BasicAuth(); {
	case shop != "42" || key != "live_key":
		return yooRefusal(http.StatusUnauthorized, "invalid_credentials", "Authorization")
	case r.URL.Path == "/v3/me":
		return http.StatusOK, body{"status": "enabled", "fiscalization": body{"enabled": s.receipts}}
	case r.Method == post && r.Header.Get("Idempotence-Key") == "":
		return yooRefusal(http.StatusBadRequest, "invalid_request", "Idempotence-Key")
	case r.Method == post && s.receipts && receiptFault(in) != "":
		return yooRefusal(http.StatusBadRequest, "invalid_request", receiptFault(in))
	case r.Method == post && r.URL.Path == "/v3/payments":
		id := fmt.Sprint("yoo-", len(s.objects))
		s.objects["/v3/payments/"+id] = body{"id": id, "status": "pending", "amount": in["amount"], "receipt": in["receipt"],
			"confirmation": body{"confirmation_url": "https://checkout.example.com/" + id}}
		return http.StatusOK, s.objects["/v3/payments/"+id]
	case s.objects[r.URL.Path] != nil:
		return http.StatusOK, s.objects[r.URL.Path]
	case r.URL.Path == "/v3/payments" && r.Form.Has("captured_at.gte"), r.URL.Path == "/v3/refunds" && r.Form.Has("created_at.gte"):
		for _, name := range slices.Sorted(maps.Keys(s.objects)) {
			if o := s.objects[name]; path.Dir(name) == r.URL.Path && name > r.Form.Get("cursor") && o["status"] == r.Form.Get("status") {
				return http.StatusOK, body{"items": []body{o}, "next_cursor": name}
			}
		}
		return http.StatusOK, body{"items": []body{}}
	}
	return yooRefusal(http.StatusNotFound, "not_found", "")
}

var paymobPhone = regexp.MustCompile(`^\+?[0-9]{8,15}$`)

// firstOrder is the id of Paymob's first order.
const firstOrder = 5005

func (s *standIn) paymob(r *http.Request, in body) (int, body) {
	billing, _ := in["billing_data"].(map[string]any)
	switch intention := r.URL.Path == "/v1/intention/"; {
	case r.URL.Path == "/api/auth/tokens" && in["api_key"] == "live_key_of_api":
		return http.StatusCreated, body{"token": "short-lived"}
	case path.Base(r.URL.Path) == "transaction_inquiry" && in["auth_token"] == "short-lived":
		if t := s.transactions[fmt.Sprint(in["order_id"])]; t != nil {
			return http.StatusOK, t
		}
		return http.StatusNotFound, body{"detail": "Not found."}
	case !intention || r.Header.Get("Authorization") != "Token live_key":
		return http.StatusUnauthorized, body{"detail": "Wrong credentials"}
	case encode(in["payment_methods"]) != "[77]":
		return http.StatusNotFound, body{"detail": "No such integration"}
	case !paymobPhone.MatchString(fmt.Sprint(billing["phone_number"])):
		return http.StatusBadRequest, body{"billing_data": body{"phone_number": []string{"Required"}}}
	}
	s.intentions = append(s.intentions, in)
	order := firstOrder + len(s.intentions) - 1
	return http.StatusCreated, body{"intention_order_id": order, "client_secret": fmt.Sprint(order)}
}
