package charged

import "meridian/internal/pure/money"

// Extra is a charge that came with a sale or a change of plan, and is no fee. Its amounts are at the ledger's prices.
type Extra struct {
	Invoice string // empty until it is invoiced
	Line    int
	Amount  money.Amount
	Whole   money.Amount // of its line
}

// EndCredits are what the centre will credit after a service's end.
type EndCredits struct {
	PastDays  money.Amount            // for the time after an earlier last day
	ByInvoice map[string]money.Amount // the same with the end's refunds
	Unbilled  money.Amount            // the part of PastDays that is of charges without an invoice, so lacks added tax
	Outages   money.Amount            // compensation that waits for an invoice
	Spent     money.Amount            // an add-on's refund that has paid for its plan; it is only credited against a debt
}
