package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/parquet-go/parquet-go"

	"meridian/central"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/insight/analytics"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// query returns rows as the server prints them, with | between cells and a semicolon after each row.
func query(t *testing.T, conn *pgx.Conn, sql string) (out string) {
	t.Helper()
	results, err := conn.PgConn().Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	for _, row := range results[0].Rows {
		out += strings.Join(db.Column(row, func(cell []byte) string { return string(cell) }), "|") + ";"
	}
	return out
}

// usageAt returns an hour's session that cost 2.50.
func usageAt(account, service string, start time.Time) (record, charge journal.Entry) {
	end := start.Add(time.Hour)
	record = journal.Entry{Kind: journal.KindUsage, At: end.UnixMicro(), Account: account, Subscription: service, Cut: 1,
		Session: journal.SessionKey{NAS: "bng-1", ID: "s1", Start: start.Unix()}}
	charge = record
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount, charge.Ref = journal.KindCharge, account+"/cash", "EUR", 2_500_000, "metered@1/usage"
	record.Usage = &journal.UsageRecord{Number: 1, From: start.Unix(), To: end.Unix(), Seconds: 3600,
		CumulativeSeconds: 3600, OutOctets: 2.5e9, CumulativeOut: 2.5e9,
		Service: "internet", FramedIP: "10.0.0.7", TerminateCause: 2, Offering: "metered", OfferingVersion: 1,
		Slices: []rating.Slice{{Rule: charge.Ref, Quantity: 2.5e9, Amount: 2_500_000}}}
	return record, charge
}

// furnish gives the north a customer who paid 10, got 4 reversed and used 2.50, and the south one who owes an invoice of 7.
func furnish(c *testkit.World, start time.Time) {
	north, south := c.Subscriber("Ann Northway", "ann-login", "north", ""), c.Subscriber("Bob Southway", "bob-login", "south", "")
	var paid struct{ ID string }
	c.Post("/v1/deposits", map[string]string{"account": north.Account, "amount": "10", "method": "bank", "channel": "kiosk", "channel_payment_id": "1"}, &paid)
	beginLedger(c, "north", start).Ingest(usageAt(north.Account, north.Subscription, start))
	c.Post("/v1/chargebacks", map[string]string{"payment": paid.ID, "amount": "4", "reason": "returned"}, nil)
	c.Post("/v1/accounts/"+south.Account+"/adjustments", `{"kind":"manual_charge","amount":"7","reason":"cable"}`, nil)
	c.Await("the charge is invoiced", func() bool {
		return c.Do(http.MethodPost, "/v1/accounts/"+south.Account+"/invoices", "", `{}`).Status < 300
	})
}

