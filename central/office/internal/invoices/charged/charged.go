// Package charged lets checks and reports read fees and their reductions in SQL.
package charged

// Fees is a subquery with the daily charges of fees and of their refunds.
const Fees = `(SELECT account, subscription, day, kind, amount, period_end FROM daily_charges
	WHERE kind IN ('fee', 'fee_refund'))`

// FeeNoteLines is a subquery with the lines of credit notes that reduce a fee, apart from the regions' own refunds. amount
// is positive, and at the ledger's prices.
const FeeNoteLines = `(SELECT s.account, l.subscription, v.corrects AS invoice, v.reason,
		0 - l.net - CASE WHEN fee.net_price THEN 0 ELSE l.tax END AS amount
	FROM invoice_shares AS s JOIN invoices AS v ON v.id = s.invoice
	JOIN invoice_lines AS l ON l.invoice = s.invoice AND l.account = s.account
	JOIN invoice_lines AS fee ON fee.invoice = v.corrects AND fee.n = l.corrects
	WHERE v.kind = 'credit_note' AND v.state <> 'draft' AND NOT v.booked AND l.kind = 'fee')`
