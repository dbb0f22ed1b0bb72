package invoices

// ReceivablesSQL returns a subquery with what was open of each item at the end of a day. Its columns are entity, region,
// currency, account, customer, due_date and amount, which is in whole minor units and above zero.
//
// The arguments are SQL: the day, the instant of its end, and the minor unit of v.currency in micro-units. Funds that
// were allocated on issue count from the item's date. A branch's negative share is in the total and among the
// allocations, so it is added back.
func ReceivablesSQL(day, end, unit string) string {
	return `(SELECT entity, region, currency, account, customer, due_date, amount - amount % unit AS amount FROM (
		SELECT v.entity, v.region, v.currency, v.account, v.customer, v.due_date, (` + unit + `)::DECIMAL AS unit,
			v.total::DECIMAL - coalesce(sum(l.amount), 0) - coalesce((SELECT sum(n.total) FROM invoice_shares AS n WHERE n.invoice = v.id AND n.total < 0), 0) AS amount
		FROM (SELECT id FROM invoices WHERE open > 0 UNION SELECT invoice FROM invoice_allocations WHERE at >= ` + end + `) AS c
			JOIN invoices AS v ON v.id = c.id
			LEFT JOIN invoice_allocations AS l ON l.invoice = v.id AND (l.at < ` + end + ` OR l.at <= v.created_at)
		WHERE v.state <> 'draft' AND v.kind NOT IN ('credit_note', 'pro_forma') AND v.issue_date <= ` + day + `
		GROUP BY v.id, v.entity, v.region, v.currency, v.account, v.customer, v.due_date, v.total) AS exact WHERE amount >= unit)`
}