//meridian:deep
func TestAnalytics(t *testing.T) {
	dir := t.TempDir()
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Analytics = feature.Analytics{ReplicaURL: cfg.StoreURL + "&lock_timeout=4321", ExportDir: dir, ExportDays: 7}
	})
	start := time.Now().UTC().Truncate(24 * time.Hour).Add(-38 * time.Hour)
	furnish(c, start)
	connect := func(l analytics.Login) (*pgx.Conn, error) {
		u, err := url.Parse(c.Config.StoreURL)
		testkit.Must(t, err)
		u.User = url.UserPassword(l.User, l.Password)
		return pgx.Connect(t.Context(), u.String())
	}
	// As CockroachDB and PostgreSQL 14 make a new database.
	owner, err := pgx.Connect(t.Context(), c.Config.StoreURL)
	testkit.Must(t, err)
	defer owner.Close(context.Background())
	query(t, owner, `GRANT CREATE ON SCHEMA public TO public`)
	login := createLogin(t, c, owner, 90*time.Second)
	conn, err := connect(login)
	testkit.Must(t, err)
	defer conn.Close(context.Background())
	if testdb.Cockroach(t) { // the test reads what it just wrote
		query(t, conn, `SET default_transaction_use_follower_reads = off`)
	}
	testkit.Eventually(t, "the session is projected", func() bool { return query(t, conn, `SELECT count(*) FROM sessions`) == "1;" })

	t.Run("views", func(t *testing.T) {
		for sql, want := range map[string]string{
			`SELECT region, kind, created_at BETWEEN now() - INTERVAL '1 hour' AND now() FROM customers ORDER BY 1`: "north|individual|t;south|individual|t;",
			`SELECT region, offering, closed_at FROM subscriptions ORDER BY 1`:                                      "north|home|;south|home|;",
			`SELECT region, balance FROM balances ORDER BY 1`:                                                       "north|3.500000;south|-7.000000;",
			`SELECT day, nas, seconds, bytes_up, bytes_down, end_cause
				FROM sessions`: start.Format(time.DateOnly) + "|bng-1|3600|0|2500000000|lost_carrier;",
			`SELECT region, kind, amount, invoice IS NULL FROM charges
				ORDER BY 1`: "north|usage|2.500000|t;south|manual_charge|7.000000|f;",
			`SELECT region, state, total, unpaid FROM invoices`: "south|issued|7.000000|7.000000;",
			`SELECT kind, region, channel, amount FROM payments
				ORDER BY 1`: "payment|north|kiosk|10.000000;reversal|north|kiosk|-4.000000;",
		} {
			if got := query(t, conn, sql); got != want {
				t.Errorf("%s gives %q, want %q", sql, got, want)
			}
		}
	})
	t.Run("privacy", func(t *testing.T) { checkNothingPersonal(t, conn) })
	t.Run("export", func(t *testing.T) { checkExport(t, c, dir, start) })
	t.Run("changes", func(t *testing.T) { checkChangedDays(t, c, dir, start) })
	t.Run("upgrade", func(t *testing.T) { checkUpgrade(t, c, owner) })
	t.Run("replica", func(t *testing.T) {
		if got := testkit.Value[string](t, c.Env.Replica, `SHOW lock_timeout`); !strings.HasPrefix(got, "4321") {
			t.Errorf("the pool does not use the replica's URL: %q", got)
		}
	})
	t.Run("login", func(t *testing.T) {
		if got := query(t, conn, `SHOW statement_timeout`); !strings.HasPrefix(got, "90") {
			t.Errorf("the timeout is %s", got)
		}
		enough := `SELECT (rolconnlimit NOT BETWEEN 0 AND 15)::TEXT FROM pg_catalog.pg_roles WHERE rolname = current_user`
		if query(t, conn, enough) != "true;" {
			t.Error("the login has no connection to spare beside the 15 of Metabase")
		}
		query(t, conn, `SET default_transaction_read_only = off`)
		for _, sql := range []string{`SELECT name FROM public.customers`, `DELETE FROM invoices`, `CREATE TABLE analytics.mine (n INT8)`,
			`CREATE TABLE public.mine (n INT8)`} {
			if _, err := conn.Exec(t.Context(), sql); err == nil {
				t.Errorf("the login may run %s", sql)
			}
		}
		if _, err := analytics.CreateLogin(t.Context(), c.Env.DB, "x SUPERUSER", time.Minute); err == nil {
			t.Error("a name with a space was accepted")
		}
		renewed := createLogin(t, c, owner, time.Minute)
		if testdb.Cockroach(t) {
			t.Log("the old password is not tried, because the tests' CockroachDB checks no passwords")
		} else if _, err := connect(login); err == nil {
			t.Error("the old password still works")
		}
		testkit.Must(t, analytics.RemoveLogin(t.Context(), c.Env.DB, "tool"))
		if _, err := connect(renewed); err == nil {
			t.Error("a removed login still works")
		}
	})
}

// createLogin creates or renews the login "tool". The tests' CockroachDB runs without TLS, so it refuses the last
// statement, which sets the password. There the test lets the user log in without one.
func createLogin(t *testing.T, c *testkit.World, owner *pgx.Conn, timeout time.Duration) analytics.Login {
	t.Helper()
	login, err := analytics.CreateLogin(t.Context(), c.Env.DB, "tool", timeout)
	if testdb.Cockroach(t) && err != nil && strings.Contains(err.Error(), "secure") {
		query(t, owner, `ALTER ROLE `+login.User+` WITH LOGIN`)
		return login
	}
	testkit.Must(t, err)
	return login
}

