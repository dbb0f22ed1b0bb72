package extract_test

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/internal/takeover/check"
	"meridian/internal/takeover/extract"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/pack"
)

func readTestdata(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// wantTable compares the rows of a table in any order. Each row is the values that cells gives, without the empty ones.
func wantTable[T pack.Row](t *testing.T, p *pack.Package, cells func(T) []any, want ...string) {
	t.Helper()
	var got []string
	for _, row := range all[T](t, p) {
		got = append(got, strings.Join(strings.Fields(fmt.Sprintln(cells(row)...)), " "))
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("%s has\n%s\nwant\n%s", pack.FileOf[T](), strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// flag returns a flag's name if it is set.
func flag(name string, set bool) string {
	if set {
		return name
	}
	return ""
}

func ownPrice(s pack.Subscription) string {
	if s.Price == nil {
		return ""
	}
	return "at " + s.Price.String()
}

func problemCells(p pack.Problem) []any {
	what, _, _ := strings.Cut(p.What, ": ")
	return []any{p.Account, what, flag("holds", p.ChangesBill)}
}

func wantMatchingBalances(t *testing.T, p *pack.Package) {
	t.Helper()
	for _, f := range findings(t, p) {
		if f.Rule == check.BalanceMismatch {
			t.Error(f.Message)
		}
	}
}

func readsUbilling(t *testing.T, server *mariadbtest.Server) {
	p, _ := run(t, options("ubilling", server.Load(t, "ubilling", []byte(readTestdata(t, "ubilling.sql")))))
	wantMatchingBalances(t, p)
	wantTable(t, p, func(a pack.Account) []any { return []any{a.ID, a.Number, a.Balance, a.Before, a.CashbackPercent} },
		"ann 1001 12345.67 12585.67 10", "debtor -600.00 0.00", "ipoe 0.00 80.00", "frozen 5.00 305.00",
		"off 0.00 99.00",
		"new 70.00 0.00")
	wantTable(t, p, func(p pack.Plan) []any {
		return []any{p.ID, p.Price, p.Period, p.DownKbps, p.UpKbps, flag("unknown", p.SpeedUnknown), p.Service,
			flag("add-on", p.AddOn)}
	}, "Home 300.00 1 month 51200 10240 internet", "Fast 450.00 1 month 0 0 unknown internet",
		"Day 12.00 1 day 0 0 internet", "service:1 80.00 1 month 0 0 tv add-on")
	wantTable(t, p, func(s pack.Subscription) []any {
		return []any{s.ID, s.Login, s.PasswordType, s.Address, s.Status, localTimes(p, s.PaidUntil, s.PausedUntil),
			s.NextPlan}
	}, "ann ann clear 10.0.0.1 active 2027-05-01 - Fast", "debtor debtor clear 10.0.0.2 suspended 2027-05-01 -",
		"ipoe 02:aa:00:00:00:03 any 10.0.1.3 active 2027-05-01 -", "off off clear blocked 2027-05-01 -",
		"frozen frozen clear 10.0.0.4 paused 2027-04-01 2027-06-01", "new new clear 10.0.0.6 active 2027-05-01 -",
		"ann:service:1 active 2027-05-01 -", "ipoe:service:1 closed 2027-03-01 -")
	wantTable(t, p, func(s pack.PastState) []any {
		return []any{s.Subscription, localTimes(p, s.Time), s.Plan,
			s.Status}
	},
		"frozen 2025-05-05T09:00 Home active", "frozen 2027-03-25T08:00 Home paused",
		"ipoe 2026-04-03T10:00 Fast active", "ipoe 2027-04-03T10:00 Home active")
	wantTable(t, p, func(p pack.Payment) []any { return []any{p.Account, p.Amount, p.Method} },
		"ann 400.00 cash", "ann 40.00 bonus", "new 100.00 cash", "new -30.00 adjustment")
	wantTable(t, p, func(c pack.Charge) []any { return []any{cmp.Or(c.Subscription, c.Account), c.Amount, c.Kind} },
		"ann 300.00 fee", "ann 300.00 fee", "debtor 300.00 fee", "debtor 300.00 fee", "frozen 300.00 fee",
		"ann:service:1 80.00 fee", "ipoe:service:1 80.00 fee", "off 99.00 other")
	wantTable(t, p, func(a pack.Access) []any { return []any{a.Subscription, a.Answer} },
		"ann accept", "ipoe accept", "new accept", "debtor reject", "frozen reject", "off reject")
	wantTable(t, p, func(n pack.NAS) []any { return []any{n.Address, n.Secret, n.Vendor} },
		"192.0.2.1 40e510149fc5 mikrotik", "192.0.2.2 chosen")
	wantTable(t, p, func(k pack.Ticket) []any { return []any{k.Account, k.Subject} }, "ann Slow")
	wantTable(t, p, func(e pack.Equipment) []any { return []any{e.Account, e.Serial} }, "ann HWTC0001")
	wantTable(t, p, problemCells, "ann the sum is not a number", "off a module charges MEGOGO holds",
		"payments that changed no balance (MOCK) are left out",
		"ipoe the task freeze of 2027-05-05 must be scheduled again holds")
}

func infersStargazersSettings(t *testing.T, server *mariadbtest.Server) {
	const (
		noFees = "DROP TABLE logs_04_2027; DELETE FROM fees;"
		addFee = "INSERT INTO fees (login, date, summ, `from`) VALUES "
		inDebt = "UPDATE users SET Cash = -5 WHERE login = 'debtor';"
	)
	type way struct {
		calendar, daily, wholeMonths bool
		intoDebt, paidUntil          string
	}
	for _, c := range []struct {
		name, change string
		want         way
	}{
		{"a debtor is charged again", "", way{true, false, true, "yes", "2027-05-01"}},
		{"a debtor is spared", "DELETE FROM logs_04_2027 WHERE login = 'debtor'",
			way{true, false, true, "once", "2027-05-01"}},
		{"a fee waits for money", noFees + addFee + "('ipoe', '2027-03-01', -300, 300)",
			way{true, false, true, "", "2027-05-01"}},
		{"a freeze reduces a fee", addFee + "('ipoe', '2027-03-01', -203.2, 300)",
			way{true, false, false, "yes", "2027-05-01"}},
		{"daily shares", noFees + inDebt + addFee + "('ann', '2027-04-20', -10, 90), ('debtor', '2027-04-09', -10, 5)",
			way{true, true, false, "once", "2027-04-21"}},
		{"fees on the 25th", noFees + addFee + "('ann', '2027-03-25', -300, 900)",
			way{false, false, true, "yes", "2027-04-25"}},
		{"no fees", "DROP TABLE logs_04_2027, fees", way{true, false, false, "yes", "2027-05-01"}},
	} {
		p, _ := run(t, options("ubilling", server.Load(t, "settings",
			[]byte(readTestdata(t, "ubilling.sql")+c.change))))
		plan := find(t, p, func(p pack.Plan) bool { return p.ID == "Home" })
		ann := find(t, p, func(s pack.Subscription) bool { return s.ID == "ann" })
		if got := (way{plan.Calendar, plan.Daily, plan.WholeMonths, plan.IntoDebt,
			localTimes(p, ann.PaidUntil)}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
	const frozenTV = "; ALTER TABLE tags MODIFY login text; INSERT INTO tags VALUES ('frozen', 7)"
	waits := readTestdata(t, "ubilling.sql") + noFees + addFee + "('ipoe', '2027-03-01', -300, 300)" + frozenTV
	p, _ := run(t, options("ubilling", server.Load(t, "settings", []byte(waits))))
	wantTable(t, p, problemCells, "ann the sum is not a number", "off a module charges MEGOGO holds",
		"payments that changed no balance (MOCK) are left out",
		"ipoe the task freeze of 2027-05-05 must be scheduled again holds", "frozen the user is frozen",
		"ipoe the money does not cover the next fee", "new the money does not cover the next fee")
	refused(t, options("ubilling", server.Load(t, "settings", []byte("CREATE TABLE users (login int)"))),
		"has no column password")
}

// readsFloats needs all digits of a FLOAT, of which the server sends six unless it is cast.
func readsFloats(t *testing.T, server *mariadbtest.Server) {
	const change = "ALTER TABLE tbl_customers MODIFY balance float; UPDATE tbl_customers SET balance = 12345.67;"
	p, _ := run(t, load(t, server, "phpnuxbill", []byte(readTestdata(t, "phpnuxbill.sql")+change)))
	if got := all[pack.Account](t, p)[0].Balance.String(); got != "12345.67" {
		t.Errorf("the balance is %s, want 12345.67", got)
	}
}

func readsUISP(t *testing.T, scratch func(string) string) {
	o := options("uisp", "testdata/uisp")
	o.Scratch, o.Encoding = scratch(""), ""
	p, summary := run(t, o)
	wantMatchingBalances(t, p)
	wantTable(t, p, func(p pack.Plan) []any {
		return []any{p.ID, p.Price, p.TaxRate, p.DownKbps, flag("unknown", p.SpeedUnknown), flag("add-on", p.AddOn)}
	}, "Home/1 36.00 20 50000", "Static IP/1 6.00 20 0 add-on", "Office/1 1200.00 20 0 unknown",
		"Rare/3 0.00 20 0 unknown")
	wantTable(t, p, func(s pack.Subscription) []any {
		return []any{s.ID, s.Login, s.Password, s.PasswordType, ownPrice(s), flag("arrears", s.Arrears),
			localTimes(p, s.PaidUntil, s.EndsAt)}
	}, "1/Home ann =007 2027-05-01 -", "2/Home 02:bb:00:00:00:02 any 2027-05-01 -", "2/Static IP 2027-05-01 -",
		"3/Office mill pw3 arrears 2027-04-01 2027-07-01", "3/Static IP arrears 2027-04-01 -",
		"4/Home bob pw4 at 30.00 2027-05-01 -", "5/Home cy pw5 at 18.00 2027-05-01 -", "6/Rare di pw6 2027-04-15 -")
	wantTable(t, p, func(i pack.Invoice) []any { return []any{i.Number, i.Account, i.Open} },
		"101 1 36.00", "102 2 0.00", "103 3 0.00", "104 4 0.00", "105 5 0.00", "106 5 0.00")
	wantTable(t, p, func(m pack.Payment) []any { return []any{m.Account, localTimes(p, m.Time), m.Amount, m.Method} },
		"2 2027-04-03T14:05 42.00 bank")
	wantTable(t, p, problemCells, "6 no invoice shows the price of the plan Rare holds", "leads are left out",
		"5 the last two invoices differ from the plans' prices, and give a personal price without an end",
		"the invoice names no exported client", "these columns of 11_export.csv are not read",
		"UISP exports no speeds", "UISP exports no NAS")
	const want = "Left out: these columns of 11_export.csv are not read: Pole (custom attribute)."
	if !slices.Contains(summary.Notes, want) {
		t.Errorf("the notes are %q, want %q", summary.Notes, want)
	}

	invoices := readTestdata(t, "uisp/12_export.csv")
	for _, c := range []struct{ name, file, text, want string }{
		{"another currency", "12_export.csv", strings.Replace(invoices, "€42", "£42", 1), "is not an amount in EUR"},
		{"an export twice", "copy.csv", invoices, "holds invoices too"},
		{"no invoices", "12_export.csv", "Number,Sum\n1,2\n", "no file has the columns of invoices"},
		{"a NAS without a secret", "nas.csv", "Address,Name\n192.0.2.1,a\n", "lacks the columns secret"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o.Source, o.Scratch = t.TempDir(), scratch("")
			if err := os.CopyFS(o.Source, os.DirFS("testdata/uisp")); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(o.Source, c.file), []byte(c.text), 0o600); err != nil {
				t.Fatal(err)
			}
			refused(t, o, c.want)
		})
	}
}

// splynxServer serves testdata/splynx.json to the key "reader" with the secret s3cret, two rows at a time.
func splynxServer(t *testing.T) *httptest.Server {
	var responses map[string]json.RawMessage
	if err := json.Unmarshal([]byte(readTestdata(t, "splynx.json")), &responses); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		auth, _ := url.ParseQuery(strings.Trim(strings.TrimPrefix(r.Header.Get("Authorization"), "Splynx-EA "), "()"))
		mac := hmac.New(sha256.New, []byte("s3cret"))
		mac.Write([]byte(auth.Get("nonce") + "reader"))
		response := responses[strings.TrimPrefix(r.URL.Path, "/api/2.0/")]
		var list []json.RawMessage
		switch {
		case r.Method != http.MethodGet, auth.Get("signature") != fmt.Sprintf("%X", mac.Sum(nil)):
			w.WriteHeader(http.StatusUnauthorized)
		case response == nil:
			w.WriteHeader(http.StatusForbidden)
		case json.Unmarshal(response, &list) != nil, strings.HasSuffix(r.URL.Path, "statistics"): // these ignore paging
			w.Write(response)
		default:
			offset, _ := strconv.Atoi(r.URL.Query().Get("offset"))
			json.NewEncoder(w).Encode(list[offset:min(offset+2, len(list))])
		}
	}))
	t.Cleanup(server.Close)
	return server
}

func readsSplynx(t *testing.T, scratch func(string) string) {
	o := options("splynx", strings.Replace(splynxServer(t).URL, "//", "//reader@", 1))
	o.Password, o.Scratch = "s3cret", scratch("")
	p, _ := run(t, o)
	wantMatchingBalances(t, p)
	wantTable(t, p, func(a pack.Account) []any {
		return []any{a.Number, a.Balance, flag("postpaid", a.Postpaid), a.DaysToPay}
	},
		"000001 -18.00 postpaid 15", "000002 0.00", "000003 0.00")
	wantTable(t, p, func(p pack.Plan) []any {
		return []any{p.ID, p.Price, p.Period, p.TaxRate, flag("net", p.NetPrice), p.Service, flag("add-on", p.AddOn)}
	}, "internet/1 40.00 1 month 20 net internet", "internet/2 12.00 1 month internet",
		"internet/2/7 12.00 7 days internet",
		"custom/1 10.00 1 month 20 tv add-on")
	wantTable(t, p, func(s pack.Subscription) []any {
		return []any{s.ID, s.Plan, s.Login, s.Password, s.Status, ownPrice(s), flag("arrears", s.Arrears),
			s.DiscountPercent,
			s.NextPlan, localTimes(p, s.PaidUntil, s.EndsAt, s.DiscountUntil, s.NextPlanAt)}
	}, "internet/1 internet/1 ann portal active 10 internet/2 2027-05-01 - 2027-07-01 2027-05-01",
		"internet/3 internet/2/7 bob pw suspended - - - -", "internet/4 internet/1 cy pw paused at 35.00 - - - -",
		"custom/1 custom/1 active arrears 2027-04-01 - - -")
	wantTable(t, p, func(p pack.Payment) []any { return []any{p.Amount, p.Method, p.Reference} }, "35.20 bank R-1")
	wantTable(t, p, func(s pack.Session) []any { return []any{s.Login, localTimes(p, s.Stop), s.DownBytes} },
		"ann 2027-04-19T09:00 90000000000")
	wantTable(t, p, func(n pack.NAS) []any { return []any{n.Address, n.Secret, n.Vendor} }, "192.0.2.1 shared mikrotik")
	wantTable(t, p, func(k pack.Ticket) []any { return []any{k.Subject, k.Priority} }, "Slow normal")
	wantTable(t, p, func(e pack.Equipment) []any { return []any{e.Serial} }, "AB123")
	const forbidden = " is not read, since the server responds with status 403"
	wantTable(t, p, problemCells, "3 the billing type is not documented holds",
		"these columns of admin/customers/customer are not read", "the list admin/inventory/products"+forbidden,
		"the list admin/customers/customer/0/voice-services"+forbidden)

	o.Password, o.Scratch = "wrong", scratch("")
	refused(t, o, "status 401: check the key")
}

func TestOptionsOfReadersWithQueries(t *testing.T) {
	const tables = "\n-- table: customers\nSELECT 1\n-- table: accounts\nSELECT 1\n-- table: subscriptions\nSELECT 1"
	for _, c := range []struct{ name, system, source, queries, want string }{
		{"an API in clear text", "splynx", "http://key:s3cret@splynx.example", "", "is not encrypted"},
		{"an API without a key", "splynx", "https://splynx.example", "", "https://KEY@HOST"},
		{"an API without a secret", "splynx", "https://key@splynx.example", "", "--password-file"},
		{"UISP's database", "uisp", "postgres://a:s3cret@db.example/uisp", "", "--from is neither"},
		{"a kind of column", "", "testdata", "-- input table: a\nb cash" + tables, `the column b is "cash"`},
		{"a name twice", "", "testdata", "-- input table: a\nb\n-- shared query: a\nSELECT 1" + tables, "a is taken"},
		{"a shared change", "", "testdata", "-- shared query: a\nDELETE FROM b" + tables, "write one SELECT"},
	} {
		o := options(c.system, c.source)
		o.Queries = c.queries
		if err := o.Validate(); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(),
			"s3cret") {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
	if extract.SystemQueries("abills") != "" {
		t.Error("a reader in Go has queries")
	}
}
