package extract_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/embedded"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/extract"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/pack"
)

// scratchServer starts a private PostgreSQL. The function that it returns empties it, runs a script and gives its URL.
func scratchServer(t *testing.T) func(script string) string {
	server, err := embedded.Start(t.Context(), embedded.Config{Dir: t.TempDir(), Prefer: embedded.Postgres, NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return func(script string) string {
		conn, err := pgx.Connect(t.Context(), server.URL())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())
		const empty = "DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC;"
		if _, err := conn.Exec(t.Context(), empty+script); err != nil {
			t.Fatal(err)
		}
		return server.URL()
	}
}

func TestQueries(t *testing.T) {
	scratch := scratchServer(t)
	t.Run("example", func(t *testing.T) { workedExample(t, scratch("")) })
	t.Run("template", func(t *testing.T) { templateOverFiles(t, scratch) })
	t.Run("thousands", func(t *testing.T) { thousandsInFiles(t, scratch) })
	t.Run("uisp", func(t *testing.T) { readsUISP(t, scratch) })
	t.Run("splynx", func(t *testing.T) { readsSplynx(t, scratch) })
	t.Run("postgresql", func(t *testing.T) {
		o := options("", scratch("SET TIME ZONE UTC;"+fmt.Sprintf(clientsTable, "float4", "timestamp", "timestamptz")))
		queriesOverDatabase(t, o)
		o.Queries = clientQueries + "-- table: nas\nWITH gone AS (DELETE FROM clients RETURNING id) SELECT id AS address FROM gone"
		refused(t, o, "read-only transaction")
	})
}

func queriesOverMySQL(t *testing.T, server *mariadbtest.Server) {
	script := "SET time_zone = '+00:00';" + fmt.Sprintf(clientsTable, "double", "datetime", "timestamp")
	queriesOverDatabase(t, options("", server.Load(t, "queries", []byte(script))))
	silentChanges(t, options("", server.Load(t, "silent", []byte(oldTable))))
}

const oldTable = `CREATE TABLE users (id int, fio varchar(40) CHARACTER SET latin1, cash float, credit int, typed char(9), speed double);
INSERT INTO users VALUES (1, x'C8E2E0ED', 12345.67, NULL, '12,50', 1000000);`

const oldQueries = `-- table: customers
SELECT id, fio AS name FROM users
-- table: accounts
SELECT id, id AS customer, CAST(cash AS DECIMAL(18, 2)) AS balance FROM users
-- table: subscriptions
SELECT id, id AS account, speed AS down_kbps FROM users`

func silentChanges(t *testing.T, o extract.Options) {
	o.Queries, o.Encoding = oldQueries, ""
	refused(t, o, "pass --encoding")
	o.Encoding = "windows-1251"
	p, summary := run(t, o)
	got := fmt.Sprintln(all[pack.Customer](t, p)[0].Name, summary.Balance, all[pack.Subscription](t, p)[0].DownKbps)
	if want := "Иван 12345.67 1000000\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	o.Queries = strings.Replace(oldQueries, "CAST(cash AS DECIMAL(18, 2))", "cash", 1)
	refused(t, o, "is a FLOAT")
	o.Queries = strings.Replace(oldQueries, "CAST(cash", "CAST(typed", 1)
	refused(t, o, "12,50")
	o.Queries = strings.Replace(oldQueries, "CAST(cash", "CAST(cash + credit", 1)
	if _, summary = run(t, o); !strings.Contains(fmt.Sprint(summary.Notes), "accounts with NULL as balance, which was read as 0.00: 1") {
		t.Errorf("the notes are %q", summary.Notes)
	}
}

const clientsTable = `CREATE TABLE clients (id int, balance %s, secret text, paid date, created %s, seen %s);
INSERT INTO clients VALUES (1, -59.04, ' s3cret', '2027-05-01', '2027-04-01 10:00:00', '2027-04-01 10:00:00');`

const clientQueries = `-- table: customers
SELECT id AS "ID", id = 1 AS company, paid AS "fields.paid" FROM clients; -- a comment
-- and another
-- table: accounts
SELECT id, id AS customer, balance FROM clients
-- table: subscriptions
SELECT id, id AS account, 'a' AS login, secret AS password, paid AS paid_until, created AS since, seen AS term_from,
	{as_of} AS ends_at, 0 AS free_until, '7,50 %' AS discount_percent, NULL AS price FROM clients;
`

func queriesOverDatabase(t *testing.T, o extract.Options) {
	o.Queries = clientQueries
	p, summary := run(t, o)
	c, s := all[pack.Customer](t, p)[0], all[pack.Subscription](t, p)[0]
	got := fmt.Sprintf("%s %v %v %q %s %v", summary.Balance, c.Company, c.Fields, s.Password, s.DiscountPercent, s.Price == nil)
	if want := `-59.04 true &map[paid:2027-05-01] " s3cret" 7.5 true`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = localTimes(p, s.PaidUntil, s.Since, s.TermFrom, s.EndsAt, s.FreeUntil)
	if want := "2027-05-01 2027-04-01T10:00 2027-04-01T12:00 2027-04-20T12:00 -"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, c := range [][3]string{
		{"AS company", "AS firm", `customers in line 1: the column "firm" is unknown`},
		{"AS company", "AS id", `"id" comes twice`},
		{"id AS customer,", "", `accounts in line 4: the column "customer" is missing`},
		{", balance", "", `"balance" is missing`},
		{", balance", ", 'much' AS balance", `(id "1"): balance: "much" is not an amount`},
		{", balance", ", '1.234' AS balance", "a thousands separator"},
		{"NULL AS price", "'1.000' AS down_kbps", "a thousands separator"},
		{"0 AS free", "20270501 AS free", "is neither a date"},
		{"7,50", "750", "is not a percentage"},
		{"-- a comment", "COMMIT", "the query for customers"},
		{"SELECT id, id AS customer, balance", "DELETE", "write one SELECT"},
		{"table: accounts", "table: acounts", `line 4: a package has no table "acounts"`},
		{"table: accounts", "table: customers", "already has a query"},
		{"-- table: accounts", "", "no query for accounts"},
		{"-- table: customers", "", "names no table"},
	} {
		o.Queries = strings.Replace(clientQueries, c[0], c[1], 1)
		refused(t, o, c[2])
	}
}

func localTimes(p *pack.Package, times ...time.Time) string {
	texts := make([]string, len(times))
	for i, at := range times {
		texts[i] = "-"
		if !at.IsZero() {
			texts[i] = strings.TrimSuffix(at.In(p.Location()).Format("2006-01-02T15:04"), "T00:00")
		}
	}
	return strings.Join(texts, " ")
}

func templateOverFiles(t *testing.T, scratch func(string) string) {
	o := options("", t.TempDir())
	for name, content := range map[string]string{
		"Clients.CSV": "ID;Full Name;is_company;phone;email;address;tax_id;created;agent;balance;contract;billing_day;days_to_pay;iban;left_on\n" +
			"1;Ann;0;0601;NULL;\\N;;2020-01-02;Bob;-1,50;7;15;0;;0000-00-00\n",
		"tariffs.tsv": "id\tprice\tname\tvat\tdown_kbps\tup_kbps\n1\t10.00\tHome\t23\t2\t1\n",
		"services.csv": "id,client_id,tariff_id,login,password,ip,created,next_fee,ends_at,paused_until,discount_percent," +
			"discount_amount,discount_until,term_from,term_until,exit_fee\n1,1,1,ann,007,,,2027-05-01,,,,,,,,\n",
		"rentals.csv": "id,price\n",
	} {
		os.WriteFile(filepath.Join(o.Source, name), []byte(content), 0o600)
	}
	o.Queries, o.Scratch = extract.QueryTemplate, scratch("")
	p, summary := run(t, o)
	c, a, s := all[pack.Customer](t, p)[0], all[pack.Account](t, p)[0], all[pack.Subscription](t, p)[0]
	got := fmt.Sprintln(c.Name, c.Phone+c.Email+c.Address, a.Balance, a.DaysToPay, s.Password, localTimes(p, s.PaidUntil), summary.Notes)
	if want := "Ann 0601 -1.50 0 007 2027-05-01 [No query reads rentals.csv"; !strings.HasPrefix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
	os.WriteFile(filepath.Join(o.Source, "tariffs.tsv"), []byte("id\tprice\n1\t2\t3\n"), 0o600)
	o.Scratch = scratch("")
	refused(t, o, "tariffs.tsv:2")
}

func thousandsInFiles(t *testing.T, scratch func(string) string) {
	o := options("", t.TempDir())
	for _, c := range []struct{ other, selected, sum, refusal string }{
		{"5", "saldo", "", "a thousands separator"},
		{"5,50", "saldo", "", "a thousands separator"},
		{"5", "-saldo", "", "clients.saldo is text"},
		{"5", "replace(saldo, '.', '')", "1239.00", ""},
		{"5", "saldo::numeric", "6.234", ""},
		{"5.50", "-saldo", "-6.734", ""},
	} {
		os.WriteFile(filepath.Join(o.Source, "clients.csv"), []byte("id;saldo\n1;1.234\n2;"+c.other+"\n"), 0o600)
		o.Scratch = scratch("")
		o.Queries = "-- table: customers\nSELECT id FROM clients\n" +
			"-- table: subscriptions\nSELECT id, id AS account FROM clients\n" +
			"-- table: accounts\nSELECT id, id AS customer, " + c.selected + " AS balance FROM clients"
		if c.refusal != "" {
			refused(t, o, c.refusal)
		} else if _, summary := run(t, o); summary.Balance != c.sum {
			t.Errorf("%+v: got %s", c, summary.Balance)
		}
	}
}

func workedExample(t *testing.T, scratch string) {
	queries, err := os.ReadFile("../../../deploy/branch/normalised.sql")
	if err != nil {
		t.Fatal(err)
	}
	p, _ := run(t, extract.Options{Queries: string(queries), Source: "testdata/normalised", Scratch: scratch,
		Name: "Lake", Currency: "PLN", Zone: "Europe/Warsaw", At: time.Date(2026, 9, 17, 0, 0, 0, 0, time.UTC)})
	got, open := map[string]string{}, map[string]money.Amount{}
	for _, s := range all[pack.Subscription](t, p) {
		got[s.ID] = fmt.Sprintf("%s %s %s %s%% %v %v %v", s.Login, s.Status, localTimes(p, s.PaidUntil, s.EndsAt, s.DiscountUntil, s.TermUntil),
			s.DiscountPercent, s.DiscountAmount, s.ExitFee, s.Arrears)
	}
	if len(got) != 153+8 {
		t.Errorf("%d subscriptions, want one for each of 153 logins, and 8 of TV", len(got))
	}
	for _, i := range all[pack.Invoice](t, p) {
		open[i.Account] += i.Open
		got[i.Number] = fmt.Sprint(localTimes(p, i.Due), " ", i.Open)
	}
	for _, a := range all[pack.Account](t, p) {
		got["account "+a.ID] = fmt.Sprintf("%v %d %s %s", a.Postpaid, a.BillingDay, a.DaysToPay, localTimes(p, a.ClosedAt))
		if open[a.ID] != max(-a.Balance, 0) {
			t.Errorf("account %s has %v, and open invoices of %v", a.ID, a.Balance, open[a.ID])
		}
	}
	for _, plan := range all[pack.Plan](t, p) {
		got[plan.Name] = fmt.Sprintf("%s %v %v %v %s", plan.Service, plan.AddOn, plan.Price, plan.NetPrice, plan.TaxRate)
	}
	for key, want := range map[string]string{
		"410":  "active 2026-10-01 - - 2027-07-01 % 0.00 300.00 false",
		"760":  "active 2026-10-15 - - - % 0.00 0.00 false",
		"860":  "active 2026-10-01 - 2026-11-01 - 50% 0.00 0.00 false",
		"950":  "active 2026-10-01 - - - % 5.00 0.00 false",
		"1001": "active 2026-10-01 - - - % 0.00 0.00 false",
		"1080": "active 2026-11-01 - - - % 0.00 0.00 false",
		"1220": "wrobel122 suspended 2026-08-01 - - - % 0.00 0.00 false",
		"1250": "paused 2026-08-01 - - - % 0.00 0.00 false",
		"1360": "active 2026-09-01 - - - % 0.00 0.00 true",
		"1380": "closed 2026-08-01 2026-07-31 - - % 0.00 0.00 false",
		"1460": "active 2026-10-01 2026-11-01 - - % 0.00 0.00 false",
		"1480": "active 2026-10-01 - - - 100% 0.00 0.00 false",

		"account 61": "false 1 14 -", "account 76": "true 15 14 -", "account 130": "true 1 30 -", "account 141": "2026-07-01",
		"114/05/2026": "2026-05-15 0.00", "114/06/2026": "2026-06-15 59.04", "130/09/2026": "2026-10-01 244.77",
		"Telewizja Start": "tv true 30.00 true 8",
	} {
		if !strings.HasSuffix(got[key], want) {
			t.Errorf("%s: got %q, want %q", key, got[key], want)
		}
	}
	judgeExample(t, p)
}

func judgeExample(t *testing.T, p *pack.Package) {
	figures, err := acquisition.OfPackage(t.Context(), p, "hash", acquisition.QualifyingRule{})
	// Of 153 logins 8 have left, 5 are paused, 1 is free and 1 is idle. TV makes no subscriber.
	v := figures.Values
	if got := fmt.Sprintln(v["services"], v["stopped"], v["free"], v["offline"]); err != nil || got != "145 5 1 1\n" {
		t.Errorf("the statement has %v, %v", v, err)
	}
	for _, f := range findings(t, p) {
		if f.Severity == check.Critical || f.Rule == check.BadRow {
			t.Errorf("%s: %s", f.Rule, f.Message)
		}
	}
}