func checkNothingPersonal(t *testing.T, conn *pgx.Conn) {
	views := query(t, conn, `SELECT table_name FROM information_schema.views WHERE table_schema = 'analytics'`)
	personal := regexp.MustCompile(`thway|-login|10\.0\.0\.7`)
	for view := range strings.SplitSeq(strings.TrimSuffix(views, ";"), ";") {
		if got := query(t, conn, "TABLE "+view); personal.MatchString(got) {
			t.Errorf("%s shows %s", view, got)
		}
	}
}

// checkUpgrade restarts the centre with a login as an earlier release left it, and then with one that an admin narrowed.
func checkUpgrade(t *testing.T, c *testkit.World, owner *pgx.Conn) {
	query(t, owner, `DELETE FROM analytics_state`)
	for _, want := range []string{"t;", "f;"} {
		query(t, owner, `REVOKE SELECT ON analytics.service_months FROM bi_tool`)
		c.Server.Close()
		c.Centre = testkit.Serve(c.T, c.Config)
		if got := query(t, owner, `SELECT has_table_privilege('bi_tool', 'analytics.service_months', 'SELECT')`); got != want {
			t.Errorf("the login may read a new view: %s, want %s", got, want)
		}
	}
}

// checkChangedDays exports a period without rows, so that only changes are written.
func checkChangedDays(t *testing.T, c *testkit.World, dir string, start time.Time) {
	export := func() {
		var job jobs.Job
		c.Post("/v1/analytics/exports", "{}", &job)
		testkit.Eventually(t, "the export is done", func() bool {
			c.Get("/v1/jobs/"+job.ID, &job)
			return job.State == jobs.Done
		})
	}
	file := func(view string, day time.Time) os.FileInfo {
		info, _ := os.Stat(filepath.Join(dir, view, "day="+day.Format(time.DateOnly), "region=north", "data.parquet"))
		return info
	}
	before := file("sessions", start)
	c.Exec(`INSERT INTO value_dates (payment, claim, received, booked, at)
		SELECT id, '', $1::DATE, $1::DATE, now() FROM payments`, start)
	c.Want("payment", c.Text(`SELECT string_agg(kind, ' ') FROM analytics.payments WHERE report_day = $1::DATE`, start))
	export()
	if !os.SameFile(before, file("sessions", start)) {
		t.Error("a day without changes was written again")
	}
	checkOldDays(t, c, dir, start, export)
	before = file("sessions", start)
	c.Exec(`INSERT INTO session_retention (id, kept_since) VALUES (1, $1)`, start.Add(2*time.Hour))
	c.Exec(`DELETE FROM network_sessions`)
	export()
	if !os.SameFile(before, file("sessions", start)) {
		t.Error("expired sessions have lost their file")
	}
}

