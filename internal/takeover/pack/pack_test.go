//meridian:norace

package pack_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/charmap"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

var branch = pack.Branch{Name: "North", Currency: "EUR", Zone: "Europe/Berlin", ExtractedAt: time.Date(2026, 10, 25, 0, 30, 0, 0, time.UTC)}

const branchCSV = "name;currency;time_zone;extracted_at\nNorth;eur;Europe/Berlin;01.03.2026 12:00\n"

func written[T pack.Row](t testing.TB, rows ...T) []byte {
	var out bytes.Buffer
	w := pack.NewWriter(&out, branch)
	for _, row := range rows {
		pack.Add(w, row)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func zipped(files map[string]string) []byte {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for name, content := range files {
		f, _ := w.Create(name)
		io.WriteString(f, content)
	}
	w.Close()
	return out.Bytes()
}

func open(t testing.TB, data []byte) *pack.Package {
	p, err := pack.Read(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// unpacked opens the package as a folder, which takes the reader for edited files.
func unpacked(t *testing.T, data []byte) *pack.Package {
	archive, _ := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	dir := t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	p, err := pack.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

func all[T pack.Row](t *testing.T, p *pack.Package) (rows []T, bad []string) {
	for row, err := range pack.Rows[T](t.Context(), p) {
		if _, ok := errors.AsType[*pack.RowError](err); ok {
			bad = append(bad, err.Error())
		} else if err != nil {
			t.Fatal(err)
		} else {
			rows = append(rows, row)
		}
	}
	return rows, bad
}

var passwords = []string{"", " a ", "=1+1", "-x", "'5", "a\r\nb", "\xff\x00", "{hex}41", `"q",;=`, "пароль", "e\u0301", "٣", "007", `="1"`}

func TestRowsComeBackAsWritten(t *testing.T) {
	var want []pack.Subscription
	for i, password := range passwords {
		want = append(want, pack.Subscription{Origin: pack.Origin{File: "subscriptions.csv", Line: i + 2, Source: "t:1"}, ID: fmt.Sprint(i), Account: "-1",
			Login: "+49<script>", Plan: "=1+1", Password: password, Price: new(money.Amount(i * 1_255_000)), PaidUntil: branch.ExtractedAt, Sessions: 2})
	}
	want[1].Price = nil
	want[2].Fields = &map[string]string{"pole": `=1,"2";-3`}
	want[4].Fields = &map[string]string{"door": "+7", "pole": "8"}
	want[5].DiscountPercent = "12.125"
	data := written(t, want...)
	if !bytes.Equal(data, written(t, want...)) {
		t.Error("the same rows gave other bytes")
	}
	for _, p := range []*pack.Package{open(t, data), unpacked(t, data)} {
		if got, bad := all[pack.Subscription](t, p); !reflect.DeepEqual(got, want) || !p.Branch.ExtractedAt.Equal(branch.ExtractedAt) {
			t.Errorf("got %+v, %v, want %+v", got, bad, want)
		}
	}
}

func TestSpreadsheetsAreRead(t *testing.T) {
	customers, _ := charmap.Windows1251.NewEncoder().String("ID;Name\r\n1;Иванова Светлана Петровна\r\n")
	p := open(t, zipped(map[string]string{
		"north/Branch.CSV": "\ufeff" + branchCSV, "__MACOSX/north/._branch.csv": "\x00", "north/.DS_Store": "", "north/payment.csv": "",
		`north\customers.csv`: customers,
		"north/accounts.csv":  "id;customer;balance;credit until\n1;1;-1 234,50;31.07.2026\n2;1;much;\n3;;1;\n4;1;;0000-00-00\n",
	}))
	p.Encoding = "windows-1251"
	accounts, bad := all[pack.Account](t, p)
	if len(accounts) != 2 || accounts[0].Balance != -1_234_500_000 || accounts[0].CreditUntil != time.Date(2026, 7, 30, 22, 0, 0, 0, time.UTC) {
		t.Errorf("accounts: %+v", accounts)
	}
	if len(bad) != 2 || !strings.HasPrefix(bad[0], `accounts.csv:3: balance: "much"`) || !strings.HasPrefix(bad[1], "accounts.csv:4: customer: is empty") {
		t.Errorf("bad rows: %q", bad)
	}
	if got, _ := all[pack.Customer](t, p); got[0].Name != "Иванова Светлана Петровна" {
		t.Errorf("customers: %+v", got)
	}
	if p.Branch.Currency != "EUR" || p.Branch.ExtractedAt.Hour() != 11 || !strings.Contains(p.Warnings()[0], "payment.csv") {
		t.Errorf("branch %+v, warnings %q", p.Branch, p.Warnings())
	}
}

func TestBranchFileNamesItsOwnEncoding(t *testing.T) {
	branch, _ := charmap.Windows1251.NewEncoder().String(
		"name,currency,time_zone,extracted_at,encoding\nСевер,EUR,UTC,2026-07-01 12:00,windows-1251\n")
	if p := open(t, zipped(map[string]string{"branch.csv": branch})); p.Branch.Name != "Север" {
		t.Errorf("the name is %q", p.Branch.Name)
	}
	data := zipped(map[string]string{"branch.csv": strings.Replace(branch, "windows-1251", "", 1)})
	if _, err := pack.Read(bytes.NewReader(data), int64(len(data))); !strings.Contains(fmt.Sprint(err), "column encoding") {
		t.Errorf("without a name: %v", err)
	}
}

func TestOneWorkbookIsAPackage(t *testing.T) {
	files := map[string]string{"[Content_Types].xml": `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"/>`}
	const space, relations = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`,
		"http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	var sheets, links string
	for i, sheet := range [][]string{{"Notes", "hello"}, {"Bank accounts", "number", "XX01"}, {"accounts", "id;customer;balance", "1;1;5", "2;1;much"},
		append([]string{"Branch"}, strings.Split(strings.TrimSpace(branchCSV), "\n")...)} {
		sheets += fmt.Sprintf(`<sheet name="%s" sheetId="%d" r:id="r%[2]d"/>`, sheet[0], i+1)
		links += fmt.Sprintf(`<Relationship Id="r%d" Type="%s/worksheet" Target="worksheets/sheet%[1]d.xml"/>`, i+1, relations)
		rows := ""
		for _, row := range sheet[1:] {
			rows += `<row><c t="str"><v>` + strings.ReplaceAll(row, ";", `</v></c><c t="str"><v>`) + `</v></c></row>`
		}
		files[fmt.Sprintf("xl/worksheets/sheet%d.xml", i+1)] = "<worksheet " + space + "><sheetData>" + rows + "</sheetData></worksheet>"
	}
	const list = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">%s</Relationships>`
	files["xl/workbook.xml"] = "<workbook " + space + ` xmlns:r="` + relations + `"><sheets>` + sheets + "</sheets></workbook>"
	files["xl/_rels/workbook.xml.rels"] = fmt.Sprintf(list, links)
	files["_rels/.rels"] = fmt.Sprintf(list, `<Relationship Id="r" Type="`+relations+`/officeDocument" Target="xl/workbook.xml"/>`)
	for _, data := range [][]byte{zipped(files), zipped(map[string]string{"north.xlsx": string(zipped(files))})} {
		p := open(t, data)
		accounts, bad := all[pack.Account](t, p)
		banks, _ := all[pack.BankAccount](t, p)
		if p.Branch.Name != "North" || len(accounts) != 1 || accounts[0].Balance != 5e6 || len(banks) != 1 ||
			!strings.HasPrefix(fmt.Sprint(bad), "[accounts:3: balance") {
			t.Errorf("got %+v, %+v, %q, %+v", p.Branch, accounts, bad, banks)
		}
		if !strings.Contains(fmt.Sprint(p.Warnings()), `"Notes"`) {
			t.Errorf("warnings: %q", p.Warnings())
		}
	}
}

func TestBadPackagesAreRefused(t *testing.T) {
	many := map[string]string{}
	for i := range pack.MaxFiles + 1 {
		many[fmt.Sprint(i, "/")] = ""
	}
	for want, data := range map[string][]byte{
		"not a complete ZIP": written[pack.Plan](t)[:300],
		"no branch.csv":      zipped(map[string]string{"plans.csv": "id\n"}),
		"remove one":         zipped(map[string]string{"a/branch.csv": branchCSV, "b/branch.csv": branchCSV}),
		"time_zone":          zipped(map[string]string{"branch.csv": strings.Replace(branchCSV, "Berlin", "Atlantis", 1)}),
		"packed size":        zipped(map[string]string{"branch.csv": branchCSV, "plans.csv": strings.Repeat("\n", 17<<20)}),
		"1000 files":         zipped(many),
	} {
		if _, err := pack.Read(bytes.NewReader(data), int64(len(data))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestWriteFileIsPrivateAndWhole(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "p.zip")
	err := pack.WriteFile(path, func(io.Writer) error { return io.ErrShortWrite })
	if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
		t.Errorf("a failed write gave %v and left %v", err, left)
	}
	pack.WriteFile(path, func(w io.Writer) error { return pack.NewWriter(w, branch).Close() })
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v", info, err)
	}
}

func FuzzPasswordComesBack(f *testing.F) {
	for _, password := range passwords {
		f.Add(password)
	}
	f.Fuzz(func(t *testing.T, password string) {
		password = password[:min(len(password), 1000)]
		got, bad := all[pack.Subscription](t, open(t, written(t, pack.Subscription{ID: "1", Account: "1", Login: "a", Password: password})))
		if len(got) != 1 || got[0].Password != password {
			t.Fatalf("got %+v, %v", got, bad)
		}
	})
}

func BenchmarkRows(b *testing.B) {
	rows := make([]pack.Session, 100_000)
	for i := range rows {
		rows[i] = pack.Session{
			ID: fmt.Sprint(i), Login: fmt.Sprint("u", i*7919), Start: branch.ExtractedAt, Stop: branch.ExtractedAt,
			UpBytes: int64(i), NAS: "192.0.2.1",
		}
	}
	p := open(b, written(b, rows...))
	for b.Loop() {
		for _, err := range pack.Rows[pack.Session](b.Context(), p) {
			if err != nil {
				b.Fatal(err)
			}
		}
	}
}
