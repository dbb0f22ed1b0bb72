package importrun

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/core/accounts/imports"
	"meridian/central/core/accounts/imports/importer"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/format/tabular"
)

// recorder is a centre that takes every row except those of offering "gold". The real centre is
// tested in central/core/accounts/imports and internal/testkit/acceptance.
type recorder struct {
	rows     []imports.Row
	keys     []string
	failures []error // returned by the next calls
}

func (c *recorder) ImportSubscribers(ctx context.Context, key string, rows []imports.Row) (imports.Result, error) {
	c.keys = append(c.keys, key)
	return c.CheckSubscribers(ctx, rows)
}

func (c *recorder) CheckSubscribers(_ context.Context, rows []imports.Row) (result imports.Result, err error) {
	if len(c.failures) > 0 {
		if err, c.failures = c.failures[0], c.failures[1:]; err != nil {
			return result, err
		}
	}
	for i, r := range rows {
		if r.Offering == "gold" {
			result.Errors = append(result.Errors, imports.RowError{Row: i, Field: "offering", Message: "unknown offering", Remedy: "publish it"})
			continue
		}
		c.rows, result.Imported = append(c.rows, r), append(result.Imported, imports.Imported{Row: i})
	}
	result.Totals = []imports.Total{{Currency: "EUR", Credit: "1.25", Debt: "0.50"}}
	return result, nil
}

// run imports a file's text and returns the errors as they are printed.
func run(ctx context.Context, cfg importer.Config, text string) (summary *importer.Summary, printed []string, err error) {
	table, err := tabular.Open(ctx, "f.csv", strings.NewReader(text), importer.Schema(), tabular.Options{})
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = table.Close() }()
	cfg.File, cfg.Region, cfg.Currency = "f.csv", "main", "EUR"
	cfg.Refused, cfg.Progress = func(e *tabular.Error) { printed = append(printed, e.Error()) }, func(*importer.Summary) {}
	summary, err = Run(ctx, cfg, table)
	return summary, printed, err
}

const header = "name,login,password,offering,balance\n"

func manyRows(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "N,u%d,pw,home,1\n", i)
	}
	return b.String()
}

func TestCellsBecomeARow(t *testing.T) {
	centre := &recorder{}
	text := "ФИО;Логин;Пароль;Тариф;Баланс;Kind;Since;Birthday;IP;Account;Address\n" +
		"\"Иванов\nИван\";ivanov;0012 ٣;home;-1 234,50 €;Company;21.05.2019;31.12.1980;192.0.2.7;00101;Lenina 1\n"
	if _, printed, err := run(t.Context(), importer.Config{Centre: centre}, text); err != nil || printed != nil {
		t.Fatal(printed, err)
	}
	want := imports.Row{Name: "Иванов Иван", Login: "ivanov", Password: "0012 ٣", Offering: "home", Balance: "-1234.50", Region: "main", Currency: "EUR",
		Kind: "company", Since: "2019-05-21T00:00:00Z", Birthday: "12-31", IPAddress: "192.0.2.7", AccountID: "00101"}
	if !slices.Equal(centre.rows, []imports.Row{want}) {
		t.Errorf("got  %+v\nwant %+v", centre.rows, want)
	}
}

func TestContactsAreSentAsWritten(t *testing.T) {
	centre := &recorder{}
	text := "name,login,password,offering,balance,Телефон,E-mail\nAnn,ann,pw,home,0,+44 7700 900123; 0205550101,ann@example.com\n"
	if _, printed, err := run(t.Context(), importer.Config{Centre: centre}, text); err != nil || printed != nil {
		t.Fatal(printed, err)
	}
	if got := centre.rows[0]; got.Phone != "+44 7700 900123; 0205550101" || got.Email != "ann@example.com" {
		t.Errorf("got %+v", got)
	}
}

func TestEveryBadRowIsReportedInOrder(t *testing.T) {
	text := header + "A,ann,hunter2,gold,1\nB,ben,hunter2,home,much\nSmith, C,cy,hunter2,home,1\n" + manyRows(imports.MaxRows) +
		"D,u0,hunter2,home,1\nE,eve,hunter2" + strings.Repeat("x", 1000) + ",home,1\nF,fay,hunter2,home,\n"
	summary, printed, err := run(t.Context(), importer.Config{Centre: &recorder{}}, text)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{`f.csv:2: offering: "gold" is refused: unknown offering: publish it`, `f.csv:3: balance: "much"`, "f.csv:4: the row has 6 cells",
		`f.csv:405: login: "u0" is already on line 5`, "f.csv:406: password: the cell is longer"}
	if !slices.EqualFunc(printed, want, strings.HasPrefix) {
		t.Errorf("printed %q", printed)
	}
	if all := fmt.Sprint(printed, summary.Errors); strings.Contains(all, "hunter2") {
		t.Errorf("a password is shown: %s", all)
	}
	const sentences = "406 rows: 401 imported, 0 already there, 5 refused\nopening balances: 2.50 EUR in credit, 1.00 EUR in debt\n" +
		"rows with an empty balance, read as 0: 1"
	if summary.String() != sentences {
		t.Errorf("summary: %s", summary)
	}
}

