package payments

import (
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// openingKey begins the key of an opening balance. A caller's key begins with an operator's id.
const openingKey = "opening/"

// OpeningKey is the key of an account's opening balance. Keys are unique, so the database
// refuses a second one.
func OpeningKey(account string) string { return openingKey + account }

// NewOpeningBalance builds the record and the journal of a positive balance that an account
// brings from another billing system. No cash arrives, so it is booked against
// journal.OpeningBalances. It is kept among the payments because statements and re-rating read
// all central credit from there.
func NewOpeningBalance(account string, amount money.Amount, currency money.Currency, at int64) (Payment, journal.Journal) {
	p := Payment{ID: "opening-" + account, Key: OpeningKey(account), Account: account, Bucket: buckets.CashID(account),
		Amount: amount, Currency: currency, Method: "opening balance", At: at}
	return p, journal.Transfer("payment/"+p.ID, at, "opening_balance",
		journal.OpeningBalances, journal.CustomerPrepaid+account, journal.Unit(currency), int64(amount))
}

// IsOpeningBalance reports whether the record is an imported balance and not a customer's payment.
func (p *Payment) IsOpeningBalance() bool { return p.Key == OpeningKey(p.Account) }
