//meridian:norace
package survey_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/survey"
)

var exported = time.Date(2026, 12, 30, 2, 0, 0, 0, time.UTC)

func run(t *testing.T, p *pack.Package, m pack.Mapping) survey.TableSurvey {
	t.Helper()
	found, err := survey.Run(t.Context(), p, m)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// settle expects exactly these questions, by header or by header=value, answers them, and applies the mapping.
func settle(t *testing.T, p *pack.Package, answers map[string]string) pack.Mapping {
	t.Helper()
	found := run(t, p, pack.Mapping{Currency: "pln", Zone: "Europe/Warsaw"})
	if len(found.Questions) != len(answers) || !found.Guessed {
		t.Fatalf("the questions are %q", found.Questions)
	}
	for _, f := range found.Mapping.Files {
		for i := range f.Columns {
			c := &f.Columns[i]
			c.Field += answers[c.Header]
			c.End = answers[c.Header+" is"]
			for value := range c.Values {
				c.Values[value] += answers[c.Header+"="+value]
			}
		}
	}
	m, err := pack.ParseMapping(found.Mapping.File())
	if again := run(t, p, m); err != nil || !again.Settled() {
		t.Fatalf("the saved mapping leaves %q: %v", again.Questions, err)
	}
	if err := p.Apply(&m, "South", exported); err != nil {
		t.Fatal(err)
	}
	return m
}

func zipOf(namesAndTexts ...string) (*pack.Package, error) {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for pair := range slices.Chunk(namesAndTexts, 2) {
		w, _ := archive.Create(pair[0])
		w.Write([]byte(pair[1]))
	}
	archive.Close()
	return pack.ReadTables(bytes.NewReader(file.Bytes()), int64(file.Len()))
}

func wantRows[T pack.Row](t *testing.T, p *pack.Package, describe func(T) []any, want ...string) {
	t.Helper()
	var got []string
	for row, err := range pack.Rows[T](t.Context(), p) {
		if err != nil {
			got = append(got, err.Error())
		} else {
			got = append(got, fmt.Sprint(describe(row)))
		}
	}
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("%s has %q, want %q", pack.FileOf[T](), got, want)
	}
}

func TestAnUnknownSystemLoadsAsItIs(t *testing.T) {
	p, err := pack.OpenTables("testdata/unknown-system")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	m := settle(t, p, map[string]string{"Status=Blocked": "suspended", "Status=Inactive": "closed", "Status=Disabled": "closed",
		"Billing type=Recurring": "yes", "Payment type=PayU": "card", "Type=Debit": "keep", "VAT": "ignore",
		"Billing end date is": pack.LastCovered, "Portal login": "number", "Router": "ignore", "NAS IP": "ignore"})
	if samples := fmt.Sprint(run(t, p, m).Samples); strings.Contains(samples, "haslo") || strings.Contains(samples, "secret") {
		t.Errorf("the samples show a password: %s", samples)
	}
	report, err := check.Run(t.Context(), p)
	found := map[string]int{}
	for _, f := range report.Findings {
		found[f.Rule]++
	}
	if want := "map[below-list-price:7 online-not-billed:3]"; err != nil || fmt.Sprint(found) != want {
		t.Errorf("the check finds %v, want %s: %v", found, want, err)
	}
}

const (
	clients = "Client list\n\nLogin;First name;Last name;Tariff;Debt;Status\nann;Ann;Lis;Home;12,50;Active\nbob;Bob;Kot;7;-3,00;Gone\n"
	tariffs = "ID,Title,Price,VAT included,Download (Mbps)\n7,Home,69.00,Yes,2.5\n8,Net,50.00,No,10\n"
	ledger  = "ID,Customer ID,Date,Type,Total\n1,ann,2026-12-01,D,69.00\n2,ann,2026-12-02,C,9.00\n3,ann,2026-12-03,P,47.50\n"
)

var answers = map[string]string{"Status=Gone": "closed", "Type=D": "keep", "Type=C": "reverse", "Type=P": "skip"}

