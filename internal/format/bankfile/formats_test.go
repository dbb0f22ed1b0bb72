package bankfile_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"meridian/internal/format/bankfile"
	"meridian/internal/format/tabular"
)

// pack makes a ZIP archive of names and contents.
func pack(t testing.TB, files ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, err := archive.Create(files[i])
		if err == nil {
			_, err = w.Write([]byte(files[i+1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func changed(t *testing.T, name string, pairs ...string) []byte {
	t.Helper()
	return []byte(strings.NewReplacer(pairs...).Replace(string(sample(t, name))))
}

// outline gives each statement's format, source, pending entries and problems.
func outline(f *bankfile.File) string {
	var out []string
	for i := range f.Statements {
		s := &f.Statements[i]
		out = append(out, fmt.Sprint(s.Format, " ", s.Source, " ", s.Pending, " ", s.Problems))
	}
	return strings.Join(out, "; ")
}

func TestPendingEntriesAndSumsOfReports(t *testing.T) {
	const opening = `<Bal><Tp><CdOrPrtry><Cd>PRCD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">1</Amt></Bal><Bal>`
	for _, c := range []struct {
		data []byte
		want string
	}{
		{sample(t, "made-report.xml"), "camt.052 1 2 []"},
		{changed(t, "made-report.xml", "<Bal>", opening), "camt.052 1 2 []"},
		{changed(t, "made-report.xml", "<Bal>", opening, "ITBD", "CLBD"),
			"camt.052 1 2 [the statement does not balance: the closing balance differs from the entries by 1264.50 EUR]"},
		{sample(t, "made-xml.ofx"), "OFX 1 2 []"},
		{append(sample(t, "made-reversals-year-end.sta"), sample(t, "made-intraday.sta")...), "MT940 0 0 []; MT942 1 0 []; MT942 2 1 []"},
		{changed(t, "made-intraday.sta", ":20:R1", ":20:STARTDISPE"), "MT942 1 2 []; MT942 2 1 []"},
		{changed(t, "made-intraday.sta", "1KWD18,", "2KWD19,"), "MT942 1 0 [the report gives its credits as 19.605, but lists 18.605]; MT942 2 1 []"},
	} {
		if got := outline(read(t, c.data, bankfile.Options{})); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}

func TestOFXDialects(t *testing.T) {
	for _, pairs := range [][]string{
		{"</STMTTRN>", ""}, {"1234.50", "1,234.50"}, {"1234.50", "1.234,50"}, {"<TRNAMT>", "<trnamt>"}, {"\n<", "<"}, {"FEE<", "DEBIT<", "-4,5", "4.50"},
	} {
		if got := figures(read(t, changed(t, "made-sgml.ofx", pairs...), bankfile.Options{})); got != samples["made-sgml.ofx"] {
			t.Errorf("%q: %s", pairs, got)
		}
	}
	if e := read(t, changed(t, "made-xml.ofx", "ORIGCURRENCY", "CURRENCY"), bankfile.Options{}).Statements[0].Entries[0]; e.Currency != "USD" {
		t.Errorf("an amount that is not converted is in %s", e.Currency)
	}
}

func TestArchive(t *testing.T) {
	var xlsx bytes.Buffer
	if err := (&tabular.Table{Header: []string{"Date", "Amount"}, Rows: [][]string{{"2027-02-01", "-5"}}}).WriteXLSX(&xlsx); err != nil {
		t.Fatal(err)
	}
	f := read(t, pack(t, "d/", "", "d/2.xml", string(sample(t, "made-report.xml")), "d/1.sta",
		string(sample(t, "made-intraday.sta")), "d/3.xlsx", xlsx.String(),
		"d/4.csv", "Date,Amount\n", "d/copy.PDF", "%PDF-", "__MACOSX/d/._2.xml", "\x00"), bankfile.Options{Currency: "EUR"})
	if got := outline(f); got != "MT942 1 0 []; MT942 2 1 []; camt.052 4 2 []; table 5 0 []" || f.Format != "MT942, camt.052, table" {
		t.Errorf("%s: %s", f.Format, got)
	}
	if len(f.Warnings) != 2 || !strings.Contains(f.Warnings[1], "copy.PDF") {
		t.Errorf("the warnings are %q", f.Warnings)
	}
}

func TestRefusalsOfArchivesAndOFX(t *testing.T) {
	var many []string
	for i := range bankfile.MaxFiles + 1 {
		many = append(many, fmt.Sprint(i, "/"), "")
	}
	good := pack(t, "a.csv", csv)
	locked := bytes.Replace(good, []byte("PK\x01\x02\x14\x00\x14\x00\x08"), []byte("PK\x01\x02\x14\x00\x14\x00\x09"), 1)
	for want, data := range map[string][]byte{
		"more than 1000 files":        pack(t, many...),
		"unpacks to more than 32 MiB": pack(t, "a.csv", strings.Repeat(" ", bankfile.MaxBytes+1)),
		"200 times its packed size":   pack(t, "a.csv", strings.Repeat(" ", 5<<20)),
		"another archive":             pack(t, "a.zip", string(good)),
		"has a password":              locked,
		"damaged or incomplete":       good[:len(good)/2],
		"archive has no statement":    pack(t),
		"not XLSX":                    pack(t, "mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
		`in "b.csv", line 3: `:        pack(t, "a.csv", csv, "b.csv", strings.Replace(csv, "25.50", "much", 1)),

		"OFX file is incomplete":    sample(t, "made-sgml.ofx")[:500],
		"no statement of a bank":    changed(t, "made-sgml.ofx", "STMTRS", "INVSTMTRS"),
		":16: the transaction's am": changed(t, "made-sgml.ofx", "1234.50", "1,234"),
		"(DTPOSTED)":                changed(t, "made-sgml.ofx", "20270202", "20271302"),
		"(CORRECTFITID)":            changed(t, "made-sgml.ofx", "<FITID>F2", "<FITID>F2<CORRECTFITID>F1<CORRECTACTION>DELETE"),
		"no transaction (STMTTRN)":  changed(t, "made-sgml.ofx", "<STMTTRN><TRNTYPE>FEE", "<TRNTYPE>FEE"),
	} {
		_, err := bankfile.Read(t.Context(), data, bankfile.Options{})
		if _, ok := errors.AsType[*bankfile.Error](err); !ok || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestRowsOfBalances(t *testing.T) {
	const head, rows = "Date;Payer;Description;Amount;Other\n", "21.02.2027;Ann;Closing balance;25,50;\n22.02.2027;;Balance;-5,00;\n"
	for _, c := range [][3]string{
		{"", "Kontostand;28.02.2027;;120,50;EUR;x", "? +25.50 -5.00 = ? gap ?"},
		{"", "Balance;;;120,50", "? +25.50 -5.00 = 120.50 gap ?"},
		{"", ";;Balance as of 28.02.2027:;-120,50", "? +25.50 -5.00 = -120.50 gap ?"},
		{"", ";;;#Saldo końcowe;120,50", "? +25.50 -5.00 = ? gap ?"},
		{"", "28.02.2027;Closing balance;;120,50", "? +25.50 -5.00 = 120.50 gap ?"},
		{"", "28.02.2027;;;120,50;Endsaldo\n20.02.2027;;;100,00;Anfangssaldo", "100.00 +25.50 -5.00 = 120.50 gap 0.00"},
		{"Balance at start of period;;;100,00\n", "Balance at end of period;;;120,50",
			"100.00 +25.50 -5.00 = 120.50 gap 0.00"},
		{"Входящий остаток;;;100,00\n", "Остаток на конец дня;;;130,50", "100.00 +25.50 -5.00 = 130.50 gap 10.00"},
	} {
		if got := figures(read(t, []byte(head+c[0]+rows+c[1]+"\n"), bankfile.Options{Currency: "EUR"})); got != "EUR 2: "+c[2] {
			t.Errorf("%q: %s, want %s", c[1], got, c[2])
		}
	}
}

func TestCentralEuropeanEncodings(t *testing.T) {
	const english, czech, polish = "Date;Amount;Payer", "Datum;Částka;Název protiúčtu", "Data operacji;Kwota;Nadawca"
	for _, c := range []struct {
		table               *charmap.Charmap
		header, name, given string
	}{
		{charmap.CodePage852, czech, "Jiří Dvořák", "cp852"},
		{charmap.CodePage852, polish, "Paweł Żółć", "cp852"},
		{charmap.CodePage852, english, "Kovács Győző", "cp852"},
		{charmap.CodePage852, english, "Novák", "cp852"},
		{charmap.CodePage852, english, "Č", "CP852"},
		{charmap.Windows1250, czech, "Jiří Dvořák", "windows-1250"},
		{charmap.Windows1250, polish, "Michał Wąs", "windows-1250"},
		{charmap.Windows1252, english, "Søren O’Brien, François Müller à 5 €", "windows-1252"},
		{charmap.Windows1252, english, "João Conceição", "windows-1252"},
		{charmap.Windows1251, english, "Иванов Иван, тариф Home", "windows-1251"},
		{charmap.CodePage866, english, "Иванов Иван", "ibm866"},
		{charmap.Windows1256, english, "أحمد علي", "windows-1256"},
	} {
		data, err := c.table.NewEncoder().Bytes([]byte(c.header + "\n21.02.2027;5,00;" + c.name + "\n"))
		m := bankfile.Mapping{Options: tabular.Options{Encoding: c.given}}
		if err := errors.Join(err, m.Validate()); err != nil {
			t.Fatal(err)
		}
		if got := read(t, data, bankfile.Options{Mapping: m}).Statements[0].Entries[0].Party; got != c.name {
			t.Errorf("%s in %s: %s", c.name, c.table, got)
		}
		if _, err := bankfile.Read(t.Context(), data, bankfile.Options{}); !strings.Contains(fmt.Sprint(err), "--encoding") {
			t.Errorf("%s in %s, which is not named: %v", c.name, c.table, err)
		}
	}
}

func TestFormerReadingIsKept(t *testing.T) {
	for data, want := range map[string][2]string{
		"Date,Amount,IBAN,Tytuł\n2027-02-01,5.00,XX001,net\n": {"2027-02-01|+5.00||||XX001|net", "2027-02-01|+5.00|||||"},
	} {
		f := read(t, []byte(data), bankfile.Options{})
		if got := [2]string{describe(f.Statements[0].Entries[0]), describe(f.Former[0].Entries[0])}; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestMisreadingsAreKept(t *testing.T) {
	const statement = ":61:270201C5,NTRF\n:86:Csoportos \xa0tutal\xa0s M\x81ller\n"
	o := bankfile.Options{Mapping: bankfile.Mapping{Options: tabular.Options{Encoding: "cp852"}}}
	for _, data := range [][]byte{[]byte(statement), pack(t, "a.sta", statement)} {
		f := read(t, data, o)
		if got := f.Statements[0].Entries[0].Text; got != "Csoportos átutalás Müller" {
			t.Errorf("the text is %q", got)
		}
		var texts []string
		for other := range f.Misreadings(t.Context(), data, o) {
			texts = append(texts, other.Statements[0].Entries[0].Text)
		}
		if !slices.Contains(texts, "Csoportos tutal s M\ufffdller") {
			t.Errorf("%q lacks the reading in Windows-1252", texts)
		}
	}
}

func TestDeclaredEncodings(t *testing.T) {
	for _, c := range []struct{ header, name, named, want string }{
		{"CHARSET:1250", "Dvo\xf8\xe1k", "", "Dvořák"},
		{"CHARSET:1252", "Dvo\xf8\xe1k", "windows-1250", "Dvořák"},
		{"ENCODING:UTF-8 CHARSET:1252", "Dvořák", "", "Dvořák"},
		{"CHARSET:1252", "Dvořák", "", "the file is utf-8 text, not windows-1252"},
		{"CHARSET:NONE", "Dvo\xf8\xe1k", "", "the file is not utf-8 text"},
	} {
		data := strings.NewReplacer("CHARSET:1252", c.header, "<NAME>", "<NAME>"+c.name).Replace(string(sample(t, "made-sgml.ofx")))
		o := bankfile.Options{Mapping: bankfile.Mapping{Options: tabular.Options{Encoding: c.named}}}
		f, err := bankfile.Read(t.Context(), []byte(data), o)
		got := fmt.Sprint(err)
		if err == nil {
			got = f.Statements[0].Entries[0].Party
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, named %q: %s, want %s", c.header, c.named, got, c.want)
		}
	}
}
