package payments_test

import (
	"cmp"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/central/office/internal/fixture"
)

// fillHalfYear writes n customers with a fee, an invoice and a transfer in each month of the first half of 2025.
func fillHalfYear(w *fixture.World, n int) {
	const each = ` FROM (SELECT n, md5(n::TEXT) AS id FROM generate_series($1::INT8, $2::INT8) AS g (n)) AS c`
	const monthly = ` FROM (SELECT id, id || m::TEXT AS key, make_date(2025, m, 10) AS day, 11900000 AS gross, 1900000 AS tax` +
		each + `, generate_series(1, 6) AS g (m)) AS x`
	for _, insert := range []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at) SELECT id, 'individual', id, id, id, 1` + each,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, 'EUR', 1, n` + each,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at)
			SELECT id, id, 'north', id, ''::BYTEA, 'home', FALSE, FALSE, 1, 1` + each,
		`daily_charges (account, day, subscription, kind, offering, component, currency, invoice, amount, line_rate,
				first_at, last_at, period_start, period_end)
			SELECT id, day, id, 'fee', 'home', 'monthly fee', 'EUR', key, gross, 190000, day, day, day, day + 30` + monthly,
		`invoices SELECT key, 'invoice', 'paid', 'default', '', 0, '', id, id, 'north', 'EUR', 'en', day, day, day, day, day,
			'', '', '', FALSE, '{}', '', NULL, gross - tax, tax, gross, 0, 0, 0, 0, 0, 0, 0` + monthly,
		`invoice_lines SELECT key, 1, id, id, '', 'fee', 'home', 'monthly fee', '', '', day, day + 29, 1, '', gross, 0, gross,
			FALSE, '', 'S', 190000, '', gross - tax, tax, 0` + monthly,
		`invoice_shares SELECT key, id, 1, '', '', 'invoice', day, gross, 0, 0, 0, 0, 0` + monthly,
		`invoice_allocations SELECT id, key, key, id, 'payment', key, gross, day` + monthly,
		`payments (request_hash, bucket, id, key, account, amount, currency, method, reference, at_us)
			SELECT ''::BYTEA, '', key, 'channel:bank:line-' || key, id, gross, 'EUR', 'bank', '', extract(epoch FROM day) * 1000000` + monthly,
		`bank_lines SELECT key, '', 0, day::TEXT, gross, 'EUR', 'credited', '', '[]', 0, '', ''::BYTEA` + monthly,
		`book_lines SELECT day::TEXT, 'payment/' || key, 'asset/cash', 'EUR', day::TEXT, 'north', 'deposit', gross, 0` + monthly,
	} {
		for first := 1; first <= n; first += 10_000 {
			w.Exec(`INSERT INTO `+insert, first, min(first+9999, n))
		}
		w.Exec(`ANALYZE ` + strings.Fields(insert)[0])
	}
	w.Exec(`INSERT INTO book_totals (day, account, currency, region, kind, late, debit, credit)
		SELECT day, account, currency, region, kind, FALSE, sum(debit), 0 FROM book_lines GROUP BY 1, 2, 3, 4, 5`)
}

// BenchmarkClosingChecks times the checks of June, and the two month ends that they need. CUSTOMERS sets the size.
func BenchmarkClosingChecks(b *testing.B) {
	n, _ := strconv.Atoi(os.Getenv("CUSTOMERS"))
	w := fixture.StartAt(b, at("2025-07-02 12:00"))
	fillHalfYear(w, cmp.Or(n, 20_000))
	ready := func() bool {
		var checks struct{ Behind bool }
		w.Get("/v1/books/periods/2025-06/checks", &checks)
		return !checks.Behind
	}
	began := time.Now()
	for !ready() {
		time.Sleep(time.Second)
	}
	first := time.Since(began)
	for b.Loop() {
		w.Want("true", ready())
	}
	b.ReportMetric(first.Seconds(), "s-until-first-figures")
}
