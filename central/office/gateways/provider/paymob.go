package provider

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"meridian/internal/bounded"
	"meridian/internal/money"
)

// Paymob uses intentions and the Unified Checkout.
type Paymob struct{ Config }

// paymobSigned lists the signed fields in their order.
const paymobSigned = `amount_cents created_at currency error_occured has_parent_transaction id integration_id is_3d_secure is_auth is_capture
	is_refunded is_standalone_payment is_voided order.id owner pending source_data.pan source_data.sub_type source_data.type success`

var startsWithYear = regexp.MustCompile(`^\d{4}-`)

// Step is the currency's minor unit.
func (Paymob) Step(c money.Currency) money.Amount { return unit(c.Places()) }

// Open creates an intention. Paymob demands billing data, and gets placeholders.
func (p Paymob) Open(ctx context.Context, o Order) (Session, error) {
	var out struct {
		Order  json.Number `json:"intention_order_id"`
		Secret string      `json:"client_secret"`
	}
	base, count := cmp.Or(p.APIURL, "https://accept.paymob.com"), int64(o.Amount/p.Step(o.Currency))
	err := p.post(ctx, base+"/v1/intention/", map[string]any{
		"amount": count, "currency": o.Currency, "payment_methods": []json.Number{json.Number(p.MerchantID)},
		"items":             []any{map[string]any{"name": o.Description, "amount": count, "quantity": 1}},
		"billing_data":      map[string]string{"first_name": "NA", "last_name": "NA", "phone_number": "NA", "email": "NA"},
		"special_reference": o.ID, "notification_url": o.WebhookURL, "redirection_url": o.ReturnURL,
	}, &out, "Authorization", "Token "+p.SecretKey)
	query := url.Values{"publicKey": {p.PublicKey}, "clientSecret": {out.Secret}}
	return Session{Ref: out.Order.String(), URL: base + "/unifiedcheckout/?" + query.Encode()}, err
}

type paymobTransaction map[string]any

// text returns a field as it was written.
func (t paymobTransaction) text(path string) string {
	var value any = map[string]any(t)
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	if value == nil {
		return ""
	}
	return fmt.Sprint(value)
}

func (t paymobTransaction) is(name string) bool { return t.text(name) == "true" }

// wellFormed pins the borders between the signed values, which are joined without a separator. Otherwise a payer, who
// sees the signature on returning, could move a digit from the integration's id to the transaction's and be paid twice.
func (t paymobTransaction) wellFormed() bool {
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
		Type string            `json:"type"`
		Obj  paymobTransaction `json:"obj"`
	}
	decoder, err := bounded.JSONDecoder(body)
	if err != nil {
		return reject(err.Error())
	}
	decoder.UseNumber()
	if decoder.Decode(&e) != nil {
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

func (p Paymob) notice(t paymobTransaction) (Notice, error) {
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
