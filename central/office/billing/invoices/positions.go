package invoices

import "meridian/central/office/billing/invoices/dayend"

// DayEnd is the end of a day in SQL: the date, the instant, and that instant in Unix microseconds.
type DayEnd struct{ Day, Instant, Micros string }

func (e DayEnd) at() dayend.At { return dayend.At{Day: e.Day, Instant: e.Instant, Micros: e.Micros} }

// UnbilledCharges is a subquery with the rows of daily_charges that were not invoiced then, each with a sign.
func (e DayEnd) UnbilledCharges() string { return e.at().UnbilledCharges() }

// Positions is a subquery with each account's open items and its whole debt, which is negative for credit. It does not
// read the general ledger. expectedBalances is the same identity for the present.
func (e DayEnd) Positions() string { return e.at().Positions() }

// IncludedTaxes is a subquery with the tax that the documents up to the day have taken out of the ledger's income.
// subscription is empty unless a region made the charge at a price with tax.
func (e DayEnd) IncludedTaxes() string { return e.at().IncludedTaxes() }

// RunningFees is a subquery with the rows of daily_charges for the fees that cover later days. credited is what credit
// notes had given back of one, without tax.
//
// A refund ends its fee. One at the very start of a fee belongs to the fee before, if that covers the instant. A row with
// several fees of one day loses the refunds between them.
func (e DayEnd) RunningFees() string { return e.at().RunningFees() }

// UnbilledAccounts is a subquery with the accounts that have a charge on no document.
const UnbilledAccounts = `(SELECT account FROM daily_charges WHERE invoice = '' AND amount <> 0
	UNION ALL SELECT account FROM adjustments WHERE invoice = '' AND kind <> 'write_off')`