func TestDoubtfulPasswords(t *testing.T) {
	for _, c := range []struct{ row, mode, want string }{ // want is empty if the row is refused
		{"A,ann,pw ,home,1", "", ""},
		{"A,ann,pw ,home,1", importer.PasswordsExact, "pw "},
		{"A,ann,pw ,home,1", importer.PasswordsTrimmed, "pw"},
		{"A , ann , pw , home , 1", "", "pw"},
		{"A,ann,\u200epw,home,1", "", ""},
		{"A,ann,'007,home,1", importer.PasswordsTrimmed, "007"},
		{"A,ann,'pw,home,1", "", "'pw"},
		{"A,ann,1.23457E+11,home,1", importer.PasswordsTrimmed, ""},
		{"A,ann,#NAME?,home,1", "", ""},
		{"A,ann,#NAME?,home,1", importer.PasswordsExact, "#NAME?"},
		{"A,ann,\"pw,home,1\nB,ben,pw\",home,1", importer.PasswordsExact, ""},
	} {
		centre := &recorder{}
		_, printed, err := run(t.Context(), importer.Config{Centre: centre, Passwords: c.mode}, header+c.row)
		got := ""
		if len(centre.rows) == 1 {
			got = centre.rows[0].Password
		}
		if err != nil || got != c.want || (len(printed) > 0) != (c.want == "") {
			t.Errorf("%q with --passwords %q: %q, %q, %v; want %q", c.row, c.mode, got, printed, err, c.want)
		}
	}
}

func TestRowsOfOneAccountMustAgree(t *testing.T) {
	centre := &recorder{}
	text := "name,login,password,offering,balance,account_id\nA,a1,pw,home,5,7\nA,a2,pw,home,5.00,7\nA,a3,pw,home,6,7\nA,a4,pw,home,6,7\nB,a5,pw,home,,7\n"
	_, printed, err := run(t.Context(), importer.Config{Centre: centre, DryRun: true}, text)
	want := []string{`f.csv:4: balance: "6" differs from line 2`, `f.csv:5: balance: "6" differs from line 2`, `f.csv:6: name: "B" differs from line 2`}
	if err != nil || !slices.EqualFunc(printed, want, strings.HasPrefix) {
		t.Errorf("printed %q, %v", printed, err)
	}
	if len(centre.keys) != 0 || len(centre.rows) != 2 || centre.rows[1].Balance != "" {
		t.Errorf("the dry run wrote %d batches and checked %+v", len(centre.keys), centre.rows)
	}
}

func TestLostResponseIsRepeatedWithItsKeyAndARefusalStops(t *testing.T) {
	centre := &recorder{failures: []error{errors.New("connection reset"), nil, &apiclient.APIError{Status: http.StatusForbidden}}}
	summary, _, err := run(t.Context(), importer.Config{Centre: centre}, header+manyRows(5*imports.MaxRows))
	if !apiclient.Refused(err, http.StatusForbidden) || summary.Imported != imports.MaxRows {
		t.Errorf("%s, %v", summary, err)
	}
	if k := centre.keys; len(k) != 3 || k[0] != k[1] || k[1] == k[2] {
		t.Errorf("keys %q", k)
	}
}

// Every row is either sent or reported, and no login is sent twice.
func FuzzRows(f *testing.F) {
	f.Add("A,ann,pw,home,1.5,7,2019-05-21,12-31\nB,ann,\"p\"\"w\",gold,(3),7,,\n")
	f.Add("\"A\nB\",b, pw ,home,1 €,,43000,31.12.80\n")
	f.Fuzz(func(t *testing.T, rows string) {
		centre := &recorder{}
		summary, printed, err := run(t.Context(), importer.Config{Centre: centre}, "name,login,password,offering,balance,account_id,since,birthday\n"+rows)
		if summary == nil {
			return
		}
		if summary.Rows != len(centre.rows)+summary.Refused || len(printed) < summary.Refused {
			t.Errorf("%s; %d sent, %d errors printed, %v", summary, len(centre.rows), len(printed), err)
		}
		logins := map[string]bool{}
		for _, r := range centre.rows {
			if logins[r.Login] && r.Login != "" {
				t.Errorf("login %q was sent twice", r.Login)
			}
			logins[r.Login] = true
		}
	})
}

func TestDueDateIsSent(t *testing.T) {
	centre := &recorder{}
	_, printed, err := run(t.Context(), importer.Config{Centre: centre},
		"name,login,password,offering,balance,due_date\nA,a,pw,home,-850,31.01.2027\nB,b,pw,home,-1,soon\n")
	if err != nil || len(centre.rows) != 1 || centre.rows[0].DueDate != "2027-01-31" || len(printed) != 1 || !strings.Contains(printed[0], "due_date") {
		t.Errorf("sent %+v, printed %q, %v", centre.rows, printed, err)
	}
}
