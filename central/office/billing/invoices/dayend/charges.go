package dayend

import (
	"strings"

	"meridian/central/office/billing/invoices/charged"
)

// TakenBack stands in the place of an invoice for a charge that is on none and never will be.
const TakenBack = "taken-back"

const chargeColumns = `l.account, l.day, l.subscription, l.kind, l.offering, l.component, l.currency, l.invoice,
	l.amount, l.tax_code, l.first_at, l.last_at, l.period_start, l.period_end, l.line_rate`

const selectCharges = `SELECT ` + chargeColumns + ` FROM daily_charges AS l`

// notInvoicedBy is a subquery with the charges l up to a day that are on no document of that day or before, and that meet
// a condition.
func (c Carried) notInvoicedBy(day, condition string) string {
	charges := selectCharges + ` WHERE l.day <= ` + day + ` AND ` + condition
	return `(` + charges + ` AND l.invoice = ''
		UNION ALL ` + charges + ` AND l.invoice = '` + TakenBack + `'
		UNION ALL SELECT ` + chargeColumns + ` FROM invoices AS v` +
		c.join(charges+` AND l.invoice = v.id AND l.invoice <> ''`, `l`) + ` WHERE v.issue_date > ` + day + `)`
}

// UnbilledCharges is a subquery with the rows of daily_charges that were not invoiced then, each with the sign 1. It also
// has those that were invoiced before their own day, which another time zone can cause, with the sign -1.
func (e At) UnbilledCharges() string {
	return `(SELECT ` + chargeColumns + `, 1 AS sign FROM ` + e.Carried.notInvoicedBy(e.Day, `l.amount <> 0`) + ` AS l
		UNION ALL SELECT ` + chargeColumns + `, -1 FROM daily_charges AS l` + e.withInvoice() + `
			WHERE l.day > ` + e.Day + ` AND l.invoice <> '' AND l.amount <> 0 AND v.issue_date <= ` + e.Day + `)`
}

// Fees is a subquery with the daily charges of the fees up to the day that cover later days.
//
// A fee of a closed month is either carried, or it came late. A late one is on no document of a closed month.
func (e At) Fees() string {
	c := e.Carried
	running := ` l.kind = 'fee' AND l.day <= ` + e.Day + ` AND l.period_end > ` + e.Instant
	recent := selectCharges + ` WHERE l.day > ` + c.daySQL() + ` AND` + running
	if c.isZero() {
		return `(` + recent + `)`
	}
	days := append(c.rows(feeKind, `account, day`),
		`SELECT l.account, l.day FROM `+c.notInvoicedBy(c.daySQL(), running)+` AS l`)
	ofDay := selectCharges + ` WHERE l.account = k.account AND l.day = k.day AND` + running
	return `(` + recent + ` UNION ALL SELECT ` + chargeColumns + `
		FROM (` + strings.Join(days, ` UNION `) + `) AS k` + c.join(ofDay, `l`) + `)`
}

// RunningFees is charged.RunningFees at the day's end.
func (e At) RunningFees() string { return charged.RunningAmong(e.Fees(), e.Day, e.Instant, `TRUE`) }
