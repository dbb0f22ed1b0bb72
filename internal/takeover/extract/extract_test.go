//meridian:norace

package extract_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/testdb"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/extract"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

func TestMain(m *testing.M) { testdb.Main(m) }

// The history has a change to summer time in it.
var now = time.Date(2027, 4, 20, 10, 0, 0, 0, time.UTC)

func generate(t *testing.T, system string, clean bool) ([]byte, []sample.Defect) {
	t.Helper()
	var out bytes.Buffer
	defects, err := sample.Write(&out, system, sample.Options{Subscribers: 70, Months: 4, At: now, Zone: "Europe/Berlin", Clean: clean})
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), defects
}

func options(system, source string) extract.Options {
	return extract.Options{System: strings.TrimSuffix(system, "-postgresql"), Source: source, Name: "North", Currency: "EUR", Zone: "Europe/Berlin",
		Encoding: "windows-1251", Key: sample.ABillSKey, At: now}
}

// load puts a source where its reader expects it.
func load(t *testing.T, server *mariadbtest.Server, system string, data []byte) extract.Options {
	t.Helper()
	switch system {
	case "mikrotik":
		name := filepath.Join(t.TempDir(), "ppp.rsc")
		os.WriteFile(name, data, 0o600)
		return options(system, name)
	case "freeradius-postgresql":
		url := testdb.New(t)
		conn, err := pgx.Connect(t.Context(), url)
		if err == nil {
			defer conn.Close(t.Context())
			_, err = conn.Exec(t.Context(), string(data))
		}
		if err != nil {
			t.Fatal(err)
		}
		return options(system, url)
	}
	return options(system, server.Load(t, system, data))
}

