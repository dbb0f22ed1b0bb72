package invoices

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// A checkpoint sums an account's payments, allocations and shares before an instant. Those rows are only ever added, with
// the present time, so the sums stay true whichever release writes them. Verify reads the rows themselves.
const (
	checkpointEvery = 7 * 24 * time.Hour // also the least age of what is summed
	checkpointAfter = 4                  // documents since the last checkpoint

	// withCheckpoints begins a query in which k has one row for each of the accounts $1.
	withCheckpoints = `WITH k AS MATERIALIZED (SELECT a.account, coalesce(c.until, '0001-01-01'::TIMESTAMPTZ) AS until,
			coalesce(c.until_us, -9223372036854775807) AS until_us, coalesce(c.previous, 0) AS previous,
			coalesce(c.payments, 0) AS payments, coalesce(c.carry, 0) AS carry
		FROM (SELECT DISTINCT account FROM unnest($1::TEXT[]) AS t (account)) AS a
		LEFT JOIN invoice_checkpoints AS c ON c.account = a.account) `

	// The rows x after the checkpoints. OFFSET keeps PostgreSQL from starting with a table that it takes for empty.
	laterPayments = `FROM k, LATERAL (SELECT account, id, amount, at_us, key, reference FROM payments
		WHERE account = k.account AND at_us >= k.until_us OFFSET 0) AS x`
	laterAllocations = `FROM k, LATERAL (SELECT account, kind, source, amount FROM invoice_allocations
		WHERE account = k.account AND at >= k.until OFFSET 0) AS x`
	laterShares = `FROM k, LATERAL (SELECT account, issued_at, debt_change, payments, carry FROM invoice_shares
		WHERE account = k.account AND issued_at >= k.until OFFSET 0) AS x`

	// What a row x adds to Previous and Payments of a standing.
	shareStanding   = `x.debt_change AS previous, -x.payments AS payments `
	paymentStanding = `CASE WHEN x.key LIKE 'opening/%' THEN -x.amount ELSE 0 END,
		CASE WHEN x.key LIKE 'opening/%' THEN 0 ELSE x.amount END `
)

func (s *Service) scheduleCheckpoints() {
	s.env.Jobs.ScheduleChore(jobs.Kind{Name: "invoices.checkpoint", Run: func(ctx context.Context, r *jobs.Run) error {
		return jobs.Steps(s.checkpointStep)(store.WithSnapshot(ctx), r)
	}}, jobs.Every(checkpointEvery))
}

type checkpoint struct {
	Account string
	Until   time.Time
}

// checkpointStep moves checkpoints to their accounts' last document but one. A clock that was once set far ahead thus
// leaves no checkpoint in the future.
func (s *Service) checkpointStep(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 500
	accounts, err := db.Values[string](ctx, tx, "list accounts",
		`SELECT id FROM accounts WHERE id > $1 ORDER BY id LIMIT $2`, p.Checkpoint, batch)
	if p.Finished = len(accounts) < batch; err != nil || len(accounts) == 0 {
		return err
	}
	p.Checkpoint, p.Done = accounts[len(accounts)-1], p.Done+int64(len(accounts))
	now := slices.MinFunc([]time.Time{s.env.Now(), s.env.CoreNow()}, time.Time.Compare)
	due, err := db.Rows[checkpoint](ctx, tx, "find due checkpoints", withCheckpoints+`
		SELECT x.account, least((array_agg(x.issued_at ORDER BY x.issued_at DESC))[2], $2::TIMESTAMPTZ) AS until
		`+laterShares+` GROUP BY x.account HAVING count(*) >= $3`, accounts, now.Add(-checkpointEvery), checkpointAfter)
	if err != nil || len(due) == 0 {
		return err
	}
	return saveCheckpoints(ctx, tx, due)
}

// saveCheckpoints sums from each account's first row, so that no error outlives the next checkpoint.
func saveCheckpoints(ctx context.Context, tx store.Tx, list []checkpoint) error {
	const (
		given = `WITH k AS (SELECT account, until, until_us
			FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::INT8[]) AS t (account, until, until_us)) `
		payments = ` FROM k JOIN payments AS x ON x.account = k.account AND x.at_us < k.until_us `
	)
	for _, statement := range []string{
		`INSERT INTO invoice_checkpoints (account, until, until_us, previous, payments, carry)
			SELECT account, until, until_us, sum(previous)::INT8, sum(payments)::INT8, sum(carry)::INT8 FROM (
				SELECT k.account, k.until, k.until_us, ` + shareStanding + `, x.carry
					FROM k JOIN invoice_shares AS x ON x.account = k.account AND x.issued_at < k.until
				UNION ALL SELECT k.account, k.until, k.until_us, ` + paymentStanding + `, 0` + payments + `
				UNION ALL SELECT account, until, until_us, 0, 0, 0 FROM k) AS u GROUP BY account, until, until_us
			ON CONFLICT (account) DO UPDATE SET until = excluded.until, until_us = excluded.until_us,
				previous = excluded.previous, payments = excluded.payments, carry = excluded.carry`,
		`DELETE FROM invoice_checkpoint_funds WHERE account = ANY($1::TEXT[])`,
		`INSERT INTO invoice_checkpoint_funds (account, kind, source, amount)
			SELECT account, kind, source, sum(amount)::INT8 FROM (
				SELECT x.account, 'payment' AS kind, x.id AS source, x.amount` + payments + `
				UNION ALL SELECT x.account, x.kind, x.source, -x.amount
					FROM k JOIN invoice_allocations AS x ON x.account = k.account AND x.at < k.until) AS u
			GROUP BY account, kind, source HAVING sum(amount) <> 0`,
	} {
		if _, err := db.Exec(ctx, tx, "save checkpoints", given+statement,
			db.Column(list, func(c checkpoint) string { return c.Account }),
			db.Column(list, func(c checkpoint) time.Time { return c.Until }),
			db.Column(list, func(c checkpoint) int64 { return c.Until.UnixMicro() })); err != nil {
			return err
		}
	}
	return nil
}
