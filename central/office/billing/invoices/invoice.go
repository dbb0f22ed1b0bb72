// Package invoices owns invoices, credit notes, debit notes and pro-formas: their totals and tax, their issue, and the
// allocation of an account's funds to them. Package billing decides what goes on an invoice, and package invoiceforms
// renders it. See docs/office/invoices.md.
//
// All amounts are signed as the customer's debt, so those of a credit note are negative. A date is midnight UTC of
// the calendar day.
package invoices

import (
	"strings"
	"time"

	"meridian/central/office/billing/entities"
	"meridian/central/office/customers/records"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Kind says what a document is.
type Kind string

// Kinds of documents.
const (
	KindInvoice    Kind = entities.Invoice
	KindCreditNote Kind = entities.CreditNote
	KindDebitNote  Kind = entities.DebitNote
	KindProForma   Kind = entities.ProForma // asks for a prepayment; it is no debt and posts no tax
)

// Kinds of open items that are no documents. They have a total, a due date and a number to pay with, but no lines and no
// tax, and are never printed or listed among the documents.
const (
	KindChargeback  Kind = "chargeback"   // money that had left the account when its payment was reversed
	KindOpeningDebt Kind = "opening_debt" // brought from another billing system
	KindDeposit     Kind = "deposit"
	KindOtherDebt   Kind = "other_debt" // such as a bonus that was withdrawn after it had been transferred
)

// DocumentSQL is the condition on a column kind, of invoices or invoice_shares, that leaves out those open items.
const DocumentSQL = `kind IN ('invoice', 'credit_note', 'debit_note', 'pro_forma')`

// IsDocument reports whether the kind is one of the four that are issued and printed.
func (k Kind) IsDocument() bool { return itemPrefixes[k] == "" }

// State says how far a document is settled. A credit note or pro-forma stays Issued.
type State string

// States of a document.
const (
	Draft      State = "draft"
	Issued     State = "issued"
	PartlyPaid State = "partly_paid"
	Paid       State = "paid"
	Overdue    State = "overdue" // never stored: see StateOn
	Credited   State = "credited"
	WrittenOff State = "written_off"
)

// Invoice is a document of any Kind. Its author sets the fields down to Lines.
type Invoice struct {
	ID       string
	Kind     Kind
	Entity   string // default: the entity that serves Region
	Account  string // the account that pays; lines may be of other accounts in the same currency
	Customer string // the buyer; default: the payer of Account
	Region   string // default: the home of Account
	Currency money.Currency
	Language string    // default: the customer's, or the one that the seller's country prescribes, or en
	Date     time.Time `db:"issue_date"` // default: today; a date in a closed period moves to the first open day
	Due      time.Time `db:"due_date"`   // default: DefaultTermDays after Date
	From     time.Time `db:"period_from"`
	To       time.Time `db:"period_to"` // the last day of the period; both are zero without one
	Run      string    // the billing run that made it
	Corrects string    // the id of the invoice that a note refers to; may be empty
	Reason   string    // of a note; printed
	Booked   bool      // a note for charges that the core has booked already, as after re-rating: it moves no money
	Lines    []Line

	// Compute sets these.
	Taxes           []Tax
	Shares          []Share // one for each account, in the order of the lines; Account always has one
	Net, Tax, Total money.Amount

	// Saving and issuing set these.
	State          State
	Number         string // empty on a draft
	Series         string
	Seq            int64
	CreatedAt      time.Time // the instant of issue, or of saving a draft
	CorrectsNumber string
	CorrectsDate   time.Time
	Seller         entities.Entity `db:"-"`
	Buyer          Buyer           `db:"-"`
	Edition        int             `db:"-"` // of the forms; 0 on a document from before the national ones, whose PDF stays plain

	// The account summary of an issued invoice. Notes and pro-formas have none.
	PreviousBalance money.Amount // what was owed after the previous invoice; negative for credit
	Payments        money.Amount // received since then, less chargebacks
	Adjustments     money.Amount // other changes of the debt since then: notes, write-offs, bonuses, transfers
	Prepaid         money.Amount // the part of Total that was settled on issue (EN 16931 BT-113)

	// These follow the allocations.
	Open       money.Amount
	Credited   money.Amount // the sum of the credit notes that refer to it, as a positive amount
	WrittenOff money.Amount

	prepared bool // by Prepare, and not issued yet
}

// DefaultTermDays is the payment term of a document without a due date.
const DefaultTermDays = 14

// Balance is what the customer owed in all after this invoice. It is negative for credit.
func (v *Invoice) Balance() money.Amount {
	return v.PreviousBalance - v.Payments + v.Adjustments + v.Total
}

// AmountDue is what the document asks the customer to pay. On an invoice it includes earlier debt.
func (v *Invoice) AmountDue() money.Amount {
	if v.Kind != KindInvoice {
		return max(v.Total-v.Prepaid, 0)
	}
	return max(v.Balance(), 0)
}

// CarriedForward is the part of AmountDue that belongs to earlier items, which keep their own due dates.
func (v *Invoice) CarriedForward() money.Amount {
	return max(v.AmountDue()-max(v.Total-v.Prepaid, 0), 0)
}

// StateOn returns State, or Overdue if something is open after the due date.
func (v *Invoice) StateOn(today time.Time) State {
	if v.Open > 0 && today.After(v.Due) {
		return Overdue
	}
	return v.State
}

// Buyer is the customer as at issue.
type Buyer struct {
	Name      string `json:"name,omitempty"`
	Company   bool   `json:"company,omitempty"`
	TaxNumber string `json:"tax_number,omitempty"`
	Email     string `json:"email,omitempty"`
	Street    string `json:"street,omitempty"`
	City      string `json:"city,omitempty"`
	Postcode  string `json:"postcode,omitempty"`
	Country   string `json:"country,omitempty"`

	TaxBranchCode string          `json:"tax_branch_code,omitempty"`
	Legal         records.Address `json:"legal,omitzero"` // the registered address, if the one above is another
	Site          records.Address `json:"site,omitzero"`  // where the services are, if that is one place
}

// PostalKey sorts buyers in postal order.
func (b *Buyer) PostalKey() string {
	return strings.ToLower(strings.Join([]string{b.Country, b.Postcode, b.City, b.Street, b.Name}, "\x00"))
}

// Kinds of lines besides those of projection.ChargeKind.
const (
	LineRounding = "rounding" // has no Description
	LineManual   = "manual"   // a manual charge or credit, or a note's own text
)

// Units of a line's quantity.
const (
	UnitPiece   = ""
	UnitBytes   = "bytes"
	UnitSeconds = "seconds"
	UnitEvents  = "events"
	UnitDays    = "days"
)

// Tax categories of EN 16931 (UNTDID 5305).
const (
	TaxStandard = "S"
	TaxZero     = "Z"
	TaxExempt   = "E" // needs a reason
	TaxOutside  = "O" // not subject to tax

	TaxReverseCharge = "AE" // the buyer accounts for the tax; the reason says so
)

// Line is one printed line. Account, Subscription, Kind, Offering and Component lead to its rows in daily_charges.
type Line struct {
	Account      string // default: the invoice's
	Subscription string
	Service      string // the heading of the subscription's lines, such as the offering's name; no personal data
	Kind         string // a projection.ChargeKind, LineManual or LineRounding
	Offering     string
	Component    string
	Ref          string    // the id of a manual charge or credit
	Description  string    // in the invoice's language
	From         time.Time `db:"period_from"`
	To           time.Time `db:"period_to"` // the last day; both are zero without a period
	Quantity     int64     // 0 when there is none to print
	Unit         string
	Exact        money.Amount // the sum of the ledger's charges, from which Round makes Amount
	Discount     money.Amount // what promotions took off; Amount is after it
	Amount       money.Amount // as printed, in whole minor units
	NetPrice     bool         // tax comes on top of Amount
	TaxCode      string
	TaxCategory  string // default: by TaxRate, Exemption and TaxCode
	TaxRate      tariff.Percent
	Exemption    string // why no tax is charged
	Corrects     int    // on a note: the number of the invoice's line, from 1

	// Compute sets these. They add up to the invoice's Net and Tax.
	Net, Tax money.Amount

	Login string // of the subscription, if that is network access; saving and issuing set it

	most *remainder // on a credit note: what is left of the invoice's line, which bounds Net and Tax
}

// Tax is the sum of one rate.
type Tax struct {
	Code      string // of its first line
	Category  string
	Rate      tariff.Percent
	Exemption string
	Net, Tax  money.Amount
	Added     money.Amount // the part of Tax that came on top of net prices
}

// Share is one account's part of a document: a branch's subtotal.
type Share struct {
	Account  string
	Name     string       // the account's customer, if that is not the buyer
	Number   string       // the account's number for payment slips
	Total    money.Amount // with tax
	AddedTax money.Amount // the part of Total that came on top of net prices
	Carry    money.Amount // the ledger's charges less the printed lines
	Open     money.Amount // exact, so it may be less than a minor unit

	// Since the account's previous invoice.
	DebtChange money.Amount // this share included
	Payments   money.Amount
}

// AccountNumber is the paying account's number for payment slips.
func (v *Invoice) AccountNumber() string {
	for i := range v.Shares {
		if v.Shares[i].Account == v.Account {
			return v.Shares[i].Number
		}
	}
	return ""
}

// Day returns the calendar day of t in t's location, as midnight UTC.
func Day(t time.Time) time.Time {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
}
