// Package workload fills the tables that reports read, straight by SQL, for benchmarks. It writes no ledger.
package workload

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// MeteredOneIn says how few customers have daily usage and invoices. All are on plan-0, plan-1 or plan-2, in EUR.
const MeteredOneIn = 50

const (
	seedWriters = 2
	yearBatch   = 10_000 // customers in one statement
)

// seededMonth has one row for each customer from $1 to $2, with the month that begins on $3 ($5 in Unix seconds) and has had $4 days.
// at is the customer's moment of that month. Customers joined over the three years that end 330 days after it.
const seededMonth = `WITH c AS (SELECT n, id, home, plan, month, days, 'EUR' AS currency, month + (n % days)::INT4 AS day,
		us + n % days * 86400000000 + n % 80000 * 1000000 AS at_us, to_timestamp((unix + n % days * 86400 + n % 80000)::FLOAT8) AS at,
		us + (330 - n % 1097) * 86400000000 AS joined
	FROM (SELECT n, 'r' || lpad(n::TEXT, 8, '0') AS id, 'region-' || (n % 11)::TEXT AS home,
	'plan-' || (n % 3)::TEXT AS plan, $3::DATE AS month, $4::INT8 AS days,
		$5::INT8 AS unix, $5::INT8 * 1000000 AS us FROM generate_series($1::INT8, $2::INT8) AS g (n)) AS r) INSERT INTO `

// baseRows are written once.
func baseRows() []string {
	return []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at) SELECT id, 'individual', id, id, id, joined FROM c`,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, currency, joined, 900000000000 + n FROM c`,
		`buckets (id, account, unit, home, priority, expires_at, allowance, credited, debited) SELECT id || '/cash', id, currency, home, 0, 0, 0, 0, 0 FROM c`,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at, referred_by)
			SELECT id, id, home, id, ''::BYTEA, plan, FALSE, FALSE, 1, joined, CASE WHEN n % 20 = 0 THEN 'r00000001' ELSE '' END FROM c`,
		`events (customer, at, id, kind, account, subscription, actor, amount, currency, data)
			SELECT id, at, 'subscription.created:' || id, 'subscription.created', id, id, '', 0, '', '{"offering":"plan-0"}' FROM c`,
	}
}

// monthRows are written for each month. In each, one customer in 200 leaves and one changes the plan.
func monthRows() []string {
	const charges = `daily_charges (account, day, subscription, kind, offering, component, currency, invoice, ` +
		`amount, first_at, last_at, period_start, period_end) `
	const id, turn = `id || '-' || month::TEXT`, `(n + (month - '2000-01-01'::DATE)) % 200`
	metered := fmt.Sprintf(` WHERE n %% %d = 0`, MeteredOneIn)
	daily := ` FROM c, generate_series(0, 30) AS d (i)` + metered + ` AND i < days`
	return []string{
		charges + `SELECT id, day, id, 'fee', plan, 'fee', currency, 'billed', 20000000, at, at, at, at FROM c`,
		charges + `SELECT id, month + i, id, 'usage', plan, 'usage', currency, 'billed', 1000 + n, at, at, at, at` + daily,
		`daily_traffic (subscription, day, bytes_in, bytes_out, seconds) SELECT id, month + i, n * 100, n * 1000, 86400` + daily,
		`daily_traffic (subscription, day, bytes_in, bytes_out, seconds) SELECT id, day, n * 100, n * 1000, 3600
			FROM c` + strings.Replace(metered, "=", "<>", 1),
		`payments (id, key, request_hash, account, bucket, amount, currency, method, reference, at_us)
			SELECT month::TEXT || id, 'channel:bank:' || month::TEXT || id, ''::BYTEA, id, id || '/cash', 20000000, currency, 'bank', '', at_us FROM c`,
		`network_sessions (subscription, started_at, region, nas, session_id, account, service, last_seen, seconds, bytes_in, bytes_out, cause,
				ipv4, ipv6, ipv6_prefixes, mac, calling_station, called_station, nas_port)
			SELECT id, at, home, 'nas-' || (n % 220)::TEXT, '1', id, 'internet', at + INTERVAL '1 hour', 3600, n * 100,
			n * 1000, 1 + n % 7, '', '', '', '', '', '', '' FROM c`,
		`invoices (id, kind, state, entity, series, seq, number, customer, account, region, currency, language,
			issue_date, due_date, created_at, run, corrects, reason,
				booked, seller, buyer_name, net, tax, total, previous_balance, payments, adjustments, prepaid, open, credited, written_off)
			SELECT ` + id + `, 'invoice', 'issued', 'default', '', 0, '', id, id, home, currency, 'en', day, day + 14, at, '', '', '',
				TRUE, '{}', id, 20000000, 0, 20000000, 0, 0, 0, 0, CASE WHEN n % 3 = 0 THEN 20000000 ELSE 0 END, 0, 0 FROM c` + metered,
		`orders (id, subscription, account, region, action, body, placed_at, status, detail, done_at)
			SELECT ` + id + `, id, id, home, CASE WHEN ` + turn + ` = 0 THEN 'terminate' ELSE 'change_offering' END,
			'{"offering":"' || plan || '"}', at_us, 'executed', '', at_us
			FROM c WHERE ` + turn + ` < 2 AND joined < at_us`,
		`centre_movements (id, key, account, unit, kind, amount, at_us, reason)
			SELECT ` + id + `, ` + id + `, id, currency, 'manual_credit', 1000000, at_us, '' FROM c WHERE ` + turn + ` = 2`,
		`daily_promotions (account, day, subscription, offering, promotion, discount, bonus)
			SELECT id, day, id, plan, 'loyalty', 2000000, 0 FROM c WHERE n % 20 = 0`,
	}
}

// Seed writes customers with the last twelve months of summaries. say reports progress.
func Seed(ctx context.Context, database store.Runner, size int, say func(format string, args ...any)) (err error) {
	exec := func(sql string, args ...any) error {
		return database.Do(ctx, "bench.reports", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "seed reports", sql, args...)
			return err
		})
	}
	write := func(statements []string, month time.Time) error {
		days := min(month.AddDate(0, 1, -1).Day(), int(time.Since(month).Hours())/24+1)
		var writers sync.WaitGroup
		var errs [seedWriters]error
		for w := range errs {
			writers.Go(func() {
				for first := 1 + w*yearBatch; first <= size; first += seedWriters * yearBatch {
					for _, sql := range statements {
						if errs[w] = exec(seededMonth+sql, first, min(first+yearBatch-1, size), month, days, month.Unix()); errs[w] != nil {
							return
						}
					}
				}
			})
		}
		writers.Wait()
		return errors.Join(errs[:]...)
	}
	now := time.Now().UTC()
	month := time.Date(now.Year(), now.Month()-11, 1, 0, 0, 0, 0, time.UTC)
	say("writing %d customers", size)
	for err = write(baseRows(), month); err == nil && !month.After(now); month = month.AddDate(0, 1, 0) {
		say("writing the summaries of %s", month.Format("2006-01"))
		err = write(monthRows(), month)
	}
	for _, sql := range append(baseRows(), monthRows()...) {
		if err == nil {
			err = exec("ANALYZE " + strings.Fields(sql)[0])
		}
	}
	return err
}
