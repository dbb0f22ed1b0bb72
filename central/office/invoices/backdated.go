package invoices

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/office/db"
	"meridian/central/store"
	"meridian/internal/money"
)

// EndedBefore returns how much less would have been open on an invoice at an instant, had the terminations been entered
// on time that were later backdated to before it. A credit on an older invoice counts beyond what was open on that one.
// expected has the credits of such a termination that is only previewed, by invoice.
func EndedBefore(
	ctx context.Context, tx store.Tx, v *Invoice, at time.Time, expected map[string]money.Amount,
) (money.Amount, error) {
	ids := slices.Sorted(maps.Keys(expected))
	amounts := db.Column(ids, func(id string) int64 { return int64(expected[id]) })
	return db.Value[money.Amount](ctx, tx, "sum the credits of backdated ends", `WITH given AS (
			SELECT n.corrects AS invoice, 0 - l.net - l.tax AS amount
			FROM invoice_shares AS s JOIN invoices AS n ON n.id = s.invoice
				JOIN invoice_lines AS l ON l.invoice = n.id AND l.account = s.account
				JOIN published.backdated_ends AS e ON e.subscription = l.subscription
			WHERE s.account = ANY($1::TEXT[]) AND s.kind = 'credit_note' AND s.issued_at IS NOT NULL AND n.created_at >= $3
				AND l.kind IN ('fee', 'fee_refund') AND e.as_of < $3 AND e.requested_at >= $3
				AND (n.created_at >= e.requested_at OR l.period_from > e.as_of::DATE)
			UNION ALL SELECT invoice, amount FROM unnest($5::TEXT[], $6::INT8[]) AS t (invoice, amount)),
		credits AS (SELECT invoice, sum(amount) AS amount FROM given GROUP BY invoice),
		since AS (SELECT invoice, sum(amount) AS amount FROM invoice_allocations
			WHERE account = ANY($1::TEXT[]) AND at >= $3 GROUP BY invoice)
		SELECT coalesce(sum(CASE WHEN i.id = $2 THEN c.amount
			ELSE greatest(c.amount - i.open - coalesce(a.amount, 0), 0) END), 0)::INT8
		FROM credits AS c JOIN invoices AS i ON i.id = c.invoice LEFT JOIN since AS a ON a.invoice = i.id
		WHERE i.created_at <= $4`, accountsOf([]*Invoice{v}), v.ID, at, v.CreatedAt, ids, amounts)
}
