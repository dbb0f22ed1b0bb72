package provider

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"meridian/internal/format/bounded"
	"meridian/internal/pure/money"
)

func paymobGateway() Gateway {
	return Gateway{
		Kind: "paymob",
		Name: "Paymob",
		Fields: map[string]Field{
			"webhook_secret": {Hint: "The HMAC secret.", Required: true},
			"merchant_id":    {Hint: "The integration id.", Required: true, Numeric: true},
			"public_key":     {Required: true},
			"api_key":        {Hint: "With it, payments whose callback was lost are found."},
			"api_url":        {Hint: "Needed outside Egypt."},
		},
		TestKeys:   regexp.MustCompile(`k_test_`),
		NeedsPhone: true,
		New:        func(c Config) Provider { return Paymob{c} },
	}
}

// Paymob uses intentions and the Unified Checkout.
type Paymob struct{ Config }

// paymobSigned lists the signed fields in their order.
const paymobSigned = `amount_cents created_at currency error_occured has_parent_transaction id integration_id is_3d_secure is_auth is_capture
	is_refunded is_standalone_payment is_voided order.id owner pending source_data.pan source_data.sub_type source_data.type success`

var startsWithYear = regexp.MustCompile(`^\d{4}-`)

// Step is the currency's minor unit.
func (Paymob) Step(c money.Currency) money.Amount { return unit(c.Places()) }

// paymobExpiry is how many seconds a checkout lasts, because it cannot be closed earlier.
const paymobExpiry = 3600

func (p Paymob) url(path string) string { return cmp.Or(p.APIURL, "https://accept.paymob.com") + path }

// checkout is the payment page that Paymob documents for the country of the API's address.
func (p Paymob) checkout() string {
	for api, country := range map[string]string{"accept": "eg", "uae": "uae", "oman": "om", "ksa": "ksa"} {
		if strings.TrimSuffix(p.url(""), "/") == "https://"+api+".paymob.com" {
			return "https://" + country + ".checkout.paymob.com/"
		}
	}
	return p.url("/unifiedcheckout/")
}

// Open creates an intention. The payer needs a phone number. A missing name or e-mail address is sent as NA.
func (p Paymob) Open(ctx context.Context, o Order) (Session, error) {
	var out struct {
		Order  json.Number `json:"intention_order_id"`
		Secret string      `json:"client_secret"`
	}
	count := int64(o.Amount / p.Step(o.Currency))
	first, last, _ := strings.Cut(cmp.Or(strings.Join(strings.Fields(o.Payer.Name), " "), "NA"), " ")
	err := p.post(ctx, p.url("/v1/intention/"), map[string]any{
		"amount": count, "currency": o.Currency, "payment_methods": []json.Number{json.Number(p.MerchantID)},
		"items": []any{map[string]any{"name": o.Description, "amount": count, "quantity": 1}},
		"billing_data": map[string]string{"first_name": cut(first, 50), "last_name": cut(cmp.Or(last, first), 50),
			"phone_number": o.Payer.Phone, "email": cmp.Or(o.Payer.Email, "NA")},
		"special_reference": o.ID, "notification_url": o.WebhookURL, "redirection_url": o.ReturnURL, "expiration": paymobExpiry,
	}, &out, "Authorization", "Token "+p.SecretKey)
	query := url.Values{"publicKey": {p.PublicKey}, "clientSecret": {out.Secret}}
	session := Session{Ref: out.Order.String(), URL: p.checkout() + "?" + query.Encode()}
	if p.APIKey != "" {
		session.ID = session.Ref
	}
	return session, err
}

// token signs in to the older API, which has the inquiries.
func (p Paymob) token(ctx context.Context) (string, error) {
	var out struct {
		Token string `json:"token"`
	}
	if err := p.post(ctx, p.url("/api/auth/tokens"), map[string]string{"api_key": p.APIKey}, &out); err != nil {
		return "", fmt.Errorf("sign in with the API key: %w", err)
	}
	return out.Token, nil
}

// Test opens a checkout, which proves the secret key, the integration and its currency, and then tries the API key.
func (p Paymob) Test(ctx context.Context, o Order) error {
	o.Payer = Payer{Name: "Connection test", Phone: "+201000000000", Email: "test@example.com"}
	_, err := p.Open(ctx, o)
	if err == nil && p.APIKey != "" {
		_, err = p.token(ctx)
	}
	return err
}

