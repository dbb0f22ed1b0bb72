package postpaid

// ManualAmounts is a subquery for reports: the manual charges and credits. An amount is positive if the customer pays
// it. It includes tax, unless its offering has net prices. offering and last_day are set for a UsageCharge. invoice is
// empty until it is billed.
//
// Deprecated: read the view published.manual_amounts.
const ManualAmounts = `(SELECT account, id, kind, amount, currency, tax_code, created_at, invoice, offering, last_day ` +
	`FROM adjustments WHERE kind <> 'write_off')`
