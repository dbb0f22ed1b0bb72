package suite_test

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/testkit"
)

// fillMonths writes a fee for each of n customers in the months first to last, of which 1 is January 2023. Its invoice and
// its transfer follow in the next month. The customers come with month 1.
func fillMonths(w *testkit.World, n, first, last int) {
	const each = ` FROM (SELECT n, md5(n::TEXT) AS id FROM generate_series($1::INT8, $2::INT8) AS g (n)) AS c`
	monthly := fmt.Sprintf(` FROM (SELECT id, m::TEXT || '-' || id AS key, 11900000 AS gross, 1900000 AS tax,
		(DATE '2022-12-10' + m * INTERVAL '1 month')::DATE AS charged, (DATE '2023-01-03' + m * INTERVAL '1 month')::DATE AS day
		%s, generate_series(%d, %d) AS g (m) ORDER BY m) AS x`, each, first, last)
	const since = `1672531200000000` // January 2023
	const ofCustomers = 3            // statements
	inserts := []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at) SELECT id, 'individual', id, id, id, 1` + each,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, 'EUR', ` + since + `, n` + each,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at)
			SELECT id, id, 'north', id, ''::BYTEA, 'home', FALSE, FALSE, 1, ` + since + each,
		`daily_charges (account, day, subscription, kind, offering, component, currency, invoice, amount, line_rate,
				first_at, last_at, period_start, period_end)
			SELECT id, charged, id, 'fee', 'home', 'monthly fee', 'EUR', key, gross, 190000,
				charged, charged, charged, charged + 30` + monthly,
		`invoices SELECT key, 'invoice', 'paid', 'default', '', 0, '', id, id, 'north', 'EUR', 'en', day, day, day, day, day,
			'', '', '', FALSE, '{}', '', NULL, gross - tax, tax, gross, 0, 0, 0, 0, 0, 0, 0` + monthly,
		`invoice_lines SELECT key, 1, id, id, '', 'fee', 'home', 'monthly fee', '', '', charged, charged + 29, 1, '', gross, 0, gross,
			FALSE, '', 'S', 190000, '', gross - tax, tax, 0` + monthly,
		`invoice_shares SELECT key, id, 1, '', '', 'invoice', day, gross, 0, 0, 0, 0, 0` + monthly,
		`invoice_allocations SELECT id, key, key, id, 'payment', key, gross, day` + monthly,
		`payments (request_hash, bucket, id, key, account, amount, currency, method, reference, at_us)
			SELECT ''::BYTEA, '', key, 'channel:bank:line-' || key, id, gross, 'EUR', 'bank', '', extract(epoch FROM day) * 1000000` + monthly,
		`bank_lines SELECT key, '', 0, day::TEXT, gross, 'EUR', 'credited', '', '[]', 0, '', ''::BYTEA` + monthly,
		`book_lines SELECT day::TEXT, 'payment/' || key, 'asset/cash', 'EUR', day::TEXT, 'north', 'deposit', gross, 0` + monthly,
	}
	if first > 1 {
		inserts = inserts[ofCustomers:]
	}
	batch := 4000 / (last - first + 1)
	for _, insert := range inserts {
		for from := 1; from <= n; from += batch {
			w.Exec(`INSERT INTO `+insert, from, min(from+batch-1, n))
		}
		w.Exec(`ANALYZE ` + strings.Fields(insert)[0])
	}
	w.Exec(`INSERT INTO book_totals (day, account, currency, region, kind, late, debit, credit)
		SELECT day, account, currency, region, kind, FALSE, sum(debit), 0 FROM book_lines GROUP BY 1, 2, 3, 4, 5
		ON CONFLICT (account, currency, region, kind, late, day) DO NOTHING`)
}

// BenchmarkClosingChecks times the checks of the last of MONTHS months for CUSTOMERS customers. All earlier months are
// closed, and the sums of the last close but one are carried.
func BenchmarkClosingChecks(b *testing.B) {
	n, _ := strconv.Atoi(os.Getenv("CUSTOMERS"))
	months, _ := strconv.Atoi(cmp.Or(os.Getenv("MONTHS"), "6"))
	w := testkit.StartAt(b, at("2025-07-02 12:00"))
	fillMonths(w, cmp.Or(n, 20_000), 1, months)
	testkit.Must(b, w.Server.Office().Reports.RollUp(b.Context()))
	closeWithoutFigures(w, months-2)
	testkit.Must(b, dayend.Carry(b.Context(), w.Env))
	closeWithoutFigures(w, months-1)
	ready := func() bool {
		var checks struct{ Behind bool }
		w.Get("/v1/books/periods/"+filledMonth(months)+"/checks", &checks)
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

func filledMonth(n int) string {
	return time.Date(2023, time.Month(n), 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
}

// closeWithoutFigures closes the months up to one of fillMonths, and saves the time of computing their ends.
func closeWithoutFigures(w *testkit.World, n int) {
	w.Exec(`INSERT INTO accounting_periods (month, closed_at, closed_by, frozen) VALUES ($1, now(), 'admin', $2::TEXT::JSONB)`,
		filledMonth(n), `{"by_periods":true,"month_end":{"day":"`+filledMonth(n)+`-28"}}`)
}
