package charged

import (
	"time"

	"meridian/internal/pure/money"
)

// Extra is a charge that came with a sale or a change of plan, and is no fee. Its amounts are at the ledger's prices.
type Extra struct {
	Invoice string // empty until it is invoiced
	Line    int
	Amount  money.Amount
	Whole   money.Amount // of its line

	Offering, Component string // of a set-up charge
}

// End is the end of a service, as far as the centre's credits depend on it.
type End struct {
	At        time.Time
	Backdated bool // the region ends the service later than At
	Imposed   bool // the operator ends it, so the unused days are credited whatever the plan's rule
}

// Credits reports whether the centre may give back more than the region refunds.
func (e End) Credits() bool { return e.Backdated || e.Imposed }

// EndCredits are what the centre will credit after a service's end.
type EndCredits struct {
	PastDays  money.Amount            // for the time after End.At, beyond the region's refunds
	ByInvoice map[string]money.Amount // the same with the end's refunds
	Unbilled  money.Amount            // the part of PastDays that is of charges without an invoice, so lacks added tax
	Outages   money.Amount            // compensation that waits for an invoice
	Spent     money.Amount            // an add-on's refund that has paid for its plan; it is only credited against a debt
}
