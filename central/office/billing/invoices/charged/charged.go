// Package charged lets checks and reports read fees and their reductions in SQL.
package charged

import "strings"

// Fees is a subquery with the daily charges of fees and of their refunds.
const Fees = `(SELECT account, subscription, day, kind, offering, component, amount, period_end FROM daily_charges
	WHERE kind IN ('fee', 'fee_refund'))`

// FirstDay is the day of the oldest charge, or NULL.
const FirstDay = `(SELECT min(day) FROM daily_charges)`

// FeeNoteLines is a subquery with the lines of credit notes that reduce a fee, apart from the regions' own refunds. amount
// is positive, and at the ledger's prices.
const FeeNoteLines = `(SELECT s.account, l.subscription, v.corrects AS invoice, v.reason,
		0 - l.net - CASE WHEN fee.net_price THEN 0 ELSE l.tax END AS amount
	FROM invoice_shares AS s JOIN invoices AS v ON v.id = s.invoice
	JOIN invoice_lines AS l ON l.invoice = s.invoice AND l.account = s.account
	JOIN invoice_lines AS fee ON fee.invoice = v.corrects AND fee.n = l.corrects
	WHERE v.kind = 'credit_note' AND v.state <> 'draft' AND NOT v.booked AND l.kind = 'fee')`

// PlanNoteLines is a subquery with the lines of credit and debit notes that moved money and name a plan.
const PlanNoteLines = `(SELECT s.account, l.subscription, l.offering, l.component, l.net, l.tax,
		v.kind, v.currency, v.created_at
	FROM invoice_shares AS s JOIN invoices AS v ON v.id = s.invoice
	JOIN invoice_lines AS l ON l.invoice = s.invoice AND l.account = s.account
	WHERE s.kind <> 'invoice' AND v.kind IN ('credit_note', 'debit_note') AND v.state <> 'draft' AND NOT v.booked
		AND l.offering <> '')`

// NotesOf is a condition for RunningFees. It keeps to the notes of the accounts that meet another.
func NotesOf(accounts string) string {
	return `v.id IN (SELECT invoice FROM invoice_shares WHERE kind <> 'invoice' AND ` + accounts + `)`
}

// RunningFees is a subquery with the rows of daily_charges for the fees that cover later days. credited is what credit
// notes had given back of one, without tax. It reads only the credit notes that meet a condition.
//
// A refund ends its fee. One at the very start of a fee belongs to the fee before, if that covers the instant. A row with
// several fees of one day loses the refunds between them.
func RunningFees(day, instant, notes string) string {
	return RunningAmong(`daily_charges`, day, instant, notes)
}

// RunningAmong is RunningFees for the daily charges in a table or subquery.
func RunningAmong(charges, day, instant, notes string) string {
	same := func(row string) string {
		return strings.ReplaceAll(`@.account = c.account AND @.subscription = c.subscription AND @.offering = c.offering
			AND @.component = c.component`, "@", row)
	}
	refunds := ` FROM daily_charges AS r WHERE ` + same(`r`) + ` AND r.kind = 'fee_refund' AND r.day BETWEEN c.day AND ` + day
	return `(SELECT c.account, c.day, c.subscription, c.kind, c.offering, c.component, c.currency, c.invoice, c.tax_code,
			c.first_at, c.last_at, c.period_start, c.period_end, c.line_rate, coalesce(n.net, 0) AS credited,
			c.amount + CASE WHEN c.first_at = c.last_at THEN 0 ELSE coalesce((SELECT sum(r.amount)` + refunds + `
				AND r.period_start > c.first_at AND r.period_end <= c.last_at), 0)::INT8 END AS amount
		FROM ` + charges + ` AS c LEFT JOIN (SELECT v.corrects, l.account, l.subscription, l.offering, l.component,
				l.period_from, 0 - sum(l.net) AS net
			FROM invoices AS v JOIN invoice_lines AS l ON l.invoice = v.id
			WHERE v.kind = 'credit_note' AND v.state <> 'draft' AND NOT v.booked AND v.issue_date <= ` + day + `
				AND ` + notes + ` AND l.kind = 'fee' AND l.period_to > ` + day + ` GROUP BY 1, 2, 3, 4, 5, 6) AS n
			ON n.corrects = c.invoice AND n.period_from = c.day AND ` + same(`n`) + `
		WHERE c.kind = 'fee' AND c.amount > 0 AND c.day <= ` + day + ` AND c.period_end > ` + instant + `
			AND NOT EXISTS (SELECT 1` + refunds + ` AND r.period_start < c.period_end AND (r.period_end > c.last_at
				OR r.period_end = c.last_at AND NOT EXISTS (SELECT 1 FROM daily_charges AS b WHERE ` + same(`b`) + `
					AND b.kind = 'fee' AND b.first_at < c.last_at AND b.period_end > c.last_at))))`
}
