package invoices

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/internal/pure/money"
)

// ReceivablesSQL returns a subquery with what was open of each item at the end of a day. Its columns are entity, region,
// currency, account, customer, due_date, kind and amount, which is in whole minor units and above zero.
//
// The arguments are SQL: the day, the instant of its end, and the minor unit of v.currency in micro-units. The amount is
// what is open now, plus what was allocated since. Funds that were allocated on issue count from the item's date.
func ReceivablesSQL(day, end, unit string) string {
	return dayend.At{Day: day, Instant: end}.Receivables(unit)
}

// Lateness is what was open of an item at an instant, and how much of that had in fact been paid.
type Lateness struct{ Open, Paid money.Amount }

// LatenessAt counts the account's payments that were received up to a day but booked from the instant on, less their
// reversals and what they paid of the other items of that time. except is left out of those items.
func LatenessAt(ctx context.Context, tx store.Tx, v *Invoice, at, day time.Time, except string) (Lateness, error) {
	return db.Row[Lateness](ctx, tx, "read what was paid on time", `WITH timely AS (SELECT p.id, p.amount
			FROM payments AS p JOIN `+valuedate.Rows+` AS vd ON vd.payment = p.id AND vd.claim = ''
			WHERE p.account = ANY($1::TEXT[]) AND vd.at >= $3 AND vd.received <= $4::DATE),
		since AS (SELECT invoice, source, amount FROM invoice_allocations WHERE account = ANY($1::TEXT[]) AND at >= $3)
		SELECT ($6::INT8 + coalesce((SELECT sum(amount) FROM since WHERE invoice = $2), 0))::INT8 AS open,
			(coalesce((SELECT sum(amount) FROM timely), 0)
			- coalesce((SELECT sum(c.amount) FROM timely AS t JOIN claims AS c ON c.payment = t.id AND c.kind = 'chargeback'), 0)
			- coalesce((SELECT sum(l.amount) FROM since AS l JOIN timely AS t ON t.id = l.source
				JOIN invoices AS i ON i.id = l.invoice WHERE i.id NOT IN ($2, $5) AND i.issue_date <= $4::DATE), 0))::INT8 AS paid`,
		accountsOf([]*Invoice{v}), v.ID, at, day, except, int64(v.Open))
}

// PayersOf returns the accounts of payments, and the accounts whose invoices they have paid.
func PayersOf(ctx context.Context, tx store.Tx, paid []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find the payers", `SELECT account FROM payments WHERE id = ANY($1::TEXT[])
		UNION SELECT v.account FROM payments AS p JOIN invoice_allocations AS l ON l.account = p.account AND l.source = p.id
			JOIN invoices AS v ON v.id = l.invoice WHERE p.id = ANY($1::TEXT[])`, paid)
}
