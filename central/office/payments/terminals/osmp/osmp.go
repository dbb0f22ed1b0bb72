// Package osmp reads the requests and daily registries of the OSMP (QIWI) provider protocol, and writes its responses.
package osmp

import (
	"encoding/xml"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/internal/pure/money"
)

// Commands.
const (
	Check   = "check"
	Pay     = "pay"
	GetInfo = "getInfo"
)

// Result is a result code. The agent repeats a request only after TryLater.
type Result int

// Result codes.
const (
	OK         Result = 0
	TryLater   Result = 1
	BadAccount Result = 4
	NoAccount  Result = 5
	Refused    Result = 7
	NotActive  Result = 79
	TooSmall   Result = 241
	TooLarge   Result = 242
	OtherFault Result = 300
)

// MaxAccount is the longest account, in characters.
const MaxAccount = 200

// maxDummySum is the largest sum of a check that counts as none. Agents that check before the payer has chosen an amount
// send 0.00 or 1.00.
const maxDummySum = money.Micro

// Request is a well-formed request.
type Request struct {
	Command  string
	TxnID    string // without leading zeros; empty for GetInfo
	Account  string
	Sum      money.Amount
	HasSum   bool   // always true for Pay; false for a dummy sum
	Day      string // of txn_date, as 2027-02-01; only for Pay
	Currency string // as sent; may be empty
}

// Response is the answer to a request.
type Response struct {
	XMLName xml.Name `xml:"response"`
	TxnID   string   `xml:"osmp_txn_id,omitempty"`
	PrvTxn  string   `xml:"prv_txn,omitempty"`
	Sum     string   `xml:"sum,omitempty"`
	Result  Result   `xml:"result"`
	Comment string   `xml:"comment,omitempty"`
}

// Answer is a response with only a result and a comment.
func Answer(result Result, comment string) Response {
	return Response{Result: result, Comment: comment}
}

// XML returns the body of the response to a request's parameters.
func (r Response) XML(form url.Values) []byte {
	if id := form.Get("txn_id"); txnID.MatchString(id) {
		r.TxnID = id
	}
	body, _ := xml.Marshal(r) // it holds only strings and a number
	return append([]byte(xml.Header), body...)
}

var (
	txnID = regexp.MustCompile(`^[0-9]{1,20}$`)
	sum   = regexp.MustCompile(`^[0-9]+(\.[0-9]{1,4})?$`)
)

// TxnID returns a payment's number without leading zeros. It stays text, because it may not fit in 64 bits.
func TxnID(text string) (string, bool) {
	if !txnID.MatchString(text) {
		return "", false
	}
	return strings.TrimLeft(text[:len(text)-1], "0") + text[len(text)-1:], true
}

// ValidAccount reports whether a text can name an account.
func ValidAccount(text string) bool {
	return text != "" && utf8.ValidString(text) && utf8.RuneCountInString(text) <= MaxAccount && !strings.ContainsFunc(text, unicode.IsControl)
}

// ParseRequest reads a request's parameters. If the response's result is not OK, it is the answer.
func ParseRequest(form url.Values) (Request, Response) {
	r := Request{Command: form.Get("command"), Account: strings.TrimSpace(form.Get("account")), Currency: form.Get("ccy")}
	for _, name := range []string{"command", "txn_id", "account", "sum", "txn_date", "ccy"} {
		for _, value := range form[name] {
			if value != form.Get(name) {
				return r, Answer(OtherFault, name+" is given twice")
			}
		}
	}
	if r.Command != Check && r.Command != Pay && r.Command != GetInfo {
		return r, Answer(OtherFault, "command must be check, pay or getInfo")
	}
	if r.Command != GetInfo {
		var ok bool
		if r.TxnID, ok = TxnID(form.Get("txn_id")); !ok {
			return r, Answer(OtherFault, "txn_id must have 1 to 20 digits")
		}
	}
	if !ValidAccount(r.Account) {
		return r, Answer(BadAccount, "account has the wrong form")
	}
	if text := form.Get("sum"); r.Command == Pay || r.Command == Check && text != "" {
		if !sum.MatchString(text) {
			return r, Answer(OtherFault, "sum must be a decimal such as 10.45")
		}
		amount, err := money.Parse(text)
		if err != nil {
			return r, Answer(TooLarge, "sum is too large")
		}
		r.Sum, r.HasSum = amount, r.Command == Pay || amount > maxDummySum
	}
	if r.Command == Pay {
		at, err := time.Parse("20060102150405", form.Get("txn_date"))
		if err != nil {
			return r, Answer(OtherFault, "txn_date must be YYYYMMDDhhmmss")
		}
		r.Day = at.Format(time.DateOnly)
	}
	return r, Response{}
}

// In reports whether the request is in a currency. One without ccy is in any.
func (r Request) In(c money.Currency) bool {
	numeric := map[string]money.Currency{
		"051": "AMD", "398": "KZT", "417": "KGS", "498": "MDL", "643": "RUB", "682": "SAR", "784": "AED", "818": "EGP", "826": "GBP",
		"840": "USD", "860": "UZS", "933": "BYN", "944": "AZN", "949": "TRY", "972": "TJS", "978": "EUR", "980": "UAH", "981": "GEL",
	}
	return r.Currency == "" || strings.EqualFold(r.Currency, string(c)) || numeric[r.Currency] == c
}
