package dayend

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
)

const (
	carryBatch = 4000 // rows in one transaction
	// clockMargin is the least age of a carried payment or allocation. It allows for servers' clocks that differ.
	clockMargin = 24 * time.Hour

	sumKey = `edition, kind, account, subscription, currency, day`
)

// edition is one version of the sums.
type edition struct {
	Number          int64
	Month           string
	First, ClosedAt time.Time
	until           time.Time
}

// Carry brings the sums to the last closed month, from those of an earlier month if there are any. Readers see the new
// sums only once they are complete, so it may be interrupted.
func Carry(ctx context.Context, env *feature.Env) error {
	var written *edition
	err := env.Reports.View(ctx, "dayend.carry", func(ctx context.Context, tx store.Tx) (err error) {
		written, err = writeEdition(ctx, tx, env)
		return err
	})
	if err != nil {
		return err
	}
	if written == nil {
		return nil
	}
	if err := env.DB.Do(ctx, "dayend.publish", written.publish); err != nil {
		return err
	}
	return deleteOldEditions(ctx, env.DB)
}

// Forget gives up the sums of a month that is being reopened.
func Forget(ctx context.Context, tx store.Tx, month string) error {
	_, err := db.Exec(ctx, tx, "give up the carried sums",
		`UPDATE carried_month SET month = '' WHERE id = 1 AND month = $1`, month)
	return err
}

// writeEdition reads in tx, and writes in transactions of its own. It returns nil if no sums are due.
func writeEdition(ctx context.Context, tx store.Tx, env *feature.Env) (*edition, error) {
	closed, err := db.Rows[edition](ctx, tx, "read the last close", `SELECT month, (month || '-01')::DATE AS first,
			closed_at, coalesce((SELECT max(edition) FROM carried_sums), 0) AS number
		FROM published.accounting_periods ORDER BY month DESC LIMIT 1`)
	if err != nil {
		return nil, err
	}
	if len(closed) == 0 {
		return nil, nil
	}
	next, day := &closed[0], lastDay(closed[0].First)
	previous, err := Read(ctx, tx, day)
	if err != nil {
		return nil, err
	}
	if previous.day.Equal(day) {
		return nil, nil
	}
	next.Number = max(next.Number+1, env.Wall().UnixMicro())
	end := time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, tz.Of(env.Installation))
	if next.until, err = finalUntil(ctx, tx, env, day, end); err != nil {
		return nil, err
	}
	if next.until.Before(previous.until) {
		next.until = previous.until
	}
	at := At{Day: dateSQL(day), Instant: instantSQL(end), Micros: microsSQL(next.until), Carried: previous}
	return next, next.write(ctx, tx, env.DB, at.selectSums(next.until))
}

// finalUntil returns an instant before which no row will be added, and no allocation is to a document after a day.
func finalUntil(ctx context.Context, tx store.Tx, env *feature.Env, day, end time.Time) (time.Time, error) {
	first, err := db.Value[time.Time](ctx, tx, "find the first later document", `SELECT coalesce(min(created_at), $2)
		FROM invoices WHERE issue_date > $1 AND state <> 'draft'`, day, end)
	until := slices.MinFunc([]time.Time{end, first, env.Now(), env.CoreNow()}, time.Time.Compare)
	return until.Add(-clockMargin).Truncate(time.Second), err
}

// selectSums selects each row of the sums as an array: kind, account, subscription, currency, day and amount.
func (e At) selectSums(until time.Time) string {
	debts := strings.Join(e.finalDebts(`l.at < `+instantSQL(until)), ` UNION ALL `)
	day := `(` + e.Day + `)::TEXT`
	return `SELECT ARRAY['` + debtKind + `', account, '', '', ` + day + `, sum(other)::TEXT]
			FROM (` + debts + `) AS d GROUP BY account HAVING sum(other) <> 0
		UNION ALL SELECT ARRAY['` + taxKind + `', account, subscription, currency, ` + day + `, sum(tax)::TEXT]
			FROM ` + e.IncludedTaxes() + ` AS t GROUP BY account, subscription, currency HAVING sum(tax) <> 0
		UNION ALL SELECT ARRAY['` + feeKind + `', account, '', '', day::TEXT, '0']
			FROM ` + e.Fees() + ` AS f GROUP BY account, day`
}

// write stores the rows of a query while it reads them, because those of a country do not fit in memory.
func (e *edition) write(ctx context.Context, tx store.Tx, database store.Runner, query string) error {
	if _, err := db.Exec(ctx, tx, "lengthen the timeout", `SET LOCAL statement_timeout = '2h'`); err != nil {
		return err
	}
	var rows [][]string
	err := db.Each(ctx, tx, "sum the closed months", func(row []string) error {
		if rows = append(rows, row); len(rows) < carryBatch {
			return nil
		}
		full := rows
		rows = nil
		return e.insert(ctx, database, full)
	}, query)
	if err != nil {
		return err
	}
	return e.insert(ctx, database, rows)
}

func (e *edition) insert(ctx context.Context, database store.Runner, rows [][]string) error {
	column := func(i int) []string { return db.Column(rows, func(row []string) string { return row[i] }) }
	return database.Do(ctx, "dayend.store", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store carried sums", `INSERT INTO carried_sums (`+sumKey+`, amount)
			SELECT $1::INT8, kind, account, subscription, currency, day::DATE, amount::INT8
			FROM unnest($2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[])
				AS t (kind, account, subscription, currency, day, amount)`,
			e.Number, column(0), column(1), column(2), column(3), column(4), column(5))
		return err
	})
}

// publish never goes back to an earlier edition, whose rows may be partly deleted.
func (e *edition) publish(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "publish carried sums", `INSERT INTO carried_month AS c (id, edition, month, closed_at, until)
		VALUES (1, $1, $2, $3, $4) ON CONFLICT (id) DO UPDATE SET edition = excluded.edition, month = excluded.month,
			closed_at = excluded.closed_at, until = excluded.until WHERE c.edition <= excluded.edition`,
		e.Number, e.Month, e.ClosedAt, e.until)
	return err
}

func deleteOldEditions(ctx context.Context, database store.Runner) error {
	for {
		n, err := store.Run(ctx, database, "dayend.delete", func(ctx context.Context, tx store.Tx) (int64, error) {
			return db.Exec(ctx, tx, "delete old carried sums", `DELETE FROM carried_sums WHERE (`+sumKey+`) IN (
				SELECT `+sumKey+` FROM carried_sums WHERE edition < (SELECT edition FROM carried_month WHERE id = 1)
				ORDER BY `+sumKey+` LIMIT $1)`, carryBatch)
		})
		if err != nil {
			return err
		}
		if n < carryBatch {
			return nil
		}
	}
}
