package invoices

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// strayRefunds finds the refunds that name another plan than the fee that they reduce, and gives them the fee's plan.
// Regions below feature level 8 made them when a paid period had run on under a new plan.
func strayRefunds(ctx context.Context, tx store.Tx, accounts []string) ([]Refund, error) {
	return db.Rows[Refund](ctx, tx, "find refunds of another plan's fee", `SELECT account, day, subscription, kind, offering,
			component, currency, invoice, amount, fee_invoice AS of, of_day FROM (
		SELECT DISTINCT ON (r.account, r.day, r.subscription, r.offering, r.component, r.invoice)
			r.account, r.day, r.subscription, r.kind, f.offering, r.component, r.currency, r.invoice, r.amount,
			f.invoice AS fee_invoice, f.day AS of_day, f.offering = r.offering AS named
		FROM daily_charges AS r JOIN daily_charges AS f ON f.account = r.account AND f.subscription = r.subscription
			AND f.kind = 'fee' AND f.component = r.component AND f.amount > 0
			AND f.day <= r.day AND f.first_at <= r.last_at AND f.period_end > r.period_start
		WHERE r.account = ANY($1::TEXT[]) AND f.account = ANY($1::TEXT[]) AND r.kind = 'fee_refund' AND r.amount < 0
		ORDER BY r.account, r.day, r.subscription, r.offering, r.component, r.invoice, f.offering = r.offering DESC,
			f.first_at DESC, f.invoice) AS u
		WHERE NOT named AND fee_invoice <> '' ORDER BY account, day, subscription, component`, accounts)
}
