package change

import (
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Uncovered is the refusal of a plan change that would stop a prepaid service on paid days.
func Uncovered() string {
	return web.Mark("the balance does not cover the change, so the service would stop on paid days")
}

// Plan is what a request would do.
type Plan struct {
	Request
	At      time.Time // zero for at once
	Refusal error

	Shortfall money.Amount // of a plan change that waits for the period's end: the payment that would start it now

	// These are set if the request is Priced and not refused. A plan without a Subscription brings its own to Card.
	Account string    // empty for one that is yet to be opened
	Until   time.Time // the change's own lines are those that are due from At until then; zero for those of At
	Lines   []Line    // from now until each fee has renewed after the change, if all are paid on time
	Ends    []Loss

	Services []string    // whose charges Lines replace
	Term     tariff.Term // that a sale begins

	InvoicesNow bool // the account gets an invoice at once, with its unbilled charges and the change's own lines
}

// Kinds of lines.
const (
	Fee     = "fee"
	OneTime = "one_time"
	Refund  = "refund"

	// The amounts of these include tax.
	ExitFee      = "exit_fee"
	ChargedAgain = "charged_again" // for unused days that a credit note has given back already
	Credit       = "credit"        // a credit note
	Deposit      = "deposit"

	End = "end" // no charge: the service ends
)

// Line is one charge or refund.
type Line struct {
	Subscription string
	Kind         string
	Plan         *tariff.Offering // whose price it is, or else that of the service
	Component    string
	From, To     time.Time
	Due          time.Time
	Supplied     time.Time    // decides the tax rate: Due, or of a refund the start of the period that it reduces
	Amount       money.Amount // negative for a refund or a credit
	Discount     money.Amount // already deducted
	Counted      money.Amount // paid by unused days of an earlier plan, and already deducted
}

// AtPlanPrices reports whether the amount is without tax if its plan has net prices.
func (l *Line) AtPlanPrices() bool { return l.Kind == Fee || l.Kind == OneTime || l.Kind == Refund }

// Kinds of losses.
const (
	AddOn    = "add_on"
	Discount = "discount" // a promotion or a personal discount
)

// Loss is something that ends with a change.
type Loss struct {
	Kind  string
	ID    string // the add-on's subscription, or the promotion
	Name  string
	Value money.Amount // of a discount: what it would have taken off the fees of the following year
}

// Tax returns what one customer's invoices add to a line. That is zero unless its plan has net prices.
type Tax func(Line) (money.Amount, error)
