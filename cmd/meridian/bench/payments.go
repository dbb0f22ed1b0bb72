package bench

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/cockroach"
	"meridian/central/store"
	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/plant"
)

const (
	paymentAccounts = 2000
	paymentClients  = 4
)

// paymentsBench books payments through the API, and by turns writes the same rows with plain SQL.
func paymentsBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	if err := p.Provision(ctx, paymentAccounts, func(int64) {}); err != nil {
		return nil, err
	}
	storeURL, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	db, err := cockroach.Open(ctx, storeURL, cockroach.DefaultConfig())
	if err != nil {
		return nil, err
	}
	defer db.Close()
	if err := copyPaymentTables(ctx, db); err != nil {
		return nil, err
	}
	var turn atomic.Int64
	next := func() int { return int(turn.Add(1))%paymentAccounts + 1 }
	viaAPI := func() error {
		return p.Centre.Deposit(ctx, rand.Text(), apiclient.Deposit{Account: plant.Person(next()).Account(), Amount: "1.00", Currency: plant.Currency,
			Method: "card", Channel: "bench", ChannelID: rand.Text()})
	}
	var rates, bareRates, ratios []float64
	for run := range cfg.Runs + 1 { // the first one warms the caches
		rate, err := perSecond(cfg.duration(), viaAPI)
		if err != nil {
			return nil, err
		}
		bare, err := perSecond(cfg.duration(), func() error { return barePayment(ctx, db, next()) })
		if err != nil {
			return nil, err
		}
		if run > 0 {
			rates, bareRates, ratios = append(rates, rate), append(bareRates, bare), append(ratios, rate/bare)
		}
	}
	note := fmt.Sprintf("%d clients, %d accounts, %s, %s", paymentClients, paymentAccounts, p.StoreKind(), machine())
	return []Result{
		newResult("payments/per_s", "payments/s", "POST /v1/deposits with a channel's id; "+note, rates),
		newResult("payments/bare_per_s", "payments/s", "a plain SQL transaction that writes the same rows, one statement a table; "+note, bareRates),
		newResult("payments/vs_bare", "ratio", "of the two; "+note, ratios),
	}, nil
}

// perSecond repeats work in every client for a time.
func perSecond(d time.Duration, work func() error) (float64, error) {
	var wg sync.WaitGroup
	var done atomic.Int64
	errs, began := make([]error, paymentClients), time.Now()
	for i := range errs {
		wg.Go(func() {
			for errs[i] == nil && time.Since(began) < d {
				errs[i] = work()
				done.Add(1)
			}
		})
	}
	wg.Wait()
	return float64(done.Load()) / time.Since(began).Seconds(), errors.Join(errs...)
}

// copyPaymentTables gives the plain transaction tables of its own, with the same indexes and the rows that it updates.
func copyPaymentTables(ctx context.Context, db *cockroach.DB) error {
	var statements []string
	for _, table := range strings.Fields("payments buckets leases journals postings ledger_balances feed_pending events idempotency audit_log") {
		statements = append(statements, "CREATE TABLE bare_"+table+" (LIKE "+table+" INCLUDING ALL)")
	}
	for _, table := range strings.Fields("buckets leases ledger_balances") {
		statements = append(statements, "INSERT INTO bare_"+table+" SELECT * FROM "+table)
	}
	for _, sql := range statements {
		if err := db.Do(ctx, "bench.copy", func(ctx context.Context, tx store.Tx) error {
			_, err := cockroach.Exec(ctx, tx, "copy a table", sql)
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// barePayment writes what a payment writes, and reads and checks nothing.
func barePayment(ctx context.Context, db *cockroach.DB, person int) error {
	const amount, slots = 1_000_000, 16
	account, id, now := plant.Person(person).Account(), rand.Text(), time.Now()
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
			ON CONFLICT (account, unit, slot) DO UPDATE SET amount = b.amount + excluded.amount`, "liability/prepaid:" + account, int(hash[0]) % slots, amount, -amount},
		{`INSERT INTO bare_feed_pending (region, rank, kind, entity, version, body, account) VALUES ($1, 5, 'lease', $2, $3, $4, $5)`, plant.Region, bucket, at, []byte(body), account},
		{`INSERT INTO bare_events (customer, at, id, kind, account, subscription, actor, amount, currency, data)
			VALUES ($1, $2, $3, 'payment.received', $1, '', 'admin', $4, 'EUR', $5)`, account, now, "payment.received:" + id, amount, `{"method":"card","payment":"` + id + `"}`},
		{`INSERT INTO bare_idempotency (operator, key, request_hash, user_hash, status, body, at_us) VALUES ('admin', $1, $2, $2, 201, $3, $4)`, id, hash[:], []byte(body), at},
		{`INSERT INTO bare_audit_log (id, at_us, operator, origin, action, object, before, after)
			VALUES ($1, $2, 'admin', '127.0.0.1', 'POST /v1/deposits', $3, 'null', $4)`, id, at, source, body},
	}
	return db.Do(ctx, "bench.payment", func(ctx context.Context, tx store.Tx) error {
		for _, s := range statements {
			sql, _ := s[0].(string)
			if n, err := cockroach.Exec(ctx, tx, "write a plain payment", sql, s[1:]...); err != nil {
				return err
			} else if n == 0 {
				return fmt.Errorf("no row was written by: %s", sql)
			}
		}
		return nil
	})
}
