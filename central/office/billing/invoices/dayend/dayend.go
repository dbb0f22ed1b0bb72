// Package dayend has the subqueries for what customers owed at the end of a day.
//
// They read all history, unless they are given the sums that were carried from a closed month. They then read those
// sums and the later rows, with the same result. See docs/development/design/billing.md.
package dayend

import (
	"fmt"
	"strings"

	"meridian/central/office/billing/invoices/valuedate"
	"meridian/internal/pure/journal"
)

// At is the end of a day in SQL: the date, the instant, and that instant in Unix microseconds.
type At struct {
	Day, Instant, Micros string
	Carried              Carried // of that day or an earlier one; may be the zero value
}

// issued is the condition that the document or item v counts on the day.
func (e At) issued() string {
	return `v.state <> 'draft' AND v.kind <> 'pro_forma' AND v.issue_date <= ` + e.Day
}

// withInvoice joins the document v of the row l.
func (e At) withInvoice() string {
	return e.Carried.join(`SELECT id, state, kind, issue_date, created_at, entity, region, currency, account, customer,
		due_date FROM invoices WHERE id = l.invoice`, `v`)
}

// laterDocuments has the documents v that count on the day and are not carried, each with the rows l of a query.
func (e At) laterDocuments(rows string) string {
	return ` FROM invoices AS v` + e.Carried.join(rows, `l`) + ` WHERE v.issue_date > ` + e.Carried.daySQL() +
		` AND ` + e.issued()
}

// allocatedLater has the allocations l that count only after the day, with their items v.
func (e At) allocatedLater() string {
	return ` FROM invoice_allocations AS l` + e.withInvoice() + ` WHERE ` + e.issued() +
		` AND ` + valuedate.AllocatedAfter(e.Day, e.Instant)
}

// finalDebts lists the parts of a debt that a close makes final. allocations is a further condition on the rows l.
func (e At) finalDebts(allocations string) []string {
	return append(e.Carried.rows(debtKind, `account, '' AS unit, 0 AS open, amount AS other`),
		`SELECT l.account, '' AS unit, 0 AS open, l.carry + least(l.total, 0) AS other`+e.laterDocuments(
			`SELECT account, carry, total FROM invoice_shares WHERE invoice = v.id AND kind = 'invoice'`),
		`SELECT l.account, '', 0, l.amount FROM invoice_allocations AS l`+e.withInvoice()+`
			WHERE l.at >= `+instantSQL(e.Carried.until)+` AND `+allocations+` AND `+e.issued(),
		`SELECT account, '', 0, 0 - amount FROM payments
			WHERE at_us >= `+microsSQL(e.Carried.until)+` AND at_us < `+e.Micros)
}

// Positions is a subquery with each account's open items and its whole debt, which is negative for credit.
func (e At) Positions() string {
	return `(SELECT account, currency, greatest(sum(open), 0) AS open, sum(debt) AS debt
		FROM ` + e.Debts() + ` AS d GROUP BY account, currency)`
}

// Debts is a subquery with the rows that Positions adds up.
func (e At) Debts() string {
	before := `at_us < ` + e.Micros
	shares := ` FROM invoice_shares AS l` + e.withInvoice() + ` WHERE ` + e.issued()
	rows := append(e.finalDebts(`TRUE`),
		`SELECT l.account, '', l.open, 0`+shares+` AND l.open > 0`,
		`SELECT l.account, '', 0,
			l.carry + CASE WHEN l.kind IN ('credit_note', 'debit_note') THEN least(l.total, 0) ELSE 0 - l.total END`+
			shares+` AND l.kind <> 'invoice'`,
		`SELECT l.account, '', 0, 0 - l.amount`+e.allocatedLater(),
		`SELECT l.debtor, '', l.amount, 0`+e.allocatedLater(),
		`SELECT account, '', 0, 0 - amount FROM payments AS p
			WHERE NOT `+before+` AND `+valuedate.BookedBy(`p.id`, `''`, e.Day),
		`SELECT account, '', 0, amount FROM claims AS c WHERE kind IN ('chargeback', 'opening_debt')
			AND (`+before+` OR `+valuedate.BookedBy(`c.payment`, `c.id`, e.Day)+`)`,
		`SELECT account, '', 0, 0 - amount FROM centre_movements WHERE `+before+`
			AND kind NOT IN ('credit_limit', 'debt_paid', 'paid_for_account', 'paid_by_account')
			AND NOT (kind IN ('invoice_tax', 'debit_note', 'credit_note') AND key LIKE 'invoice/%')`,
		`SELECT l.account, '', 0, 0 - l.amount FROM adjustments AS l`+e.withInvoice()+` WHERE `+e.issued(),
		`SELECT account, currency, 0, amount * sign FROM `+e.UnbilledCharges()+` AS c`,
		`SELECT account, unit, 0, amount FROM lapses WHERE `+before,
		`SELECT account, currency, 0, 0 - amount FROM daily_movements WHERE day <= `+e.Day,
		e.movementsNearMidnight())
	rows = append(rows, e.carriedBeyond()...)
	return `(SELECT u.account, o.currency, u.open, u.open + u.other AS debt
		FROM (` + strings.Join(rows, ` UNION ALL `) + `) AS u
		JOIN accounts AS o ON o.id = u.account AND u.unit IN ('', o.currency))`
}

