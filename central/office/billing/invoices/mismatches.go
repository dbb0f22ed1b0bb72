package invoices

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// Mismatches applies the balance check of Verify to one batch of invoiced accounts after a given one. It returns each
// balance less what its history gives, where they differ, and the batch's last account, which is empty at the end.
func Mismatches(ctx context.Context, tx store.Tx, core *payments.Service, after string) (gaps map[string]money.Amount, last string, _ error) {
	if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
		return nil, "", err
	}
	accounts, err := db.Values[string](ctx, tx, "list invoiced accounts", invoicedAccounts, after, verifyBatch)
	if err != nil || len(accounts) == 0 {
		return nil, "", err
	}
	actual, err := core.BalancesTx(ctx, tx, accounts)
	if err != nil {
		return nil, "", err
	}
	expected, err := db.Rows[allocation](ctx, tx, "compute balances", expectedBalances, accounts)
	gaps = map[string]money.Amount{}
	for _, e := range expected {
		f := verify.Finding{OK: true}
		if _, err := compareBalance(ctx, tx, &f, e.Account, e.Amount, actual[e.Account].Balance); err != nil {
			return nil, "", err
		}
		if !f.OK {
			gaps[e.Account] = actual[e.Account].Balance - e.Amount
		}
	}
	return gaps, accounts[len(accounts)-1], err
}
