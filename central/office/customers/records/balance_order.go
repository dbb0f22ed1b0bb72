package records

import (
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// BalancesJob compares balance_order with the general ledger. An upgrade step starts it, because releases up to 0.4.0
// did not write that table.
const BalancesJob = "balances.compare"

func compareAllBalances(ctx context.Context, r *jobs.Run) error {
	return jobs.Steps(compareBalances)(store.WithSnapshot(ctx), r)
}

func compareBalances(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 1000
	type row struct {
		ID, Currency string
		Difference   int64
	}
	rows, err := db.Rows[row](ctx, tx, "compare balances", `SELECT a.id, a.currency, `+balanceSQL+` - coalesce(
			(SELECT o.balance FROM `+corerows.BalanceOrder+` AS o
				WHERE o.account = a.id AND o.currency = a.currency), 0)::INT8 AS difference
		FROM (SELECT id, currency FROM published.accounts WHERE id > $1 ORDER BY id LIMIT $2) AS a ORDER BY a.id`, p.Checkpoint, batch)
	if p.Finished = len(rows) < batch; err != nil || len(rows) == 0 {
		return err
	}
	p.Checkpoint, p.Done = rows[len(rows)-1].ID, p.Done+int64(len(rows))
	rows = slices.DeleteFunc(rows, func(r row) bool { return r.Difference == 0 })
	return corerows.CorrectBalanceOrder(ctx, tx, db.Column(rows, func(r row) string { return r.ID }),
		db.Column(rows, func(r row) string { return r.Currency }), db.Column(rows, func(r row) int64 { return r.Difference }))
}

// pageByIndex lists the accounts whose balance comes before zero in the order. It lists none while BalancesJob runs.
func pageByIndex(ctx context.Context, tx store.Tx, accounts source[Account], q *query, o order, l *Listing,
) (api.List[Account], error) {
	if comparing, err := jobs.CountUnfinished(ctx, tx, BalancesJob); err != nil || comparing > 0 {
		return api.List[Account]{}, err
	}
	accounts.from += ` JOIN ` + corerows.BalanceOrder + ` AS o ON o.account = a.id AND o.currency = a.currency`
	if o.key, o.id = "o.balance", "o.account"; o.descending {
		q.And("o.balance > 0")
	} else {
		q.And("o.balance < 0")
	}
	return accounts.list(ctx, tx, q, o, l)
}
