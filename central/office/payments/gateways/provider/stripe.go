package provider

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/bounded"
	"meridian/internal/pure/money"
)

func stripeGateway() Gateway {
	return Gateway{
		Kind:     "stripe",
		Name:     "Stripe",
		Fields:   map[string]Field{"webhook_secret": {Hint: "The signing secret.", Required: true}},
		TestKeys: regexp.MustCompile(`k_test_`),
		Minimum:  Stripe{}.Minimum,
		New:      func(c Config) Provider { return Stripe{c} },
	}
}

// Stripe uses Checkout Sessions, and PaymentIntents for saved cards.
type Stripe struct{ Config }

const (
	stripeTolerance = 300 // seconds
	stripeVersion   = "2024-06-20"
)

// stripeUnit differs from ISO 4217: ISK and UGX have two places, and MGA has none.
func stripeUnit(c money.Currency) money.Amount {
	switch c {
	case "BIF", "CLP", "DJF", "GNF", "JPY", "KMF", "KRW", "MGA", "PYG", "RWF", "VND", "VUV", "XAF", "XOF", "XPF":
		return unit(0)
	case "BHD", "JOD", "KWD", "OMR", "TND":
		return unit(3)
	}
	return unit(2)
}

// Step is never below 0.01: Stripe wants the third decimal place to be zero.
func (Stripe) Step(c money.Currency) money.Amount {
	return max(stripeUnit(c), unit(c.Places()), unit(2))
}

// Minimum is the least charge of an account that settles in c. It is zero for a currency that Stripe would convert.
func (Stripe) Minimum(c money.Currency) money.Amount {
	hundredths := map[money.Currency]money.Amount{
		"AED": 200, "AUD": 50, "BRL": 50, "CAD": 50, "CHF": 50, "CZK": 1500, "DKK": 250, "EUR": 50, "GBP": 30, "HKD": 400,
		"HUF": 17500, "INR": 50, "JPY": 5000, "MXN": 1000, "MYR": 200, "NOK": 300, "NZD": 50, "PLN": 200, "RON": 200,
		"SEK": 300, "SGD": 50, "THB": 1000, "USD": 50,
	}
	return hundredths[c] * unit(2)
}

// stripeObject has the fields that matter of a session, payment intent, refund, dispute or error.
type stripeObject struct {
	ID             string `json:"id"`
	URL            string `json:"url"`
	Status         string `json:"status"`
	PaymentStatus  string `json:"payment_status"`
	PaymentIntent  string `json:"payment_intent"`
	Amount         int64  `json:"amount"`
	AmountTotal    int64  `json:"amount_total"`
	AmountReceived int64  `json:"amount_received"`
	Currency       string `json:"currency"`
	Description    string `json:"description"`
	Customer       string `json:"customer"`
	PaymentMethod  string `json:"payment_method"`
	FutureUsage    string `json:"setup_future_usage"`
	Live           bool   `json:"livemode"`
	Metadata       struct {
		Order string `json:"meridian_order"`
	} `json:"metadata"`
	Methods   []string    `json:"payment_method_types"`
	Error     stripeError `json:"error"`
	LastError stripeError `json:"last_payment_error"`

	Transactions []struct {
		Amount int64 `json:"amount"`
	} `json:"balance_transactions"`
}

type stripeError struct {
	Type        string `json:"type"`
	Code        string `json:"code"`
	DeclineCode string `json:"decline_code"`
	AdviceCode  string `json:"advice_code"`
}

// final reports whether the issuer wants no further charge of the card. Not every issuer gives advice.
func (e stripeError) final() bool {
	return e.AdviceCode == "do_not_try_again" || slices.Contains([]string{"stolen_card", "lost_card", "pickup_card",
		"incorrect_number", "revocation_of_authorization", "revocation_of_all_authorizations"}, e.reason())
}

func (e stripeError) reason() string { return cmp.Or(e.DeclineCode, e.Code, e.Type) }