// movementsNearMidnight corrects the bonuses and the regions' cash, which daily_movements has by their day in UTC.
func (e At) movementsNearMidnight() string {
	utc := `((` + e.Day + ` + 1 - '1970-01-01'::DATE)::INT8 * 86400000000)`
	return fmt.Sprintf(`SELECT l.account, l.unit, 0,
			l.amount * CASE WHEN (l.at_us < %[2]s) = (l.kind = %[4]d) THEN 1 ELSE -1 END
		FROM (SELECT DISTINCT account FROM daily_movements WHERE day IN (%[1]s, %[1]s + 1)) AS m
		JOIN ledger_entries AS l ON l.account = m.account AND l.account <> ''
			AND l.at_us >= least(%[2]s, %[3]s) AND l.at_us < greatest(%[2]s, %[3]s)
		WHERE l.kind IN (%[4]d, %[5]d, %[6]d, %[7]d) AND NOT l.suspense`, e.Day, e.Micros, utc,
		journal.KindBonusBack, journal.KindBonus, journal.KindGiven, journal.KindTaken)
}

// IncludedTaxes is a subquery with the tax that the documents up to the day have taken out of the ledger's income.
// subscription is empty unless a region made the charge at a price with tax. Carried rows count no charges.
func (e At) IncludedTaxes() string {
	const fromLedger = `(v.kind = 'invoice' OR v.booked)`
	rows := append(e.Carried.rows(taxKind, `account, currency, day, subscription, amount AS tax, 0 AS charges`),
		`SELECT l.account, v.currency, v.issue_date AS day,
			CASE WHEN `+fromLedger+` AND l.kind <> 'manual' AND NOT l.net_price THEN l.subscription ELSE '' END AS subscription,
			l.tax, CASE WHEN l.unit = 'days' THEN greatest(l.quantity, 1) ELSE 1 END AS charges`+e.laterDocuments(
			`SELECT account, kind, net_price, subscription, tax, unit, quantity FROM invoice_lines WHERE invoice = v.id`),
		`SELECT l.account, v.currency, v.issue_date, '', 0 - l.added_tax, 0`+e.laterDocuments(
			`SELECT account, added_tax FROM invoice_shares WHERE invoice = v.id AND added_tax > 0`)+` AND `+fromLedger)
	return `(` + strings.Join(rows, ` UNION ALL `) + `)`
}

// Receivables is the subquery of invoices.ReceivablesSQL. unit is the minor unit of v.currency in micro-units.
func (e At) Receivables(unit string) string {
	const columns = `v.entity, v.region, v.currency, v.account, v.customer, v.due_date, v.kind`
	later := e.allocatedLater() + ` AND v.kind <> 'credit_note'`
	return `(SELECT ` + columns + `, v.open::DECIMAL AS amount FROM invoices AS v
			LEFT JOIN (SELECT DISTINCT l.invoice` + later + `) AS since ON since.invoice = v.id
		WHERE v.open > 0 AND since.invoice IS NULL AND v.kind <> 'credit_note' AND ` + e.issued() + `
		UNION ALL SELECT ` + columns + `, amount - amount % unit FROM (
			SELECT ` + columns + `, (` + unit + `)::DECIMAL AS unit, sum(l.amount) + (SELECT sum(n.open)
			FROM invoice_shares AS n WHERE n.invoice = v.id) AS amount` + later + `
			GROUP BY v.id, ` + columns + `) AS v WHERE amount >= unit)`
}
