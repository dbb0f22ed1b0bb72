package invoices

import "meridian/central/office/billing/invoices/dayend"

// ReceivablesSQL returns a subquery with what was open of each item at the end of a day. Its columns are entity, region,
// currency, account, customer, due_date, kind and amount, which is in whole minor units and above zero.
//
// The arguments are SQL: the day, the instant of its end, and the minor unit of v.currency in micro-units. The amount is
// what is open now, plus what was allocated since. Funds that were allocated on issue count from the item's date.
func ReceivablesSQL(day, end, unit string) string {
	return dayend.At{Day: day, Instant: end}.Receivables(unit)
}