func (s Stripe) url(path string) string { return cmp.Or(s.APIURL, "https://api.stripe.com") + path }

func (s Stripe) get(ctx context.Context, path string, query url.Values, out any) error {
	_, err := s.call(ctx, http.MethodGet, s.url(path+"?"+query.Encode()), "", out,
		"Authorization", "Bearer "+s.SecretKey, "Stripe-Version", stripeVersion)
	return err
}

func (s Stripe) send(ctx context.Context, path, key string, form url.Values) (out stripeObject, status int, err error) {
	status, err = s.call(ctx, http.MethodPost, s.url(path), form.Encode(), &out, "Authorization", "Bearer "+s.SecretKey,
		"Content-Type", "application/x-www-form-urlencoded", "Idempotency-Key", key, "Stripe-Version", stripeVersion)
	return out, status, err
}

func stripeAmount(o Order) string {
	return strconv.FormatInt(int64(o.Amount/stripeUnit(o.Currency)), 10)
}

// Open creates a Checkout Session for cards only. The Dashboard's other methods may take days, or work only once.
func (s Stripe) Open(ctx context.Context, o Order) (Session, error) {
	form := url.Values{
		"mode": {"payment"}, "success_url": {o.ReturnURL}, "cancel_url": {o.CancelURL},
		"payment_method_types[0]":                       {"card"},
		"metadata[meridian_order]":                      {o.ID},
		"payment_intent_data[metadata][meridian_order]": {o.ID},
		"line_items[0][quantity]":                       {"1"},
		"line_items[0][price_data][currency]":           {strings.ToLower(string(o.Currency))},
		"line_items[0][price_data][unit_amount]":        {stripeAmount(o)},
		"line_items[0][price_data][product_data][name]": {o.Description},
	}
	if o.SaveCard {
		form.Set("customer_creation", "always")
		form.Set("payment_intent_data[setup_future_usage]", "off_session")
	}
	out, _, err := s.send(ctx, "/v1/checkout/sessions", o.ID, form)
	return Session{Ref: o.ID, URL: out.URL, ID: out.ID}, err
}

// Expire closes a Checkout Session. Stripe refuses that for one that is paid or has expired.
func (s Stripe) Expire(ctx context.Context, id string) error {
	// A key would make Stripe repeat a failure for 24 hours, and expiring twice does no harm.
	status, err := s.call(ctx, http.MethodPost, s.url("/v1/checkout/sessions/"+url.PathEscape(id)+"/expire"), "", &struct{}{},
		"Authorization", "Bearer "+s.SecretKey, "Content-Type", "application/x-www-form-urlencoded", "Stripe-Version", stripeVersion)
	if status == http.StatusBadRequest || status == http.StatusNotFound {
		return nil
	}
	return err
}

// Test reads one event.
func (s Stripe) Test(ctx context.Context, _ Order) error {
	return s.get(ctx, "/v1/events", url.Values{"limit": {"1"}}, &struct{}{})
}

// Charge confirms a PaymentIntent without the payer.
func (s Stripe) Charge(ctx context.Context, o Order, token string) (Notice, error) {
	customer, method, _ := strings.Cut(token, " ")
	out, status, err := s.send(ctx, "/v1/payment_intents", o.ID, url.Values{
		"amount": {stripeAmount(o)}, "currency": {strings.ToLower(string(o.Currency))}, "customer": {customer}, "payment_method": {method},
		"off_session": {"true"}, "confirm": {"true"}, "description": {o.Description}, "metadata[meridian_order]": {o.ID},
		"payment_method_types[0]": {"card"},
	})
	switch {
	case status == http.StatusPaymentRequired, status == http.StatusBadRequest && out.Error.Type == "invalid_request_error":
		return Notice{Kind: Declined, Ref: o.ID, Reason: out.Error.reason(), Final: out.Error.final()}, nil
	case err != nil:
		return Notice{}, err
	}
	return s.outcome(&out, o.ID)
}

