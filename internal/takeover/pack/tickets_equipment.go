package pack

import (
	"time"

	"meridian/internal/pure/money"
)

// Ticket is a row of tickets.csv: a customer's request that staff have not finished.
type Ticket struct {
	Origin
	ID       string    `csv:"id,required"`
	Account  string    `csv:"account,required"`
	Subject  string    `csv:"subject"`
	Text     string    `csv:"text"` // the request, which the customer can see
	Note     string    `csv:"note"` // for staff only
	Priority string    `csv:"priority"`
	OpenedAt time.Time `csv:"opened_at"`
	Closed   bool      `csv:"closed"` // such a row is left out
}

// Equipment is a row of equipment.csv: an item of the company that a customer has.
type Equipment struct {
	Origin
	Serial       string       `csv:"serial,required"`
	Account      string       `csv:"account,required"`
	Subscription string       `csv:"subscription"` // empty is the account's first service
	Model        string       `csv:"model"`
	Deposit      money.Amount `csv:"deposit"` // that the customer has paid; it is no part of the balance
	Since        time.Time    `csv:"since"`
}
