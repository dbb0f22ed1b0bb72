package bank

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/office/db"
	"meridian/central/store"
	"meridian/internal/money"
)

// addRolledBack completes a directory that has its accounts.
func (d *directory) addRolledBack(ctx context.Context, tx store.Tx) (err error) {
	d.rolledBack, err = db.Values[string](ctx, tx, "find accounts that were rolled back", `SELECT b.account FROM published.branch_accounts AS b
		WHERE b.account = ANY($1::TEXT[]) AND b.rolled_back
			AND NOT EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = b.account AND s.cut_over = 0
			AND NOT s.terminated)`, slices.Collect(maps.Keys(d.currency)))
	return err
}

// importedPayments lists the accounts' payments in their old billing system that may have been transfers.
func importedPayments(ctx context.Context, tx store.Tx, accounts []string, since time.Time) ([]typedPayment, error) {
	type row struct {
		Account string
		Amount  money.Amount
		At      time.Time
	}
	rows, err := db.Rows[row](ctx, tx, "find imported payments", `SELECT account, amount, at FROM branch_entries
		WHERE account = ANY($1::TEXT[]) AND side = 'payment' AND kind IN ('bank', 'other') AND at >= $2`, accounts, since)
	return db.Column(rows, func(r row) typedPayment { return typedPayment{r.Account, r.Amount, r.At.UnixMicro()} }), err
}