// Find searches for the PaymentIntent of an order.
func (s Stripe) Find(ctx context.Context, order string) (Notice, bool, error) {
	var page struct {
		Data []stripeObject `json:"data"`
	}
	err := s.get(ctx, "/v1/payment_intents/search", url.Values{"query": {"metadata['meridian_order']:'" + order + "'"}}, &page)
	switch {
	case err == nil && page.Data == nil: // only an empty list proves that no money was taken
		return Notice{}, false, errors.New("the gateway's answer has no list of payments")
	case err != nil || len(page.Data) == 0:
		return Notice{}, false, err
	}
	n, err := s.outcome(&page.Data[0], order)
	return n, true, err
}

// outcome says what the PaymentIntent of a charge reports.
func (s Stripe) outcome(intent *stripeObject, order string) (Notice, error) {
	switch {
	case intent.Status == "processing":
		return Notice{}, nil
	case intent.Status != "succeeded":
		why := intent.LastError
		return Notice{Kind: Declined, Ref: order, Reason: cmp.Or(why.reason(), intent.Status), Final: why.final()}, nil
	case !intent.Live && !s.AllowTest:
		return Notice{Kind: Declined, Ref: order, Reason: "test_mode"}, nil
	}
	intent.Metadata.Order = order
	return intent.notice(Paid, intent.ID, intent.ID, intent.AmountReceived)
}

func (o stripeObject) notice(kind Kind, payment, id string, count int64) (Notice, error) {
	currency := money.Currency(strings.ToUpper(o.Currency))
	n := Notice{Kind: kind, Ref: o.Metadata.Order, Payment: payment, ID: id, Amount: fromMinor(count, stripeUnit(currency)), Currency: currency}
	if kind == Paid && n.Ref == "" || payment == "" { // another system's business on the same Stripe account
		return Notice{}, nil
	}
	onlyCards := !slices.ContainsFunc(o.Methods, func(method string) bool { return method != "card" })
	if onlyCards && o.FutureUsage == "off_session" && o.Customer != "" && o.PaymentMethod != "" {
		n.Token = o.Customer + " " + o.PaymentMethod
	}
	return checked(n)
}

func (s Stripe) signed(header string, body []byte) bool {
	var stamp string
	var signatures []string
	for part := range strings.SplitSeq(header, ",") {
		switch name, value, _ := strings.Cut(strings.TrimSpace(part), "="); name {
		case "t":
			stamp = value
		case "v1":
			signatures = append(signatures, value)
		}
	}
	if at, err := strconv.ParseInt(stamp, 10, 64); err != nil || at < s.Now().Unix()-stripeTolerance {
		return false
	}
	mac := hmac.New(sha256.New, []byte(s.WebhookSecret))
	_, _ = mac.Write(append([]byte(stamp+"."), body...))
	want := []byte(hex.EncodeToString(mac.Sum(nil)))
	for _, got := range signatures {
		if hmac.Equal([]byte(got), want) {
			return true
		}
	}
	return false
}

// Verify checks the header Stripe-Signature.
func (s Stripe) Verify(_ context.Context, r *http.Request, body []byte) (Notice, error) {
	if !s.signed(r.Header.Get("Stripe-Signature"), body) {
		return reject("the signature is wrong or older than five minutes")
	}
	var e stripeEvent
	if err := bounded.JSON(body, &e); err != nil {
		return reject("the body is not a Stripe event")
	}
	return s.noticeOf(&e)
}

type stripeEvent struct {
	ID   string `json:"id"`
	Type string `json:"type"`
	Live bool   `json:"livemode"`
	Data struct {
		Object stripeObject `json:"object"`
	} `json:"data"`
}

