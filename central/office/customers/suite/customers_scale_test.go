package suite_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
)

// largeBase is more than a filter may have as candidates.
const largeBase = 10_500

// fillBase writes customers 00001 and up. Each has a balance of their number in cents, and a payment of as much. A few
// are different. Account 00003 owes 2.00 beside its money, and the 40 from 00101 owe as many euros as their number.
func fillBase(c *testkit.World) {
	const each = ` FROM (SELECT n, lpad(n::TEXT, 5, '0') AS id, $2::INT8 + n AS created
		FROM generate_series(1, $1::INT8) AS g (n)) AS c`
	for _, insert := range []string{
		`customers (id, kind, name, indexed_name, sounded_name, created_at, segment)
			SELECT id, CASE WHEN n = 9001 THEN 'company' ELSE 'individual' END, id, id, id, n, CASE WHEN n = 9002 THEN 'rare' ELSE 'usual' END`,
		`accounts (id, customer, currency, created_at, number) SELECT id, id, 'EUR', created, n`,
		`buckets (id, account, unit, home, priority, expires_at, allowance, credited, debited) SELECT id || '/cash', id, 'EUR', 'north', 0, 0, 0, 0, 0`,
		`subscriptions (id, account, home, login, password, offering, barred, terminated, version, created_at)
			SELECT id, id, CASE WHEN n = 9003 THEN 'south' ELSE 'north' END, id, ''::BYTEA, CASE WHEN n IN (9004, 9005) THEN 'metered' ELSE 'home' END,
				n = 9006, n = 9005, 1, created`,
		`ledger_balances (account, unit, slot, amount) SELECT 'liability/prepaid:' || id, 'EUR', 0, n * -10000`,
		`payments (id, key, request_hash, account, bucket, amount, currency, method, reference, at_us)
			SELECT id, id, ''::BYTEA, id, id || '/cash', n * 10000, 'EUR', CASE WHEN n = 7 THEN 'cheque' ELSE 'card' END, 'ref' || id, n`,
		`orders (id, subscription, account, region, action, body, placed_at, status, detail, done_at)
			SELECT id, id, id, 'north', 'unbar', '{}', n, CASE WHEN n = 8 THEN 'open' ELSE 'executed' END, '', n`,
	} {
		c.Exec(`INSERT INTO `+insert+each, largeBase, c.Now().AddDate(0, 0, -62).UnixMicro())
	}
	c.Exec(`INSERT INTO ledger_balances (account, unit, slot, amount)
		SELECT 'asset/receivable:00' || n::TEXT, 'EUR', 0, n * 1000000 FROM generate_series(101, 140) AS g (n)
		UNION ALL SELECT 'asset/receivable:00003', 'EUR', 0, 2000000 UNION ALL SELECT 'suspense/restore:00004', 'EUR', 0, -500000000`)
	// These rows came past the core, like those of an earlier release.
	c.RunJob("balances.compare")
	c.Exec(`INSERT INTO subscription_status (subscription, region, unpaid) VALUES ('09007', 'north', true)
		ON CONFLICT (subscription) DO UPDATE SET unpaid = true`)
	c.Post("/v1/customers/change", `{"customer":"09008","tags":["vip"]}`, nil)
	for _, table := range strings.Fields(
		"balance_order customers accounts buckets subscriptions ledger_balances payments orders subscription_status customer_terms") {
		c.Exec(`ANALYZE ` + table)
	}
}