// Inquire reads the last transaction of an order.
func (p Paymob) Inquire(ctx context.Context, id string) (Notice, error) {
	token, err := p.token(ctx)
	if err != nil {
		return Notice{}, err
	}
	var answer json.RawMessage
	err = p.post(ctx, p.url("/api/ecommerce/orders/transaction_inquiry"),
		map[string]any{"auth_token": token, "order_id": json.Number(id)}, &answer, "Authorization", "Bearer "+token)
	var refusal *Error
	if errors.As(err, &refusal) && refusal.Status == http.StatusNotFound { // nobody has tried to pay
		return Notice{}, nil
	} else if err != nil {
		return Notice{}, err
	}
	var t fields
	if err := decodeExactly(answer, &t); err != nil {
		return Notice{}, fmt.Errorf("read the gateway's answer: %w", err)
	}
	if t.text("order.id") != id {
		return Notice{}, errors.New("the gateway's answer is about another order")
	}
	return p.notice(t)
}

// decodeExactly keeps numbers as they were written.
func decodeExactly(data []byte, into any) error {
	decoder, err := bounded.JSONDecoder(data)
	if err != nil {
		return err
	}
	decoder.UseNumber()
	return decoder.Decode(into)
}

func (t fields) is(name string) bool { return t.text(name) == "true" }

// wellFormed pins the borders between the signed values, which are joined without a separator. Otherwise a payer, who
// sees the signature on returning, could move a digit from the integration's id to the transaction's and be paid twice.
func (t fields) wellFormed() bool {
	for name := range strings.FieldsSeq(paymobSigned) {
		flag := strings.HasPrefix(name, "is_") || strings.HasPrefix(name, "has_") || name == "error_occured" || name == "pending" || name == "success"
		if flag && !t.is(name) && t.text(name) != "false" {
			return false
		}
	}
	return startsWithYear.MatchString(t.text("created_at"))
}

// Verify checks the parameter hmac of a "transaction processed" callback.
func (p Paymob) Verify(_ context.Context, r *http.Request, body []byte) (Notice, error) {
	var e struct {
		Type string `json:"type"`
		Obj  fields `json:"obj"`
	}
	if decodeExactly(body, &e) != nil {
		return reject("the body is not a Paymob callback")
	}
	if e.Type != "TRANSACTION" {
		return Notice{}, nil
	}
	t, mac := e.Obj, hmac.New(sha512.New, []byte(p.WebhookSecret))
	for name := range strings.FieldsSeq(paymobSigned) {
		_, _ = mac.Write([]byte(t.text(name)))
	}
	if !hmac.Equal([]byte(r.URL.Query().Get("hmac")), []byte(hex.EncodeToString(mac.Sum(nil)))) || !t.wellFormed() {
		return reject("the signature is wrong")
	}
	if t.text("integration_id") != p.MerchantID {
		return reject("the transaction belongs to another integration")
	}
	return p.notice(t)
}

func (p Paymob) notice(t fields) (Notice, error) {
	n := Notice{Kind: Paid, Ref: t.text("order.id"), Payment: t.text("id"), ID: t.text("id"), Currency: money.Currency(t.text("currency"))}
	amount := func(name string) money.Amount {
		count, _ := strconv.ParseInt(t.text(name), 10, 64) // checked refuses what this leaves
		return fromMinor(count, p.Step(n.Currency))
	}
	n.Amount = amount("amount_cents")
	switch child := t.is("has_parent_transaction"); {
	case t.is("pending"), t.is("is_auth"), t.is("is_capture"), child && !t.is("success"):
		return Notice{}, nil
	case !t.is("success"):
		return Notice{Kind: Declined, Ref: n.Ref, Reason: "declined"}, nil
	case child: // a refund or void
		n.Kind, n.Payment = Refund, t.text("parent_transaction")
	case t.is("is_voided"):
		n.Kind, n.ID = RefundTotal, n.ID+"-void"
	case t.is("is_refunded"): // the flag is signed, and the sum is not
		n.Kind, n.Amount = RefundTotal, min(n.Amount, amount("refunded_amount_cents"))
		n.ID += "-" + strconv.FormatInt(int64(n.Amount), 10)
	}
	return checked(n)
}
