// Package workload is the SQL of meridian bench billing: the charges to bill, and the plain inserts that a run is
// compared with. It is for the benchmark's own database, and no centre uses it.
package workload

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// TaxCode is on every charge. It needs a rate.
const TaxCode = "BENCH"

// bareBatch is as many invoices as a billing run writes in one transaction.
const bareBatch = 200

// Workload writes charges, and copies what a run has made of them.
type Workload struct {
	Sample []string // the ids of the last invoices that Bare has copied

	db     store.Runner
	tables []billedTable
	issued int64 // the last copied invoice's place in its series
}

// New creates the tables for Bare.
func New(ctx context.Context, runner store.Runner) (*Workload, error) {
	w := &Workload{db: runner}
	for _, t := range billedTables() {
		err := runner.Do(ctx, "bench.billing", func(ctx context.Context, tx store.Tx) error {
			columns, err := db.Values[string](ctx, tx, "list columns", `SELECT column_name::TEXT FROM information_schema.columns
				WHERE table_schema = current_schema() AND table_name = $1 AND is_generated = 'NEVER' ORDER BY ordinal_position`, t.name)
			t.columns = strings.Join(columns, ", ")
			return err
		})
		if err != nil {
			return nil, err
		}
		for _, create := range []string{"CREATE TABLE bare_%s (LIKE %[1]s INCLUDING ALL)", "CREATE UNLOGGED TABLE staged_%s (LIKE %[1]s)"} {
			if err := w.exec(ctx, fmt.Sprintf(create, t.name)); err != nil {
				return nil, err
			}
		}
		w.tables = append(w.tables, t)
	}
	return w, nil
}

func (w *Workload) exec(ctx context.Context, sql string, args ...any) error {
	return w.db.Do(ctx, "bench.billing", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "prepare the benchmark", sql, args...)
		return err
	})
}

// Charge writes a month's rows as the projection would: a fee for each subscription, and daily usage for one in ten.
func (w *Workload) Charge(ctx context.Context, month time.Time) error {
	const columns = `account, day, subscription, kind, offering, component, currency, invoice, amount, quantity, ` +
		`unit, tax_code, first_at, last_at, period_start, period_end`
	days := make([]time.Time, 28)
	for i := range days {
		days[i] = month.AddDate(0, 0, i).Add(12 * time.Hour)
	}
	for after := ""; ; {
		ids, err := store.Read(ctx, w.db, "bench.billing", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return db.Values[string](ctx, tx, "list subscriptions", `SELECT id FROM subscriptions WHERE id > $1 ORDER BY id LIMIT 1000`, after)
		})
		if err != nil {
			return err
		}
		if len(ids) == 0 {
			return w.exec(ctx, "ANALYZE daily_charges")
		}
		var metered []string
		for chunk := range slices.Chunk(ids, 10) {
			metered = append(metered, chunk[0])
		}
		if err := w.exec(ctx, `INSERT INTO daily_charges (`+columns+`)
			SELECT s.account, d.at::DATE, s.id, 'usage', s.offering, 'data', a.currency, '', 123457, 123457000, 'bytes', '`+TaxCode+`', d.at, d.at, d.at, d.at
			FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account, unnest($2::TIMESTAMPTZ[]) AS d (at) WHERE s.id = ANY($1::TEXT[])
			UNION ALL SELECT s.account, d.at::DATE, s.id, 'fee', s.offering, 'fee', a.currency, '', 10000000, 0, '', '`+
			TaxCode+`', d.at, d.at, d.at, $5::TIMESTAMPTZ
			FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account, (SELECT $4::TIMESTAMPTZ) AS d (at) WHERE s.id = ANY($3::TEXT[])`,
			metered, days, ids, month, month.AddDate(0, 1, 0)); err != nil {
			return err
		}
		after = ids[len(ids)-1]
	}
}

// billedTable is a table that a run writes. rows selects what it has written for the invoices i.
type billedTable struct{ name, rows, columns string }

