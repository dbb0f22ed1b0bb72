package invoices

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// A money allowance is part of the balance, and of the fund "other". But it pays only for the usage that it has covered,
// so the rest of it is kept out of the allocation.

// allowances is the state of an account's money allowances.
type allowances struct {
	Account string
	Unspent money.Amount
	Covered money.Amount // they have paid this for usage that is not invoiced yet
	Sent    money.Amount // payouts and transfers, which the same fund has as negative amounts
}

// readAllowances returns those of the accounts that have had a money allowance. Usage leaves an allowance when it is
// ingested, so it counts as covered before the projection has it.
func readAllowances(ctx context.Context, tx store.Tx, accounts []string) ([]allowances, error) {
	return db.Rows[allowances](ctx, tx, "read money allowances", `WITH own AS (
			SELECT b.account, array_agg(b.bucket) AS ids, sum(greatest(b.unspent, 0)) AS unspent
			FROM published.allowances AS b JOIN accounts AS a ON a.id = b.account AND a.currency = b.unit
			WHERE b.account = ANY($1::TEXT[]) GROUP BY b.account),
		unbilled AS (SELECT c.account, sum(c.amount) AS amount,
				(extract(epoch FROM min(c.first_at)) * 1000000)::INT8 AS since
			FROM own AS o JOIN daily_charges AS c ON c.account = o.account AND c.invoice = '' AND c.kind = 'usage'
			GROUP BY c.account),
		waiting AS (SELECT o.account, sum(e.amount) AS amount
			FROM published.projection_cursors AS c
				JOIN ledger_entries AS e ON e.region = c.region AND e.epoch = c.epoch AND e.seq > c.seq
				JOIN own AS o ON o.account = e.account AND e.bucket = ANY(o.ids)
			WHERE e.kind = $2 GROUP BY o.account)
		SELECT o.account, o.unspent::INT8 AS unspent,
			greatest(coalesce(w.amount, 0), least(coalesce(u.amount, 0) + coalesce(w.amount, 0),
				coalesce((SELECT sum(e.amount) FROM ledger_entries AS e
					WHERE e.account = o.account AND e.account <> '' AND e.at_us >= u.since AND e.kind = $2
						AND e.bucket = ANY(o.ids)), 0)))::INT8 AS covered,
			(0 - coalesce((SELECT sum(amount) FROM centre_movements WHERE account = o.account AND kind = 'payout'), 0)
				- coalesce((SELECT sum(amount) FROM daily_movements
					WHERE account = o.account AND kind = 'transfer_out'), 0))::INT8 AS sent
		FROM own AS o LEFT JOIN unbilled AS u ON u.account = o.account
			LEFT JOIN waiting AS w ON w.account = o.account`, accounts, int64(journal.KindCharge))
}

// reserveAllowances sets what the accounts' funds must keep back. That is never more than the fund has got and not
// allocated: an allowance that settled an invoice under release 0.5.0 leaves that invoice paid.
func (p *plan) reserveAllowances(ctx context.Context, tx store.Tx, accounts []string) error {
	accounts = slices.DeleteFunc(slices.Clone(accounts), func(account string) bool {
		return !slices.ContainsFunc(p.funds[account], func(f *fund) bool { return f.Kind == fundOther })
	})
	if len(accounts) == 0 {
		return nil
	}
	found, err := readAllowances(ctx, tx, accounts)
	for _, a := range found {
		f := p.fund(a.Account, fundOther, "")
		f.hasAllowance = true
		f.reserved = max(min(a.Unspent+a.Covered, f.Free+a.Sent), 0)
	}
	return err
}
