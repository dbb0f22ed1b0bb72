package invoices

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// expectedBalances is the balance identity for the accounts $1: funds, less documents with their carry, less unbilled
// charges, with what accounts have paid for each other. It does not read the general ledger.
const expectedBalances = `SELECT account, sum(amount)::INT8 AS amount FROM (
	SELECT account, amount FROM (` + fundRows + `) AS f
	UNION ALL SELECT account, -greatest(total, 0) - carry FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND issued_at IS NOT NULL AND kind <> 'pro_forma'
	` + unbilledRows + `
	UNION ALL SELECT account, -amount FROM invoice_allocations WHERE account = ANY($1::TEXT[])
	UNION ALL SELECT account, greatest(total, 0) - open FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND issued_at IS NOT NULL AND kind <> 'pro_forma'
	) AS u GROUP BY account ORDER BY account`

// unbilledRows has the charges and credits of the accounts $1 that are on no document.
const unbilledRows = `UNION ALL SELECT c.account, -c.amount FROM daily_charges AS c
		WHERE c.account = ANY($1::TEXT[]) AND c.invoice = '' AND c.currency = (SELECT a.currency FROM accounts AS a WHERE a.id = c.account)
	UNION ALL SELECT account, amount FROM centre_movements WHERE account = ANY($1::TEXT[])
		AND kind IN ('manual_charge', 'exit_fee', 'manual_credit')
	UNION ALL SELECT account, amount FROM adjustments WHERE account = ANY($1::TEXT[]) AND invoice <> ''`

// balanceCheck compares the identity with the general ledger, for each account that has a document.
func balanceCheck(database *cockroach.DB) func(context.Context, store.Tx, *verify.Finding) error {
	core := payments.New(payments.Deps{Buckets: database.Buckets, Ledger: database.Ledger})
	return func(ctx context.Context, tx store.Tx, f *verify.Finding) error {
		if rebuilding, err := projection.Rebuilding(ctx, tx); err != nil || rebuilding {
			f.Detail = "balances were not checked: the projections are being rebuilt"
			return err
		}
		unsettled := 0
		err := inBatches(ctx, tx, f, invoicedAccounts, func(accounts []string) error {
			actual, err := core.BalancesTx(ctx, tx, accounts)
			if err != nil {
				return err
			}
			expected, err := db.Rows[allocation](ctx, tx, "compute balances", expectedBalances, accounts)
			if err != nil {
				return err
			}
			for _, e := range expected {
				if skipped, err := compareBalance(ctx, tx, f, e.Account, e.Amount, actual[e.Account].Balance); err != nil {
					return err
				} else if skipped {
					unsettled++
				}
			}
			return nil
		})
		if f.OK && unsettled > 0 {
			f.Detail += fmt.Sprintf("; accounts left out for entries that are in suspense or not projected yet: %d", unsettled)
		}
		return err
	}
}

const invoicedAccounts = `SELECT id FROM accounts AS a
	WHERE id > $1 AND EXISTS (SELECT 1 FROM invoice_shares WHERE account = a.id OFFSET 0) ORDER BY id LIMIT $2`

// compareBalance fails the check on a difference, unless the general ledger has entries that the projection lacks.
func compareBalance(ctx context.Context, tx store.Tx, f *verify.Finding, account string, expected, actual money.Amount) (skipped bool, err error) {
	if expected == actual {
		return false, nil
	}
	skipped, err = db.Value[bool](ctx, tx, "find unprojected entries",
		`SELECT EXISTS (SELECT 1 FROM ledger_entries AS e WHERE e.account = $1 AND e.account <> ''
			AND (e.suspense OR e.seq > coalesce((SELECT c.seq FROM projection_cursors AS c WHERE c.region = e.region AND c.epoch = e.epoch), 0)))
		OR EXISTS (SELECT 1 FROM corrections WHERE account = $1 AND projected < g.generation)
		OR EXISTS (SELECT 1 FROM late_entries WHERE account = $1 AND account <> '' AND projected < g.generation AND settled_at <> 0)
		FROM (SELECT coalesce(max(generation), 1) AS generation FROM projection_state WHERE id = 1) AS g`, account)
	if err == nil && !skipped {
		fail(f, "account %s has a balance of %s, and its funds, documents and unbilled charges come to %s", account, actual, expected)
	}
	return skipped, err
}