func billedTables() []billedTable {
	const taxJournal = `t.source = 'invoice-tax/' || i.region || '/' || i.id`
	return []billedTable{
		{name: "invoices", rows: `t.id = i.id`}, {name: "invoice_lines", rows: `t.invoice = i.id`},
		{name: "invoice_taxes", rows: `t.invoice = i.id`}, {name: "invoice_shares", rows: `t.invoice = i.id`},
		{name: "invoice_allocations", rows: `t.account = i.account AND t.invoice = i.id`},
		{name: "events", rows: `t.customer = i.customer AND t.at >= i.began`},
		{name: "journals", rows: taxJournal}, {name: "postings", rows: taxJournal},
		{name: "daily_charges", rows: `t.account = i.account AND t.invoice = i.id`}, {name: "billing_accounts", rows: `t.account = i.account`},
	}
}

type billedInvoice struct{ ID, Account, Customer, Region string }

func (w *Workload) invoicesAfter(ctx context.Context, seq int64) ([]billedInvoice, error) {
	return store.Read(ctx, w.db, "bench.billing", func(ctx context.Context, tx store.Tx) ([]billedInvoice, error) {
		return db.Rows[billedInvoice](ctx, tx, "list invoices", `SELECT id, account, customer, region FROM invoices
			WHERE entity = 'default' AND series = 'invoice' AND seq <> 0 AND seq > $1 ORDER BY seq LIMIT `+strconv.Itoa(bareBatch), seq)
	})
}

// Bare inserts the rows of the last run again, in transactions of the run's size. The rows are first gathered in
// staging tables, so that only the inserts are timed.
func (w *Workload) Bare(ctx context.Context, began time.Time, size int) (took time.Duration, err error) {
	if err := w.exec(ctx, "TRUNCATE bare_billing_accounts"); err != nil {
		return 0, err
	}
	for end := w.issued + int64(size); w.issued < end; {
		list, err := w.invoicesAfter(ctx, w.issued)
		if err != nil {
			return 0, err
		}
		if len(list) == 0 {
			return 0, fmt.Errorf("no invoice follows number %d", w.issued)
		}
		text := func(get func(billedInvoice) string) []string { return db.Column(list, get) }
		if err := w.eachTable(ctx, func(t billedTable) string {
			return `INSERT INTO staged_` + t.name + ` (` + t.columns + `) SELECT t.` + strings.ReplaceAll(t.columns, ", ", ", t.") + `
				FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TIMESTAMPTZ[])
				AS i (id, account, customer, region, began), LATERAL (SELECT ` + t.columns + ` FROM ` + t.name + ` AS t WHERE ` + t.rows + ` OFFSET 0) AS t`
		}, text(func(v billedInvoice) string { return v.ID }), text(func(v billedInvoice) string { return v.Account }),
			text(func(v billedInvoice) string { return v.Customer }),
			text(func(v billedInvoice) string { return v.Region }),
			slices.Repeat([]time.Time{began}, len(list))); err != nil {
			return 0, err
		}
		w.Sample = text(func(v billedInvoice) string { return v.ID })
		start := time.Now()
		if err := w.eachTable(ctx, func(t billedTable) string {
			return "INSERT INTO bare_" + t.name + " (" + t.columns + ") SELECT " + t.columns + " FROM staged_" + t.name
		}); err != nil {
			return 0, err
		}
		took, w.issued = took+time.Since(start), w.issued+int64(len(list))
		if err := w.exec(ctx, "TRUNCATE "+strings.Join(db.Column(w.tables, func(t billedTable) string { return "staged_" + t.name }), ", ")); err != nil {
			return 0, err
		}
	}
	return took, nil
}

// eachTable runs a statement for each of the billedTables, in one transaction.
func (w *Workload) eachTable(ctx context.Context, sql func(billedTable) string, args ...any) error {
	return w.db.Do(ctx, "bench.bare", func(ctx context.Context, tx store.Tx) error {
		for _, t := range w.tables {
			if _, err := db.Exec(ctx, tx, "copy "+t.name, sql(t), args...); err != nil {
				return err
			}
		}
		return nil
	})
}
