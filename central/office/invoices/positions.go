package invoices

import (
	"fmt"
	"strings"

	"meridian/central/office/internal/invoices/charged"
	"meridian/central/office/internal/valuedate"
	"meridian/internal/journal"
)

// DayEnd is the end of a day in SQL: the date, the instant, and that instant in Unix microseconds.
type DayEnd struct{ Day, Instant, Micros string }

// unbilledSign is 1 for a charge that was made but not invoiced by the end of the day. It is -1 for one that was invoiced
// before its own day, which another time zone can cause. v is the charge's document.
func (e DayEnd) unbilledSign(made string) string {
	return `(CASE WHEN ` + made + ` THEN 1 ELSE 0 END - CASE WHEN v.issue_date <= ` + e.Day + ` THEN 1 ELSE 0 END)`
}

// UnbilledCharges is a subquery with the rows of daily_charges that were not invoiced then, each with a sign.
func (e DayEnd) UnbilledCharges() string {
	sign := e.unbilledSign(`c.day <= ` + e.Day)
	return `(SELECT c.account, c.day, c.subscription, c.kind, c.offering, c.component, c.currency, c.invoice, c.amount,
			c.tax_code, c.first_at, c.last_at, c.period_start, c.period_end, c.line_rate, ` + sign + ` AS sign
		FROM daily_charges AS c LEFT JOIN invoices AS v ON v.id = c.invoice WHERE c.amount <> 0 AND ` + sign + ` <> 0)`
}

// Positions is a subquery with each account's open items and its whole debt, which is negative for credit. It does not
// read the general ledger. expectedBalances is the same identity for the present.
func (e DayEnd) Positions() string {
	issued := ` JOIN invoices AS v ON v.id = l.invoice AND v.state <> 'draft' AND v.kind <> 'pro_forma'
		AND v.issue_date <= ` + e.Day
	before := `at_us < ` + e.Micros
	later := ` FROM invoice_allocations AS l` + issued + ` WHERE ` + valuedate.AllocatedAfter(e.Day, e.Instant)
	rows := []string{
		`SELECT l.account, '' AS unit, l.open,
			l.carry + CASE WHEN l.` + DocumentSQL + ` THEN least(l.total, 0) ELSE 0 - l.total END AS other
			FROM invoice_shares AS l` + issued,
		`SELECT l.account, '', 0, l.amount FROM invoice_allocations AS l` + issued,
		`SELECT l.account, '', 0, 0 - l.amount` + later,
		`SELECT l.debtor, '', l.amount, 0` + later,
		`SELECT account, '', 0, 0 - amount FROM payments WHERE ` + before,
		`SELECT account, '', 0, 0 - amount FROM payments AS p
			WHERE NOT ` + before + ` AND ` + valuedate.BookedBy(`p.id`, `''`, e.Day),
		`SELECT account, '', 0, amount FROM claims AS c WHERE kind IN ('chargeback', 'opening_debt')
			AND (` + before + ` OR ` + valuedate.BookedBy(`c.payment`, `c.id`, e.Day) + `)`,
		`SELECT account, '', 0, 0 - amount FROM centre_movements WHERE ` + before + `
			AND kind NOT IN ('credit_limit', 'debt_paid', 'paid_for_account', 'paid_by_account')
			AND NOT (kind IN ('invoice_tax', 'debit_note', 'credit_note') AND key LIKE 'invoice/%')`,
		`SELECT l.account, '', 0, 0 - l.amount FROM adjustments AS l` + issued,
		`SELECT account, currency, 0, amount * sign FROM ` + e.UnbilledCharges() + ` AS c`,
		`SELECT account, unit, 0, amount FROM lapses WHERE ` + before,
		`SELECT account, currency, 0, 0 - amount FROM daily_movements WHERE day <= ` + e.Day,
		e.movementsNearMidnight(),
	}
	return `(SELECT u.account, greatest(sum(u.open), 0) AS open, sum(u.open + u.other) AS debt
		FROM (` + strings.Join(rows, ` UNION ALL `) + `) AS u
		JOIN accounts AS o ON o.id = u.account AND u.unit IN ('', o.currency) GROUP BY u.account)`
}

// movementsNearMidnight corrects the bonuses and the regions' cash, which daily_movements has by their day in UTC.
func (e DayEnd) movementsNearMidnight() string {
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
// subscription is empty unless a region made the charge at a price with tax.
func (e DayEnd) IncludedTaxes() string {
	const fromLedger = `(v.kind = 'invoice' OR v.booked)`
	issued := ` JOIN invoices AS v ON v.id = l.invoice
		WHERE v.state <> 'draft' AND v.kind <> 'pro_forma' AND v.issue_date <= ` + e.Day
	return `(SELECT l.account, v.currency, v.issue_date AS day,
			CASE WHEN ` + fromLedger + ` AND l.kind <> 'manual' AND NOT l.net_price THEN l.subscription ELSE '' END AS subscription,
			l.tax, CASE WHEN l.unit = 'days' THEN greatest(l.quantity, 1) ELSE 1 END AS charges FROM invoice_lines AS l` + issued + `
		UNION ALL SELECT l.account, v.currency, v.issue_date, '', 0 - l.added_tax, 0 FROM invoice_shares AS l` + issued + `
			AND l.added_tax > 0 AND ` + fromLedger + `)`
}

// RunningFees is a subquery with the rows of daily_charges for the fees that cover later days. credited is what credit
// notes had given back of one, without tax.
//
// A refund ends its fee. One at the very start of a fee belongs to the fee before, if that covers the instant. A row with
// several fees of one day loses the refunds between them.
func (e DayEnd) RunningFees() string { return charged.RunningFees(e.Day, e.Instant, `TRUE`) }

// UnbilledAccounts is a subquery with the accounts that have a charge on no document.
const UnbilledAccounts = `(SELECT account FROM daily_charges WHERE invoice = '' AND amount <> 0
	UNION ALL SELECT account FROM adjustments WHERE invoice = '' AND kind <> 'write_off')`
