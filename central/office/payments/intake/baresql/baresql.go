// Package baresql is the reference of meridian bench payments: a plain transaction that writes the rows of a payment
// into copies of the tables.
package baresql

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// CreateTables gives the plain transaction tables of its own, with the same indexes and the rows that it updates.
func CreateTables(ctx context.Context, runner store.Runner) error {
	var statements []string
	for _, table := range strings.Fields("payments buckets leases journals postings ledger_balances feed_pending events idempotency audit_log") {
		statements = append(statements, "CREATE TABLE bare_"+table+" (LIKE "+table+" INCLUDING ALL)")
	}
	for table, columns := range map[string]string{
		"buckets":         "id, account, unit, home, priority, expires_at, allowance, credited, debited",
		"leases":          "bucket, region, epoch, account, unit, granted, taken, spent, returned, borrowed, repaid, wanted, reclaim_to, feed_version",
		"ledger_balances": "account, unit, slot, amount",
	} {
		statements = append(statements, "INSERT INTO bare_"+table+" ("+columns+") SELECT "+columns+" FROM "+table)
	}
	for _, sql := range statements {
		if err := runner.Do(ctx, "bench.copy", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "copy a table", sql)
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// Write stores the rows of a payment of 1.00 EUR, and reads and checks nothing.
func Write(ctx context.Context, runner store.Runner, region, account string) error {
	const amount, slots = 1_000_000, 16
	id, now := rand.Text(), time.Now()
	bucket, source, at, hash := account+"/cash", "payment/"+id, now.UnixMicro(), sha256.Sum256([]byte(id))
	body := fmt.Sprintf(`{"id":%q,"account":%q,"amount":"1.00","currency":"EUR","method":"card","at":%q,"channel":"bench","channel_payment_id":%q}`,
		id, account, now.Format(time.RFC3339Nano), id)
	statements := [][]any{
		{`INSERT INTO bare_payments (id, key, request_hash, account, bucket, amount, currency, method, reference, at_us)
			VALUES ($1, $2, $3, $4, $5, $6, 'EUR', 'card', '', $7)`, id, "channel:bench:" + id, hash[:], account, bucket, amount, at},
		{`UPDATE bare_buckets SET credited = credited + $2 WHERE id = $1`, bucket, amount},
		{`UPDATE bare_leases SET granted = granted + $2, feed_version = feed_version + 1 WHERE bucket = $1`, bucket, amount},
		{`INSERT INTO bare_journals (source, at_us, kind) VALUES ($1, $2, 'deposit')`, source, at},
		{`INSERT INTO bare_postings (source, n, account, unit, amount) VALUES ($1, 0, 'asset/cash', 'EUR', $3), ($1, 1, $2, 'EUR', $4)`,
			source, "liability/prepaid:" + account, amount, -amount},
		{`INSERT INTO bare_ledger_balances AS b (account, unit, slot, amount) VALUES ('asset/cash', 'EUR', $2, $3), ($1, 'EUR', 0, $4)
			ON CONFLICT (account, unit, slot) DO UPDATE SET amount = b.amount + excluded.amount`,
			"liability/prepaid:" + account, int(hash[0]) % slots, amount, -amount},
		{`INSERT INTO bare_feed_pending (region, rank, kind, entity, version, body, account)
			VALUES ($1, 5, 'lease', $2, $3, $4, $5)`, region, bucket, at, []byte(body), account},
		{`INSERT INTO bare_events (customer, at, id, kind, account, subscription, actor, amount, currency, data)
			VALUES ($1, $2, $3, 'payment.received', $1, '', 'admin', $4, 'EUR', $5)`, account, now,
			"payment.received:" + id, amount, `{"method":"card","payment":"` + id + `"}`},
		{`INSERT INTO bare_idempotency (operator, key, request_hash, user_hash, status, body, at_us)
			VALUES ('admin', $1, $2, $2, 201, $3, $4)`, id, hash[:], []byte(body), at},
		{`INSERT INTO bare_audit_log (id, at_us, operator, origin, action, object, before, after)
			VALUES ($1, $2, 'admin', '127.0.0.1', 'POST /v1/deposits', $3, 'null', $4)`, id, at, source, body},
	}
	return runner.Do(ctx, "bench.payment", func(ctx context.Context, tx store.Tx) error {
		for _, s := range statements {
			sql, _ := s[0].(string)
			if n, err := db.Exec(ctx, tx, "write a plain payment", sql, s[1:]...); err != nil {
				return err
			} else if n == 0 {
				return fmt.Errorf("no row was written by: %s", sql)
			}
		}
		return nil
	})
}
