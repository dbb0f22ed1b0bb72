// Package provider speaks to card gateways, each in one file that begins with its Gateway.
// It knows no accounts and no database.
//
// A Provider opens a checkout on the gateway's own page, and turns the gateway's webhook into a verified Notice.
package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"strings"
	"time"

	"meridian/internal/format/bounded"
	"meridian/internal/pure/money"
)

// ErrRejected is wrapped by the error for a webhook that is malformed or does not come from the gateway.
var ErrRejected = errors.New("the webhook is rejected")

// Provider is a card gateway.
type Provider interface {
	// Open creates a hosted checkout.
	Open(ctx context.Context, o Order) (Session, error)
	// Verify checks a webhook and says what it reports. The Kind is empty if it is of no concern.
	Verify(ctx context.Context, r *http.Request, body []byte) (Notice, error)
	// Step is the smallest difference between two amounts that the gateway can charge.
	Step(c money.Currency) money.Amount
}

// Charger is a gateway that can charge a saved card.
type Charger interface {
	// Charge takes the money once for each Order.ID, if it is repeated within ChargeWindow. After an error the
	// outcome is unknown. The Kind is empty while the gateway is still processing the charge.
	Charge(ctx context.Context, o Order, token string) (Notice, error)
}

// Lister is a gateway that can say what it has reported.
type Lister interface {
	// List returns a page of the payments and reversals since an instant, which may be zero. The first cursor is
	// empty, and so is the one after the last page.
	List(ctx context.Context, since time.Time, cursor string) (_ []Notice, next string, _ error)
}

// Finder is a Charger that can say what became of a charge.
type Finder interface {
	// Find returns what Charge would return now. A charge may not be found for up to FindLag.
	Find(ctx context.Context, order string) (_ Notice, found bool, _ error)
}

// FindLag is how long a gateway's search may lag behind, with an hour to spare.
const FindLag = 2 * time.Hour

// Expirer is a gateway whose checkouts can be closed.
type Expirer interface {
	// Expire closes the checkout with a Session.ID. One that is no longer open is no error.
	Expire(ctx context.Context, id string) error
}

// Inquirer is a gateway that has no list, and must be asked about each checkout.
type Inquirer interface {
	// Inquire returns the last notice of the checkout with a Session.ID. The Kind is empty if there is none.
	Inquire(ctx context.Context, id string) (Notice, error)
}

// Tester is a gateway whose settings can be checked.
type Tester interface {
	// Test moves no money. Nobody pays the order, if a gateway needs one.
	Test(ctx context.Context, o Order) error
}

// ListWindow is how far back a Lister reaches. A gateway may keep its events no longer.
const ListWindow = 30 * 24 * time.Hour

// ChargeWindow is how long a charge may be repeated. A gateway may forget an idempotency key after 24 hours.
const ChargeWindow = 23 * time.Hour

// Order asks for a payment.
type Order struct {
	ID          string // new for each checkout or charge
	Amount      money.Amount
	Currency    money.Currency
	Description string
	ReturnURL   string
	CancelURL   string
	WebhookURL  string
	SaveCard    bool
	Payer       Payer    // only with Gateway.NeedsPhone, or with a receipt
	Receipt     *Receipt // nil if none is sent
}

// Payer is the customer who is asked to pay.
type Payer struct{ Name, Phone, Email string }

// Session is a hosted checkout.
type Session struct {
	Ref string // by which notices name it
	URL string
	ID  string // for an Expirer or Inquirer; empty if there is nothing to follow up
}

// Kind is what a notice reports.
type Kind string

// Kinds of notices.
const (
	Paid        Kind = "paid"
	Declined    Kind = "declined"
	Refund      Kind = "refund"
	RefundTotal Kind = "refund_total" // all that has been refunded of the payment so far
	Chargeback  Kind = "chargeback"
	Reinstated  Kind = "reinstated" // the money of a refund or chargeback came back
)

// Notice is a verified report of a gateway.
type Notice struct {
	Kind     Kind
	Ref      string // the Session.Ref or the id of a charge's Order; a reversal may have none
	Payment  string // the gateway's id of the payment
	ID       string // unique among the notices of its kind
	Amount   money.Amount
	Currency money.Currency
	Token    string // stands for the saved card
	Reason   string // the gateway's code for a decline
	Final    bool   // the declined card must not be charged again

	// Only a Lister sets these.
	Card        string // the token of the saved card that paid
	Description string // of the Order
}

// Settings are the credentials of a merchant account.
type Settings struct {
	APIURL        string `json:"api_url,omitempty"`
	SecretKey     string `json:"secret_key,omitempty"`
	WebhookSecret string `json:"webhook_secret,omitempty"`
	MerchantID    string `json:"merchant_id,omitempty"` // of the shop or the integration
	PublicKey     string `json:"public_key,omitempty"`
	APIKey        string `json:"api_key,omitempty"`     // a second key, such as for inquiries
	ReceiptVAT    string `json:"receipt_vat,omitempty"` // the default of Item.VAT; empty if no receipts are sent
	TaxSystem     string `json:"tax_system,omitempty"`  // the code that receipts state
}

// Config is what a Provider works with.
type Config struct {
	Settings
	Client    *http.Client
	Now       func() time.Time
	AllowTest bool // accept payments that the gateway marks as tests
}

const maxAnswer = 1 << 20

// call sends a request, and decodes the answer into out whatever its status. A refusal is an *Error.
// The headers come as name, value, name, value.
func (c Config) call(ctx context.Context, method, url, body string, out any, headers ...string) (status int, _ error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	for i := 0; i+1 < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	resp, err := c.Client.Do(req)
	if err != nil {
		return 0, err
	}
	defer func() { _ = resp.Body.Close() }()
	var answer json.RawMessage
	if err = bounded.ReadJSON(resp.Body, maxAnswer, &answer); err == nil {
		err = bounded.JSON(answer, out)
	}
	if resp.StatusCode/100 != 2 {
		return resp.StatusCode, c.refusal(resp.StatusCode, answer)
	} else if err != nil {
		return resp.StatusCode, fmt.Errorf("read the gateway's answer: %w", err)
	}
	return resp.StatusCode, nil
}

func (c Config) post(ctx context.Context, url string, in, out any, headers ...string) error {
	body, err := json.Marshal(in)
	if err == nil {
		_, err = c.call(ctx, http.MethodPost, url, string(body), out, headers...)
	}
	return err
}

func reject(why string) (Notice, error) { return Notice{}, fmt.Errorf("%w: %s", ErrRejected, why) }

var validID = regexp.MustCompile(`^[A-Za-z0-9_-]{1,120}$`)

// checked refuses a notice that could not be booked.
func checked(n Notice) (Notice, error) {
	if !validID.MatchString(n.Payment) || !validID.MatchString(n.ID) || n.Ref != "" && !validID.MatchString(n.Ref) {
		return reject("an id is missing or malformed")
	}
	if n.Amount <= 0 || n.Currency.Validate() != nil {
		return reject("the amount or currency is missing or malformed")
	}
	return n, nil
}

// unit is the amount of 1 in the last of so many decimal places.
func unit(places int) money.Amount {
	step := money.Amount(money.Micro)
	for range places {
		step /= 10
	}
	return step
}

// fromMinor returns 0 for a count that is out of range.
func fromMinor(count int64, unit money.Amount) money.Amount {
	if count < 0 || count > math.MaxInt64/int64(unit) {
		return 0
	}
	return money.Amount(count) * unit
}