func open(t *testing.T, data []byte) *pack.Package {
	t.Helper()
	p, err := pack.Read(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func run(t *testing.T, o extract.Options) (*pack.Package, extract.Summary) {
	t.Helper()
	var out bytes.Buffer
	summary, err := extract.Run(t.Context(), &out, o)
	if err != nil {
		t.Fatal(err)
	}
	return open(t, out.Bytes()), summary
}

func refused(t *testing.T, o extract.Options, want string) {
	t.Helper()
	var out bytes.Buffer
	if _, err := extract.Run(t.Context(), &out, o); err == nil || !strings.Contains(err.Error(), want) ||
		strings.Contains(err.Error(), "s3cret") || out.Len() > 0 {
		t.Errorf("got %v and %d bytes, want %q", err, out.Len(), want)
	}
}

func all[T pack.Row](t *testing.T, p *pack.Package) (rows []T) {
	t.Helper()
	for row, err := range pack.Rows[T](t.Context(), p) {
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, row)
	}
	return rows
}

func findings(t *testing.T, p *pack.Package) []check.Finding {
	t.Helper()
	report, err := check.Run(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	return report.Findings
}

// defectsIn leaves out the findings that every UTM5 has, and the note on a daloRADIUS login whose invoices have stopped.
func defectsIn(t *testing.T, p *pack.Package) []check.Finding {
	t.Helper()
	return slices.DeleteFunc(findings(t, p), func(f check.Finding) bool {
		return p.Branch.System == "utm5" && f.Rule == check.UnknownSpeed || strings.Contains(f.Message, "no invoice covers")
	})
}

// facts describes a login without the ids, which differ between systems.
func facts(t *testing.T, p *pack.Package, login string) map[string]string {
	t.Helper()
	s := find(t, p, func(s pack.Subscription) bool { return s.Login == login })
	a := find(t, p, func(a pack.Account) bool { return a.ID == s.Account })
	c := find(t, p, func(c pack.Customer) bool { return c.ID == a.Customer })
	plan := find(t, p, func(p pack.Plan) bool { return p.ID == s.Plan })
	f := map[string]string{"password": s.Password, "status": s.Status, "ip": s.Address, "mac": s.MAC, "name": c.Name,
		"contact": c.Phone + c.Email, "plan": plan.Name,
		"speed": fmt.Sprint(cmp.Or(s.DownKbps, plan.DownKbps), cmp.Or(s.UpKbps, plan.UpKbps)), "paid": s.PaidUntil.Format(time.DateTime),
		"price": cmp.Or(s.Price, &plan.Price).String() + "/" + plan.Period, "balance": a.Balance.String(), "credit": a.CreditLimit.String()}
	if s.DiscountPercent != "" || s.DiscountAmount != 0 {
		f["discount"] = fmt.Sprintf("%s%% %v until %s", s.DiscountPercent, s.DiscountAmount, localTimes(p, s.DiscountUntil))
	}
	f["tax"], f["payers"], f["fields"] = plan.TaxRate, a.PayerAccounts, fmt.Sprint(c.Fields)
	for _, e := range all[pack.Session](t, p) {
		if e.Origin = (pack.Origin{}); e.Login == login {
			f["sessions"] += fmt.Sprintln(e)
		}
	}
	for _, e := range all[pack.Payment](t, p) {
		if e.Account == a.ID {
			f["history"] += fmt.Sprintln(e.Time, e.Amount, e.Method, e.Employee)
		}
	}
	for _, e := range all[pack.Charge](t, p) {
		if e.Account == a.ID {
			f["history"] += fmt.Sprintln(e.Time, e.Amount, e.Kind)
		}
	}
	for _, n := range all[pack.NAS](t, p) {
		f["nas"] += n.Address + n.Secret
	}
	return f
}

func find[T pack.Row](t *testing.T, p *pack.Package, match func(T) bool) T {
	t.Helper()
	rows := all[T](t, p)
	i := slices.IndexFunc(rows, match)
	if i < 0 {
		t.Fatalf("%s lacks a row; problems: %v", pack.FileOf[T](), all[pack.Problem](t, p))
	}
	return rows[i]
}

//meridian:deep
func TestReaders(t *testing.T) {
	server := mariadbtest.Start(t)
	t.Run("queries", func(t *testing.T) { queriesOverMySQL(t, server) })
	t.Run("ubilling", func(t *testing.T) { readsUbilling(t, server) })
	t.Run("settings of Stargazer", func(t *testing.T) { infersStargazersSettings(t, server) })
	t.Run("floats", func(t *testing.T) { readsFloats(t, server) })
	data, _ := generate(t, "package", true)
	want := facts(t, open(t, data), "u000010")
	const noBilling = "contact price balance history "
	lacks := map[string]string{"freeradius": noBilling + "name", "mikrotik": noBilling + "paid sessions nas", "utm5": "speed tax", "daloradius": "tax"}
	for _, system := range sample.Systems()[1:] {
		t.Run(system, func(t *testing.T) {
			data, defects := generate(t, system, false)
			p, _ := run(t, load(t, server, system, data))
			found := defectsIn(t, p)
			for _, d := range defects {
				if !slices.ContainsFunc(found, func(f check.Finding) bool {
					return f.Rule == d.Rule && (d.Account == "" || slices.Contains(f.Accounts, d.Account))
				}) {
					t.Errorf("%v was not found", d)
				}
			}
			if len(found) != len(defects) || len(defects) < 3 {
				t.Errorf("planted %v, found %v", defects, found)
			}

			data, _ = generate(t, system, true)
			o := load(t, server, system, data)
			p, summary := run(t, o)
			if found := defectsIn(t, p); len(found)+summary.LeftOut+summary.Changed > 0 ||
				summary.Rows["subscriptions.csv"] != 70 || summary.Rows["access.csv"] != 70 {
				t.Errorf("a clean branch gave %v, %+v, %v", found, summary, all[pack.Problem](t, p))
			}
			got := facts(t, p, "u000010")
			for name := range want {
				if got[name] != want[name] && !strings.Contains(lacks[o.System], name) {
					t.Errorf("%s is %s, want %s", name, got[name], want[name])
				}
			}

			o.HistoryFrom = "2027-02-10"
			p, short := run(t, o)
			if found := defectsIn(t, p); len(found) > 0 || short.Balance != summary.Balance ||
				!p.Branch.NoMoney && short.Rows["payments.csv"] >= summary.Rows["payments.csv"] {
				t.Errorf("a shorter history gave %v and %+v", found, short)
			}
		})
	}
	for _, c := range ruleCases() {
		t.Run("rules of "+c.file, func(t *testing.T) { c.run(t, server) })
	}
	for _, c := range dirtyCases() {
		t.Run("dirty "+c.system, func(t *testing.T) { c.run(t, server) })
	}
}
