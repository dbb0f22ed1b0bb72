package change

import (
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Uncovered is the refusal of a plan change that would stop a prepaid service on paid days.
const Uncovered = "the balance does not cover the change, so the service would stop on paid days"

// Plan is what a request would do.
type Plan struct {
	Request
	At      time.Time // zero for at once
	Refusal error

	Shortfall money.Amount // of a plan change that waits for the period's end: the payment that would start it now

	// Set if the request is Priced and not refused. They are the centre's estimate, and assume that fees are paid on time.
	Bills []Bill // of the service and of the add-ons that follow it, from now until each fee has renewed after the change
	Ends  []Loss
}

// Bill is all that is charged and refunded at one instant.
type Bill struct {
	At    time.Time
	Lines []Line
	Total money.Amount // with tax
}

// Kinds of lines.
const (
	Fee     = "fee"
	OneTime = "one_time"
	Refund  = "refund"
	ExitFee = "exit_fee"
)

// Line is one charge or refund.
type Line struct {
	Subscription string
	Kind         string
	Plan         *tariff.Offering // whose price it is; nil for an exit fee
	Component    string
	From, To     time.Time
	Due          time.Time
	Supplied     time.Time    // decides the tax rate: Due, or of a refund the start of the period that it reduces
	Amount       money.Amount // at the plan's own prices; negative for a refund
	Tax          money.Amount // that is added to a net price
}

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
