package postpaid

// ManualAmounts is a subquery for reports: the manual charges and credits. An amount includes tax, and is positive if
// the customer pays it. invoice is empty until it is billed.
const ManualAmounts = `(SELECT account, id, kind, amount, currency, tax_code, created_at, invoice FROM adjustments WHERE kind <> 'write_off')`