func TestOneTableGivesCustomersAccountsAndServices(t *testing.T) {
	p, _ := zipOf("clients.csv", clients, "tariffs.csv", tariffs, "transactions.csv", ledger)
	settle(t, p, answers)
	wantRows(t, p, func(c pack.Customer) []any { return []any{c.ID, c.Name, c.File, c.Line} }, "[ann Ann Lis clients.csv 4]", "Bob Kot")
	wantRows(t, p, func(a pack.Account) []any { return []any{a.Customer, a.Balance, a.Closed} }, "[ann -12.50 false]", "[bob 3.00 true]")
	wantRows(t, p, func(s pack.Subscription) []any { return []any{s.Account, s.Plan, s.Status} }, "[ann 7 active]", "[bob 7 closed]")
	wantRows(t, p, func(p pack.Plan) []any { return []any{p.Price, p.DownKbps, p.NetPrice} }, "[69.00 2500 false]", "[50.00 10000 true]")
	wantRows(t, p, func(c pack.Charge) []any { return []any{c.Amount} }, "[69.00]", "[-9.00]")
}

func TestAColumnWithValuesIsUsedOrAskedAbout(t *testing.T) {
	p, _ := zipOf("clients.csv", "Id,First name,Last name,Company name,Street 1,City,Website,Fax,"+
		"PPPoE Username (custom attribute),PPPoE Password (custom attribute)\n"+
		"1,Ann,Lis,,Oak 1,Ely,,,ann,pw1\n2,Bob,Kot,Mill Ltd,Elm 2,Ely,mill.example,,mill,pw2\n")
	m := settle(t, p, map[string]string{"Website": "ignore"})
	if got, want := m.LeftOut(), []string{"clients.csv: Website", "clients.csv: Fax"}; !slices.Equal(got, want) {
		t.Errorf("left out: %q, want %q", got, want)
	}
	wantRows(t, p, func(c pack.Customer) []any { return []any{c.Name, c.Company, c.Address, c.Note} },
		"[Ann Lis false Oak 1, Ely ]", "[Mill Ltd true Elm 2, Ely Bob Kot]")
	wantRows(t, p, func(s pack.Subscription) []any { return []any{s.Login, s.Password} }, "[ann pw1]", "[mill pw2]")
}

func TestTheNextExtractAsksOnlyAboutWhatHasChanged(t *testing.T) {
	p, _ := zipOf("clients.csv", clients, "tariffs.csv", tariffs, "transactions.csv", ledger)
	m := settle(t, p, answers)
	for _, c := range []struct{ name, clients, ledger, want string }{
		{"only the file's name", clients, "transactions.csv", "[]"},
		{"a new status", clients + "cy;Cy;Rak;7;0;Frozen\n", "transactions.csv", "Frozen: say what this value means"},
		{"a lost column", strings.Replace(clients, "Debt", "Saldo", 1), "transactions.csv",
			"Saldo: say what this column holds"},
		{"a lost table", clients, ".hidden", "transactions.csv: this was read before"},
	} {
		next, _ := zipOf("clients-2027-01-05.csv", c.clients, "tariffs.csv", tariffs, c.ledger, ledger)
		if found := run(t, next, m); !strings.Contains(fmt.Sprint(found.Questions), c.want) || found.Settled() != (c.want == "[]") {
			t.Errorf("%s: the questions are %q, want %s", c.name, found.Questions, c.want)
		}
	}
}

// A mapping without questions can always be applied, and no table makes the check panic.
func FuzzTables(f *testing.F) {
	const zone = `{"currency":"EUR","time_zone":"UTC"`
	f.Add(clients, zone+`}`)
	f.Add("id,login,a,b\n1,x,2,3\n", zone+`,"files":[{"file":"clients.csv","table":"customers",
		"columns":[{"header":"a","field":"note"},{"header":"b","field":"note"}]}]}`)
	f.Fuzz(func(t *testing.T, table, mapping string) {
		m, err := pack.ParseMapping([]byte(mapping))
		p, refused := zipOf("clients.csv", table)
		if err != nil || refused != nil {
			return
		}
		if found := run(t, p, m); len(found.Questions) == 0 {
			if err := p.Apply(&found.Mapping, "x", exported); err != nil {
				t.Fatal(err)
			}
			check.Run(t.Context(), p)
		}
	})
}
