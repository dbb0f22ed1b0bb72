package bank

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/intake"
)

// addRolledBack completes a directory that has its accounts.
func (d *directory) addRolledBack(ctx context.Context, tx store.Tx) (err error) {
	d.rolledBack, err = db.Values[string](ctx, tx, "find accounts that were rolled back", `SELECT b.account FROM published.branch_accounts AS b
		WHERE b.account = ANY($1::TEXT[]) AND b.rolled_back
			AND NOT EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = b.account AND s.cut_over = 0
			AND NOT s.terminated)`, slices.Collect(maps.Keys(d.currency)))
	return err
}

// importedPayments lists the accounts' payments in their old billing system that may be transfers of a day or later.
func importedPayments(ctx context.Context, tx store.Tx, accounts []string, day time.Time) ([]intake.Transfer, error) {
	return db.Rows[intake.Transfer](ctx, tx, "find imported payments", `SELECT account, amount, at AS day FROM branch_entries
		WHERE account = ANY($1::TEXT[]) AND side = 'payment' AND kind IN ('bank', 'other') AND at >= $2`,
		accounts, day.AddDate(0, -1, 0))
}
