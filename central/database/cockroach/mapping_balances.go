package cockroach

import (
	"context"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// balanceParts are the prefixes of the general ledger's accounts that make up a customer's balance.
const balanceParts = `'` + journal.CustomerPrepaid + `', '` + journal.Receivable + `', '` + journal.OfflineAllowance + `',
	'` + journal.CreditLine + `', '` + journal.RestoreExcess + `'`

// AddBalances also keeps balance_order current.
func (t ledgerStore) AddBalances(ctx context.Context, in []ledger.Balance) error {
	const changes = `unnest($1::TEXT[], $2::TEXT[], $3::INT2[], $4::INT8[]) AS t (account, unit, slot, amount)`
	return t.later(ctx, "fold balances", `WITH ordered AS (
			INSERT INTO balance_order AS o (account, currency, balance)
			SELECT substr(account, strpos(account, ':') + 1), unit, 0 - sum(amount) FROM `+changes+`
			WHERE slot = 0 AND length(unit) = 3 AND substr(account, 1, strpos(account, ':')) IN (`+balanceParts+`)
			GROUP BY 1, 2 HAVING sum(amount) <> 0 ORDER BY 1, 2
			ON CONFLICT (account, currency) DO UPDATE SET balance = o.balance + excluded.balance RETURNING 1)
		INSERT INTO ledger_balances (account, unit, slot, amount) SELECT account, unit, slot, amount FROM `+changes+`
		ON CONFLICT (account, unit, slot) DO UPDATE SET amount = ledger_balances.amount + excluded.amount`,
		column(in, func(b ledger.Balance) string { return b.Account }),
		column(in, func(b ledger.Balance) string { return string(b.Unit) }),
		column(in, func(b ledger.Balance) int16 { return b.Slot }),
		column(in, func(b ledger.Balance) int64 { return b.Amount }))
}