// checkOldDays changes rows of two old months, because an export compares one of them anyway.
func checkOldDays(t *testing.T, c *testkit.World, dir string, start time.Time, export func()) {
	account := c.Text(`SELECT account FROM subscriptions WHERE home = 'north'`)
	service, days := c.Text(`SELECT id FROM subscriptions WHERE home = 'north'`), []time.Time{start.AddDate(-2, 0, 0), start.AddDate(-1, 0, 0)}
	sums := func() string {
		return strings.Join(c.Texts(`SELECT name || (value::JSONB ->> 'sums') FROM analytics_state
			WHERE name LIKE 'checksums %' ORDER BY name`), "\n")
	}
	// expect wants new files of the old days, and the checksums that a comparison of everything gives.
	expect := func(what, region string, change func(), views ...string) {
		old := map[string]os.FileInfo{}
		for _, view := range views {
			for _, day := range days {
				path := filepath.Join(dir, view, "day="+day.Format(time.DateOnly), "region="+region, "data.parquet")
				old[path], _ = os.Stat(path)
			}
		}
		change()
		export()
		for path, was := range old {
			if now, err := os.Stat(path); err != nil || was != nil && os.SameFile(was, now) && was.ModTime().Equal(now.ModTime()) {
				t.Errorf("after %s, %s was not written: %v", what, path, err)
			}
		}
		kept := sums()
		c.Exec(`DELETE FROM analytics_state WHERE name LIKE 'checksums %'`)
		export()
		c.Equal("the checksums after "+what, kept, sums())
	}
	expect("late usage", "north", func() {
		for _, day := range days {
			record, charge := usageAt(account, service, day)
			record.At, charge.At = time.Now().UnixMicro(), time.Now().UnixMicro()
			c.Settle("north", record, charge)
		}
	}, "charges", "sessions", "traffic")
	expect("an invoice of old charges", "north", func() {
		c.Post("/v1/accounts/"+account+"/adjustments", `{"kind":"manual_charge","amount":"9","reason":"cable"}`, nil)
		c.Post("/v1/accounts/"+account+"/invoices", `{}`, nil)
	}, "charges")
	c.Exec(`UPDATE invoices SET region = 'north', created_at = $1::DATE,
		issue_date = CASE WHEN account = $3 THEN $1::DATE ELSE $2::DATE END`, days[0], days[1], account)
	c.Exec(`DELETE FROM analytics_state WHERE name LIKE 'checksums %'`)
	export()
	expect("late payments", "north", func() {
		for _, debtor := range c.Texts(`SELECT account FROM invoices`) {
			c.Post("/v1/deposits", map[string]string{"account": debtor, "amount": "50", "method": "bank"}, nil)
		}
	}, "invoices")
	expect("a merge", "north", func() {
		c.Exec(`UPDATE accounts SET customer = (SELECT customer FROM accounts WHERE id <> $1) WHERE id = $1`, account)
	}, "charges", "sessions", "traffic")
}

func checkExport(t *testing.T, c *testkit.World, dir string, start time.Time) {
	await := func(kind string, count int) {
		testkit.Eventually(t, kind+" is done", func() bool {
			var list struct{ Items []jobs.Job }
			c.Get("/v1/jobs?state=done&kind="+kind, &list)
			return len(list.Items) >= count
		})
	}
	await("analytics.daily", 1)
	day := start.Format(time.DateOnly)
	if got := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/analytics/exports", map[string]string{"from": day, "to": day}); got.Field != "to" {
		t.Errorf("an empty period: %+v", got)
	}
	moved := filepath.Join(dir, "sessions", "day="+day, "region=south")
	testkit.Must(t, os.MkdirAll(moved, 0o750))
	c.Post("/v1/analytics/exports", map[string]string{"from": day, "to": start.AddDate(0, 0, 5).Format(time.DateOnly)}, nil)
	await("analytics.export", 1)
	if _, err := os.Stat(moved); err == nil {
		t.Error("a day kept a region that has no rows")
	}
	sessions, err := parquet.ReadFile[struct {
		Bytes   int64 `parquet:"bytes_down,optional"`
		Started int64 `parquet:"started_at,optional,timestamp(microsecond)"`
	}](filepath.Join(dir, "sessions", "day="+day, "region=north", "data.parquet"))
	if got, want := fmt.Sprint(sessions), fmt.Sprintf("[{2500000000 %d}]", start.UnixMicro()); got != want {
		t.Errorf("sessions are %s, want %s: %v", got, want, err)
	}
	customers, _ := filepath.Glob(filepath.Join(dir, "customers", "day=*", "region=north", "data.parquet"))
	parents, err := parquet.ReadFile[struct {
		Parent *string `parquet:"parent,optional"`
	}](customers[0])
	testkit.Must(t, err)
	if parents[0].Parent == nil {
		t.Error("absent text in a released column is NULL, and no longer empty")
	}
	for view, region := range map[string]string{
		"customers": "south", "subscriptions": "north", "balances": "south", "charges": "south", "invoices": "south",
		"payments": "north",
	} {
		if files, _ := filepath.Glob(filepath.Join(dir, view, "day=*", "region="+region, "data.parquet")); len(files) == 0 {
			t.Errorf("%s has no file for %s", view, region)
		}
	}
}