// List reads the account's events, which are the bodies of its webhooks.
func (s Stripe) List(ctx context.Context, since time.Time, cursor string) (notices []Notice, next string, _ error) {
	query := url.Values{"limit": {"50"}, "types[]": {"payment_intent.succeeded", "refund.created", "refund.updated", "refund.failed",
		"charge.dispute.funds_withdrawn", "charge.dispute.funds_reinstated"}}
	if !since.IsZero() {
		query.Set("created[gte]", strconv.FormatInt(since.Unix(), 10))
	}
	if cursor != "" {
		query.Set("starting_after", cursor)
	}
	var page struct {
		Data    []stripeEvent `json:"data"`
		HasMore bool          `json:"has_more"`
	}
	if err := s.get(ctx, "/v1/events", query, &page); err != nil {
		return nil, "", err
	}
	for i := range page.Data {
		e := &page.Data[i]
		n, err := s.noticeOf(e)
		if err != nil {
			return nil, "", fmt.Errorf("event %.100q: %w", e.ID, err)
		}
		if o := &e.Data.Object; n.Kind != "" && n.Kind != Declined {
			n.Card, n.Description = o.Customer+" "+o.PaymentMethod, o.Description
			notices = append(notices, n)
		}
		next = e.ID
	}
	if !page.HasMore {
		return notices, "", nil
	}
	if next == "" || next == cursor {
		return nil, "", errors.New("the gateway's list of events does not continue")
	}
	return notices, next, nil
}

func (s Stripe) noticeOf(e *stripeEvent) (Notice, error) {
	if !e.Live && !s.AllowTest {
		return Notice{}, nil
	}
	switch o := e.Data.Object; e.Type {
	case "checkout.session.completed", "checkout.session.async_payment_succeeded":
		if o.PaymentStatus == "paid" {
			return o.notice(Paid, o.PaymentIntent, o.PaymentIntent, o.AmountTotal)
		}
	case "payment_intent.succeeded":
		return o.notice(Paid, o.ID, o.ID, o.AmountReceived)
	case "payment_intent.payment_failed":
		return Notice{Kind: Declined, Ref: o.Metadata.Order, Reason: o.LastError.reason(), Final: o.LastError.final()}, nil
	case "refund.created", "refund.updated", "refund.failed", "charge.refund.updated":
		kinds := map[string]Kind{"succeeded": Refund, "failed": Reinstated, "canceled": Reinstated}
		if kind := kinds[o.Status]; kind != "" {
			return o.notice(kind, o.PaymentIntent, o.ID, o.Amount)
		}
	case "charge.dispute.funds_withdrawn":
		return o.notice(Chargeback, o.PaymentIntent, o.ID, o.Amount)
	case "charge.dispute.funds_reinstated":
		return o.reinstated()
	}
	return Notice{}, nil
}

// reinstated says what a dispute has returned. A lost one may return a part, such as what was refunded before. Its
// balance transactions are in the currency of the Stripe account, so only their ratio counts.
func (o stripeObject) reinstated() (Notice, error) {
	withdrawn, returned := new(big.Int), new(big.Int)
	for _, t := range o.Transactions {
		if t.Amount < 0 {
			withdrawn.Sub(withdrawn, big.NewInt(t.Amount))
		} else {
			returned.Add(returned, big.NewInt(t.Amount))
		}
	}
	switch {
	case o.Status != "lost", withdrawn.Sign() > 0 && returned.Cmp(withdrawn) >= 0:
		return o.notice(Reinstated, o.PaymentIntent, o.ID, o.Amount)
	case withdrawn.Sign() == 0:
		return Notice{}, nil
	}
	returned.Mul(returned, big.NewInt(o.Amount))
	part := returned.Quo(returned, withdrawn).Int64()
	if part == 0 {
		return Notice{}, nil
	}
	return o.notice(Reinstated, o.PaymentIntent, o.ID+PartSuffix, part)
}

// PartSuffix follows a chargeback's id in the id of a Reinstated notice that returns only a part of it.
const PartSuffix = "-part"
