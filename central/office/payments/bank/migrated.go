package bank

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/intake"
)

// addRolledBack completes a directory that has its accounts.
func (d *directory) addRolledBack(ctx context.Context, tx store.Tx) error {
	returned, err := payref.Returned(ctx, tx, slices.Collect(maps.Keys(d.currency)))
	d.rolledBack = slices.Collect(maps.Keys(returned))
	return err
}

// PassPayers gives the known payers of some accounts to the new accounts at their index in to.
func PassPayers(ctx context.Context, tx store.Tx, from, to []string) error {
	_, err := db.Exec(ctx, tx, "pass known payers on", `UPDATE bank_payers AS p SET account = t.successor
		FROM unnest($1::TEXT[], $2::TEXT[]) AS t (account, successor) WHERE p.account = t.account AND p.payer <> p.bank_key`, from, to)
	return err
}

// importedPayments lists the accounts' payments in their old billing system that may be transfers of a day or later.
func importedPayments(ctx context.Context, tx store.Tx, accounts []string, day time.Time) ([]intake.Transfer, error) {
	return db.Rows[intake.Transfer](ctx, tx, "find imported payments", `SELECT account, amount, at AS day FROM branch_entries
		WHERE account = ANY($1::TEXT[]) AND side = 'payment' AND kind IN ('bank', 'other') AND at >= $2`,
		accounts, day.AddDate(0, -1, 0))
}
