package provider

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"meridian/internal/format/bounded"
	"meridian/internal/pure/money"
)

func yooKassaGateway() Gateway {
	return Gateway{
		Kind: "yookassa",
		Name: "YooKassa",
		Fields: map[string]Field{
			"merchant_id": {Hint: "The shop id.", Required: true, Numeric: true},
			"receipt_vat": {Hint: "For a shop with fiscal receipts. This rate is for top-ups; an invoice has its own."},
			"tax_system":  {Hint: "1 to 6. Only if your cash register has several tax systems."},
		},
		TestKeys: regexp.MustCompile(`^test_`),
		New:      func(c Config) Provider { return YooKassa{c} },
	}
}

// YooKassa signs nothing, so only what its API answers is believed.
type YooKassa struct{ Config }

type yooAmount struct {
	Value    string         `json:"value"`
	Currency money.Currency `json:"currency"`
}

type yooObject struct {
	ID           string    `json:"id"`
	Status       string    `json:"status"`
	PaymentID    string    `json:"payment_id"`
	Amount       yooAmount `json:"amount"`
	Test         bool      `json:"test"`
	Confirmation struct {
		URL string `json:"confirmation_url"`
	} `json:"confirmation"`
	Cancellation struct {
		Reason string `json:"reason"`
	} `json:"cancellation_details"`
}

func (y YooKassa) url(path string) string { return cmp.Or(y.APIURL, "https://api.yookassa.ru") + path }

func (y YooKassa) authorization() string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(y.MerchantID+":"+y.SecretKey))
}

// Step is the currency's minor unit, and at least 0.01.
func (YooKassa) Step(c money.Currency) money.Amount { return unit(min(c.Places(), 2)) }

func (y YooKassa) get(ctx context.Context, path string, out any) (status int, _ error) {
	return y.call(ctx, http.MethodGet, y.url(path), "", out, "Authorization", y.authorization())
}

// Open creates a payment that is captured at once.
func (y YooKassa) Open(ctx context.Context, o Order) (Session, error) {
	in := map[string]any{
		"amount": yooAmount{o.Amount.String(), o.Currency}, "capture": true, "description": o.Description,
		"confirmation": map[string]string{"type": "redirect", "return_url": o.ReturnURL},
	}
	if o.Receipt != nil {
		in["receipt"] = y.receipt(o)
	}
	var out yooObject
	err := y.post(ctx, y.url("/v3/payments"), in, &out, "Authorization", y.authorization(), "Idempotence-Key", o.ID)
	return Session{Ref: out.ID, URL: out.Confirmation.URL}, err
}

// Test reads the shop's settings, and compares them with ours.
func (y YooKassa) Test(ctx context.Context, _ Order) error {
	var shop struct {
		Status        string `json:"status"`
		Receipts      bool   `json:"fiscalization_enabled"` // the older field
		Fiscalization struct {
			Enabled bool `json:"enabled"`
		} `json:"fiscalization"`
	}
	switch _, err := y.get(ctx, "/v3/me", &shop); {
	case err != nil:
		return err
	case shop.Status == "disabled":
		return errors.New("the shop cannot take payments: finish its set-up at YooKassa")
	case (shop.Receipts || shop.Fiscalization.Enabled) && y.ReceiptVAT == "":
		return errors.New("the shop has receipts switched on: choose the VAT of receipts (receipt_vat)")
	}
	return nil
}

// yooRefundLag is how long a refund may stay pending. Refunds can be listed only by the time of their creation.
const yooRefundLag = 24 * time.Hour

