package invoices

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/internal/pure/money"
)

// EndedBefore returns how much less would have been open on an invoice at an instant, had the terminations been entered
// on time that were later backdated to before it. A credit beyond what was open on an older invoice first pays the
// items that are due before this one.
//
// expected has the credits of such a termination that is only previewed, and undone the late fees that would not have
// been charged. Both are by document. Payments that were received up to day count as booked by the instant.
func EndedBefore(
	ctx context.Context, tx store.Tx, v *Invoice, at, day time.Time, expected, undone map[string]money.Amount,
) (money.Amount, error) {
	ids, amounts := amountColumns(expected)
	fees, feeAmounts := amountColumns(undone)
	return db.Value[money.Amount](ctx, tx, "sum the credits of backdated ends", `WITH given AS (
			SELECT n.corrects AS invoice, 0 - l.net - l.tax AS amount
			FROM invoice_shares AS s JOIN invoices AS n ON n.id = s.invoice
				JOIN invoice_lines AS l ON l.invoice = n.id AND l.account = s.account
				JOIN published.backdated_ends AS e ON e.subscription = l.subscription
			WHERE s.account = ANY($1::TEXT[]) AND s.kind = 'credit_note' AND s.issued_at IS NOT NULL AND n.created_at >= $3
				AND l.kind IN ('fee', 'fee_refund', 'one_time', 'manual') AND e.as_of < $3 AND e.requested_at >= $3
				AND (n.created_at >= e.requested_at OR l.period_from > e.as_of::DATE)
			UNION ALL SELECT invoice, amount FROM unnest($5::TEXT[], $6::INT8[]) AS t (invoice, amount)),
		credits AS (SELECT invoice, sum(amount) AS amount FROM given GROUP BY invoice),
		since AS (SELECT invoice, sum(amount) AS amount FROM invoice_allocations AS l
			WHERE account = ANY($1::TEXT[]) AND at >= $3 AND NOT EXISTS (SELECT 1 FROM `+valuedate.Rows+` AS vd
				WHERE vd.payment = l.source AND vd.claim = '' AND vd.at >= $3 AND vd.received <= $9::DATE)
			GROUP BY invoice),
		undone AS (SELECT t.invoice, greatest(t.amount + coalesce((SELECT sum(n.total)
				FROM invoice_shares AS s JOIN invoices AS n ON n.id = s.invoice
				WHERE s.account = ANY($1::TEXT[]) AND s.issued_at IS NOT NULL AND s.kind = 'credit_note'
					AND n.corrects = t.invoice AND n.created_at < $3), 0), 0) AS amount
			FROM unnest($7::TEXT[], $8::INT8[]) AS t (invoice, amount)),
		items AS (SELECT i.kind <> 'deposit' AND (i.due_date, i.created_at, i.seq) < (v.due_date, v.created_at, v.seq) AS ahead,
				i.created_at <= $4 OR u.invoice IS NOT NULL AS frees,
				coalesce(c.amount, 0) + coalesce(u.amount, 0) - greatest(i.open + coalesce(a.amount, 0), 0) AS surplus
			FROM invoices AS i JOIN invoices AS v ON v.id = $2
				LEFT JOIN credits AS c ON c.invoice = i.id LEFT JOIN since AS a ON a.invoice = i.id
				LEFT JOIN undone AS u ON u.invoice = i.id
			WHERE i.id <> $2 AND i.created_at < $3 AND i.id IN (SELECT invoice FROM invoice_shares
				WHERE account = ANY($1::TEXT[]) AND issued_at IS NOT NULL AND kind <> 'pro_forma'))
		SELECT (coalesce((SELECT amount FROM credits WHERE invoice = $2), 0) + greatest(coalesce(sum(surplus), 0), 0))::INT8
		FROM items WHERE ahead OR frees AND surplus > 0`,
		accountsOf([]*Invoice{v}), v.ID, at, v.CreatedAt, ids, amounts, fees, feeAmounts, day)
}

func amountColumns(byID map[string]money.Amount) (ids []string, amounts []int64) {
	ids = slices.Sorted(maps.Keys(byID))
	return ids, db.Column(ids, func(id string) int64 { return int64(byID[id]) })
}
