package invoices

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// checkpointedBalances is expectedBalances from the accounts' checkpoints on.
const checkpointedBalances = withCheckpoints + `SELECT account, sum(amount)::INT8 AS amount FROM (
	SELECT account, amount FROM (SELECT account, kind, source, amount, 0::INT8 AS at, '' AS key, '' AS reference
		FROM invoice_checkpoint_funds WHERE account = ANY($1::TEXT[])` + otherFundRows + `) AS f
	UNION ALL SELECT x.account, x.amount ` + laterPayments + `
	UNION ALL SELECT x.account, -x.amount ` + laterAllocations + `
	UNION ALL SELECT x.account, -x.carry ` + laterShares + `
	UNION ALL SELECT account, -carry FROM k
	UNION ALL SELECT account, -open FROM invoice_shares
		WHERE account = ANY($1::TEXT[]) AND open > 0 AND issued_at IS NOT NULL AND kind <> 'pro_forma'
	` + unbilledRows + `) AS u GROUP BY account`

// Mismatches applies the balance check of Verify to one batch of invoiced accounts after a given one. It returns each
// balance less what its history gives, where they differ, and the batch's last account, which is empty at the end.
// It reads an account's whole history only if the balance differs from what its checkpoint gives.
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
	quick, err := db.Rows[allocation](ctx, tx, "compute balances from checkpoints", checkpointedBalances, accounts)
	if err != nil {
		return nil, "", err
	}
	quick = slices.DeleteFunc(quick, func(e allocation) bool { return e.Amount == actual[e.Account].Balance })
	expected, err := db.Rows[allocation](ctx, tx, "compute balances", expectedBalances,
		db.Column(quick, func(e allocation) string { return e.Account }))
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