// List reads the payments, and then the refunds. The cursor is the kind of object, a space and YooKassa's own cursor.
func (y YooKassa) List(ctx context.Context, since time.Time, cursor string) (notices []Notice, next string, _ error) {
	if since.IsZero() {
		since = y.Now().Add(-ListWindow)
	}
	object, after, _ := strings.Cut(cmp.Or(cursor, "payment"), " ")
	query, filter := url.Values{"limit": {"50"}, "status": {"succeeded"}}, "captured_at.gte"
	if object == "refund" {
		filter, since = "created_at.gte", since.Add(-yooRefundLag)
	}
	query.Set(filter, since.UTC().Format("2006-01-02T15:04:05.000Z"))
	if after != "" {
		query.Set("cursor", after)
	}
	var page struct {
		Items []yooObject `json:"items"`
		Next  string      `json:"next_cursor"`
	}
	if _, err := y.get(ctx, "/v3/"+object+"s?"+query.Encode(), &page); err != nil {
		return nil, "", err
	}
	for i := range page.Items {
		n, err := y.notice(object, &page.Items[i])
		if err != nil {
			return nil, "", fmt.Errorf("%s %.100q: %w", object, page.Items[i].ID, err)
		}
		if n.Kind != "" && n.Kind != Declined {
			notices = append(notices, n)
		}
	}
	switch {
	case page.Next != "" && page.Next == after:
		return nil, "", errors.New("the gateway's list does not continue")
	case page.Next != "":
		next = object + " " + page.Next
	case object == "payment":
		next = "refund"
	}
	return notices, next, nil
}

// Verify takes the object's id from the body, and everything else from the API.
func (y YooKassa) Verify(ctx context.Context, _ *http.Request, body []byte) (Notice, error) {
	var e struct {
		Event  string `json:"event"`
		Object struct {
			ID string `json:"id"`
		} `json:"object"`
	}
	if bounded.JSON(body, &e) != nil || !validID.MatchString(e.Object.ID) {
		return reject("the body is not a YooKassa notification")
	}
	object, _, _ := strings.Cut(e.Event, ".")
	if object != "payment" && object != "refund" {
		return Notice{}, nil
	}
	var o yooObject
	switch status, err := y.get(ctx, "/v3/"+object+"s/"+e.Object.ID, &o); {
	case status == http.StatusNotFound:
		return reject("YooKassa does not know this object")
	case err != nil:
		return Notice{}, err
	}
	return y.notice(object, &o)
}

// notice says what a payment or refund reports.
func (y YooKassa) notice(object string, o *yooObject) (Notice, error) {
	switch {
	case object == "payment" && o.Status == "canceled":
		return Notice{Kind: Declined, Ref: o.ID, Reason: o.Cancellation.Reason}, nil
	case o.Status != "succeeded", o.Test && !y.AllowTest:
		return Notice{}, nil
	}
	amount, err := money.Parse(o.Amount.Value)
	if err != nil {
		return reject("the amount is malformed")
	}
	if object == "refund" {
		return checked(Notice{Kind: Refund, Payment: o.PaymentID, ID: o.ID, Amount: amount, Currency: o.Amount.Currency})
	}
	return checked(Notice{Kind: Paid, Ref: o.ID, Payment: o.ID, ID: o.ID, Amount: amount, Currency: o.Amount.Currency})
}

// vatCode returns YooKassa's code for a rate, or 0. An advance has the calculated rate, such as 22/122.
func vatCode(rate string, advance bool) int {
	codes := map[string][2]int{
		NoVAT: {1, 1}, "0": {2, 2}, "5": {7, 9}, "7": {8, 10}, "10": {3, 5}, "20": {4, 6}, "22": {11, 12},
	}[rate]
	if advance {
		return codes[1]
	}
	return codes[0]
}

func (y YooKassa) receipt(o Order) map[string]any {
	customer := map[string]string{}
	if o.Payer.Email != "" {
		customer["email"] = o.Payer.Email
	}
	if o.Payer.Phone != "" {
		customer["phone"] = strings.TrimPrefix(o.Payer.Phone, "+")
	}
	var items []any
	for _, item := range o.Receipt.Items {
		code := vatCode(item.VAT, item.Advance)
		if code == 0 {
			code = vatCode(y.ReceiptVAT, item.Advance)
		}
		text, mode, subject := "Услуги связи, счёт "+o.Description, "full_payment", "service"
		if item.Advance {
			text, mode, subject = "Предоплата за услуги связи", "full_prepayment", "payment"
		}
		items = append(items, map[string]any{"description": cut(text, 128), "quantity": 1, "measure": "piece",
			"amount": yooAmount{item.Amount.String(), o.Currency}, "vat_code": code, "payment_mode": mode,
			"payment_subject": subject})
	}
	out := map[string]any{"customer": customer, "items": items}
	if y.TaxSystem != "" {
		out["tax_system_code"] = json.Number(y.TaxSystem)
	}
	return out
}
