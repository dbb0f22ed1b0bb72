package invoices

import "meridian/central/office/billing/invoices/dayend"

// DayEnd is the end of a day in SQL: the date, the instant, and that instant in Unix microseconds.
type DayEnd struct{ Day, Instant, Micros string }

func (e DayEnd) at() dayend.At { return dayend.At{Day: e.Day, Instant: e.Instant, Micros: e.Micros} }

// Positions is a subquery with each account's open items and its whole debt, which is negative for credit. It does not
// read the general ledger. expectedBalances is the same identity for the present.
func (e DayEnd) Positions() string { return e.at().Positions() }

// UnbilledAccounts is a subquery with the accounts that have a charge on no document.
const UnbilledAccounts = `(SELECT account FROM daily_charges WHERE invoice = '' AND amount <> 0
	UNION ALL SELECT account FROM adjustments WHERE invoice = '' AND kind <> 'write_off')`