// A request that reads a table of the whole base has read more rows than it has customers.
//
//meridian:deep
func TestListsAndPagesDoNotReadTheWholeBase(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	fillBase(c)
	mostRows := int64(largeBase / 2)
	cost := func(h http.Handler, path string, statements int64) {
		t.Helper()
		var m cockroach.Meter
		r, w := httptest.NewRequestWithContext(cockroach.WithMeter(t.Context(), &m), http.MethodGet, path, nil), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+testkit.AdminToken)
		h.ServeHTTP(w, r)
		if n := m.Statements.Load(); w.Code != http.StatusOK || n == 0 || n > statements || m.Rows.Load() > mostRows {
			t.Errorf("%s: status %d, %d statements (at most %d) and %d rows for %d customers", path, w.Code, n, statements, m.Rows.Load(), largeBase)
		}
	}
	first := func(path string) (ids string) {
		var page struct{ Items []struct{ ID string } }
		c.Get(path, &page)
		for _, item := range page.Items {
			ids += " " + item.ID
		}
		return strings.TrimSpace(ids)
	}

	sparse := map[string]string{
		"accounts?sort=-balance": "00004 10500 10499", "accounts?sort=balance": "00140 00139 00138", "accounts?sort=-created": "10500 10499 10498",
		"subscriptions?sort=created": "00001 00002 00003", "customers?kind=company": "09001", "customers?segment=rare": "09002",
		"payments?method=cheque": "00007", "payments?reference=ref00009": "00009", "payments?max_amount=0.02": "00002 00001", "payments?region=south": "09003",
		"payments?sort=-amount": "10500 10499 10498", "payments?tag=vip": "09008", "orders?status=open": "00008", "orders?account=00009": "00009",
	}
	for filter, ids := range map[string]string{
		"region=south": "09003", "offering=metered": "09004 09005", "status=terminated": "09005", "status=barred": "09006", "status=unpaid": "09007",
		"tag=vip": "09008", "balance=negative": "00003 00101 00102", "max_balance=-137.61": "00139 00140", "min_balance=104.99": "00004 10499 10500",
	} {
		for _, list := range []string{"customers", "accounts", "subscriptions"} {
			sparse[list+"?"+filter] = ids
		}
	}
	for query, want := range sparse {
		path := "/v1/" + query + "&limit=3"
		if got := first(path); got != want {
			t.Errorf("%s lists %q, want %q", path, got, want)
		}
		cost(c.Env.API, path, 10)
	}

	// Filters that most rows pass, and a sort that runs past the debtors, walk the list.
	for query, want := range map[string]string{
		"customers?region=north&segment=usual&balance=positive": "00001 00002 00004", "payments?method=card": "10500 10499 10498",
		"accounts?sort=balance&min_balance=-100": "00101 00003 00001",
	} {
		if got := first("/v1/" + query + "&limit=3"); got != want {
			t.Errorf("%s lists %q, want %q", query, got, want)
		}
	}

	console := c.Env.Console.As(c.User("root", access.Admin).Principal)
	cost(console, "/console/", 68)
	cost(console, "/console/customers/09000", 112) // the first view of a customer takes 10 more than later ones
	cost(console, "/console/customers/09000/orders", 40)
	cost(console, "/console/customers?status=unpaid", 26)

	counter := c.User("counter", access.Agent)
	c.Contains(c.Page(counter, "/console/customers").Body, "more than 50", "only=count")
	c.Contains(c.Page(counter, "/console/customers?region=north&only=count").Body, "In the list: 10,499")
	c.Contains(c.Page(counter, "/console/payments?max_amount=7.00&only=count").Body, "In the list: 700")
	c.Contains(c.Page(counter, "/console/payments?only=count").Body, "more than 1,000")

	fillMonth(c)
	for name := range strings.FieldsSeq(`revenue revenue-ledger recurring-revenue charged-invoiced-collected receivables top-debtors customer-base
		activity cohorts terminations referrals`) {
		cost(c.Env.API, "/v1/reports/"+name+"?period=last_30_days", 30)
	}
	// Earned revenue is kept by month, so ARPU over other days reads the running fees.
	for name := range strings.FieldsSeq(`arpu recurring-revenue customer-base`) {
		cost(c.Env.API, "/v1/reports/"+name+"?period=this_month", 30)
	}
	cost(c.Env.API, "/v1/books/tax", 15)
	cost(c.Env.API, "/v1/books/receivables", 15)
	var board api.List[reports.DashboardPanel] // it is computed outside the request, so its reports are asked for
	c.Await("the dashboard is computed", func() bool {
		c.Get("/v1/dashboard", &board)
		return len(board.Items) > 0 && !slices.ContainsFunc(board.Items, func(p reports.DashboardPanel) bool { return p.Result == nil })
	})
	for _, p := range board.Items {
		cost(c.Env.API, "/v1/reports/"+p.Result.Name+"?period=last_30_days&compare=previous&by="+p.Query.By, 45)
	}

	// With 49 of 50 lines online, one pass over the services and their traffic finds the silent ones.
	c.Exec(`INSERT INTO daily_traffic (subscription, day, bytes_in, bytes_out, seconds)
		SELECT id, ($1::TIMESTAMPTZ AT TIME ZONE 'UTC')::DATE, 1, 1, 1 FROM subscriptions WHERE id::INT8 % 50 <> 0`, c.Now())
	c.Exec(`ANALYZE daily_traffic`)
	const activity = "/v1/reports/activity?period=last_30_days&by=none"
	var report reports.ReportResult
	c.Get(activity, &report)
	c.Equal("inactive customers", report.Items[0]["inactive"], "210")
	mostRows = 7 * largeBase / 2
	cost(c.Env.API, activity, 30)
}

// fillMonth gives each customer of fillBase a fee and a paid invoice today, and rolls them up.
func fillMonth(c *testkit.World) {
	const each = ` FROM subscriptions, (SELECT $1::TIMESTAMPTZ AS at, ($1::TIMESTAMPTZ AT TIME ZONE 'UTC')::DATE AS day) AS t`
	for _, insert := range []string{
		`daily_charges (account, day, subscription, kind, offering, component, currency, invoice, amount, first_at, last_at, period_start, period_end)
			SELECT id, day, id, 'fee', offering, 'fee', 'EUR', id, 20000000, at, at, at, at`,
		`invoices (id, kind, state, entity, series, seq, number, customer, account, region, currency, language,
			issue_date, due_date, created_at, run, corrects, reason,
				booked, seller, buyer_name, net, tax, total, previous_balance, payments, adjustments, prepaid, open, credited, written_off)
			SELECT id, 'invoice', 'paid', 'default', '', 0, '', id, id, home, 'EUR', 'en', day, day, at, '', '', '',
			TRUE, '{}', id, 20000000, 0, 20000000, 0, 0, 0, 0, 0, 0, 0`,
		`invoice_allocations (account, id, invoice, debtor, kind, source, amount, at) SELECT id, id, id, id, 'funds', '', 20000000, at`,
	} {
		c.Exec(`INSERT INTO `+insert+each, c.Now())
	}
	testkit.Must(c.T, c.Server.Office().Reports.RollUp(c.T.Context()))
	for _, table := range c.Texts(`SELECT table_name::TEXT FROM information_schema.tables WHERE table_schema = 'public' AND table_type = 'BASE TABLE'`) {
		c.Exec(`ANALYZE ` + table)
	}
	// If another snapshot was open, the index still has the changes that the roll-up deleted, and they count as rows
	// that are read. The next pass clears them.
	testkit.Must(c.T, c.Server.Office().Reports.RollUp(c.T.Context()))
}
