package provider

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/http"
	"strings"

	"meridian/internal/bounded"
	"meridian/internal/money"
)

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

// Open creates a payment that is captured at once.
func (y YooKassa) Open(ctx context.Context, o Order) (Session, error) {
	var out yooObject
	err := y.post(ctx, y.url("/v3/payments"), map[string]any{
		"amount": yooAmount{o.Amount.String(), o.Currency}, "capture": true, "description": o.Description,
		"confirmation": map[string]string{"type": "redirect", "return_url": o.ReturnURL},
	}, &out, "Authorization", y.authorization(), "Idempotence-Key", o.ID)
	return Session{Ref: out.ID, URL: out.Confirmation.URL}, err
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
	status, err := y.call(ctx, y.url("/v3/"+object+"s/"+e.Object.ID), "", &o, "Authorization", y.authorization())
	switch {
	case status == http.StatusNotFound:
		return reject("YooKassa does not know this object")
	case err != nil:
		return Notice{}, err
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
