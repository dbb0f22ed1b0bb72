//meridian:norace

package bankfile_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"meridian/internal/format/bankfile"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

func sample(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func read(t *testing.T, data []byte, o bankfile.Options) *bankfile.File {
	t.Helper()
	f, err := bankfile.Read(t.Context(), data, o)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// figures gives each statement's currency, entries, opening, credits, debits, closing and gap.
func figures(f *bankfile.File) string {
	var out []string
	known := func(s *string) string {
		if s == nil {
			return "?"
		}
		return *s
	}
	for i := range f.Statements {
		s := f.Statements[i].Summary()
		out = append(out, fmt.Sprintf("%s %d: %s +%s -%s = %s gap %s", s.Currency, len(f.Statements[i].Entries),
			known(s.Opening), s.Credits, s.Debits, known(s.Closing), known(s.Gap)))
	}
	return strings.Join(out, "; ")
}

func describe(e bankfile.Entry) string {
	sign := map[bool]string{false: "+", true: "-"}[e.Debit] + map[bool]string{true: "R"}[e.Reversal]
	return strings.Join([]string{e.Date, sign + e.Amount.String(), e.BankReference, e.Reference, e.Party, e.PartyAccount, e.Text}, "|")
}

var samples = map[string]string{
	"made-v04-batch-reversal.xml": "EUR 4: 1000.00 +679.56 -350.00 = 1329.56 gap 0.00",
	"made-v08-batch-reversal.xml": "SAR 4: -500.00 +1840.00 -1150.00 = 190.00 gap 0.00",
	"made-reversals-year-end.sta": "KWD 5: -5.250 +28.105 -9.500 = 13.355 gap 0.000",
	"made-two-days.txt":           "RUB 2: 10000.00 +7320.00 -0.00 = 17320.00 gap 0.00; RUB 4: 17320.00 +49860.00 -1255.00 = 65925.00 gap 0.00",
	"made-report.xml":             "EUR 1: ? +1234.50 -0.00 = 2500.00 gap ?",
	"made-notification.xml":       "CHF 1: ? +70.00 -0.00 = ? gap ?",
	"made-intraday.sta":           "KWD 2: ? +18.605 -2.000 = ? gap ?; KWD 0: ? +0.000 -0.000 = ? gap ?",
	"made-sgml.ofx":               "USD 2: ? +1234.50 -4.50 = 2000.00 gap ?",
	"made-xml.ofx":                "EUR 1: ? +25.00 -0.00 = -10.00 gap ?",
}

func TestSamplesHoweverTheyAreSaved(t *testing.T) {
	for name, want := range samples {
		data := sample(t, name)
		text := data
		if !utf8.Valid(data) {
			text, _ = charmap.Windows1251.NewDecoder().Bytes(data)
		}
		wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(text)
		lf := bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		forms := [][]byte{data, lf, wide, append([]byte("\ufeff\n"), text...), bytes.ReplaceAll(lf, []byte("\n"), []byte("\r"))}
		if dos, err := charmap.CodePage866.NewEncoder().String(strings.NewReplacer("«", "", "»", "").Replace(string(text))); err == nil {
			forms = append(forms, []byte(dos))
		}
		for i, form := range forms {
			if got := figures(read(t, form, bankfile.Options{})); got != want {
				t.Errorf("%s, form %d: %s, want %s", name, i, got, want)
			}
		}
	}
}

func TestEntriesOfSamples(t *testing.T) {
	for _, c := range []struct {
		name  string
		entry int
		want  string
	}{
		{"made-v04-batch-reversal.xml", 1, "2027-02-10|-R100.00|B2|E2|Test Company B||Reversal of E2"},
		{"made-v08-batch-reversal.xml", 1, "2027-02-11|+115.00|B2||Test Company D||account 100777"},
		{"made-reversals-year-end.sta", 0, "2027-01-02|+18.605|B0001|INV-2026-000901|||TEST COMPANY A INVOICE INV-2026-000901"},
		{"made-reversals-year-end.sta", 4, "2027-01-02|+R2.00|B0005||||REVERSAL OF B0004"},
		{"made-two-days.txt", 1, "2027-02-01|+1220.00||15|ООО «Тест Бета»|40702810000000000102|Услуги связи за " +
			"январь по договору 77/2026, лицевой счет 100235. В т.ч. НДС 220,00"},
		{"made-report.xml", 0, "2027-02-10|+1234.50|B1|E1|Test Müller||account 100230"},
		{"made-notification.xml", 0, "2027-02-10|+70.00|B2||||"},
		{"made-intraday.sta", 1, "2027-02-10|-2.00|B2||||FEE"},
		{"made-sgml.ofx", 0, "2027-02-01|+1234.50|F1||A&B <> C&D|5550001|account 100230"},
		{"made-sgml.ofx", 1, "2027-02-02|-4.50|F2||FEE 02||FEE 02"},
		{"made-xml.ofx", 0, "2027-02-03|+25.00|F3|77|Test Müller||<INV-2027-000101>"},
	} {
		if got := describe(read(t, sample(t, c.name), bankfile.Options{}).Statements[0].Entries[c.entry]); got != c.want {
			t.Errorf("%s, entry %d:\n got %s\nwant %s", c.name, c.entry, got, c.want)
		}
	}
}

func TestBatchIsSplitOnlyIfItAddsUp(t *testing.T) {
	data := sample(t, "made-v04-batch-reversal.xml")
	e := read(t, data, bankfile.Options{}).Statements[0].Entries[0]
	if len(e.Parts) != 2 || e.Parts[0].Amount.String() != "329.56" || e.Parts[1].Amount.String() != "100.00" || e.Parts[0].Text != "INV-2027-000101" {
		t.Errorf("the parts are %+v", e.Parts)
	}
	s := read(t, bytes.Replace(data, []byte(">329.56<"), []byte(">329.00<"), 1), bankfile.Options{}).Statements[0]
	if e = s.Entries[0]; !e.Batch || e.Parts != nil || len(s.Problems) != 1 || !strings.Contains(e.Text, "329.00 Test Company A") {
		t.Errorf("the entry is %+v, the problems are %q", e, s.Problems)
	}
}

func TestStatementThatDoesNotBalanceSaysSo(t *testing.T) {
	data := string(sample(t, "made-v04-batch-reversal.xml"))
	for _, c := range [][4]string{
		{">1329.56<", ">1339.56<", "EUR 4: 1000.00 +679.56 -350.00 = 1339.56 gap 10.00", "does not balance"},
		{`"EUR">1329.56<`, `"SEK">1329.56<`, "EUR 4: 1000.00 +679.56 -350.00 = 1329.56 gap ?", "closing balance is in SEK"},
		{`"EUR">250.00<`, `"USD">250.00<`, "EUR 4: 1000.00 +679.56 -100.00 = 1329.56 gap ?", "another currency"},
	} {
		f := read(t, []byte(strings.Replace(data, c[0], c[1], 1)), bankfile.Options{})
		if got := figures(f); got != c[2] || !strings.Contains(strings.Join(f.Statements[0].Problems, " "), c[3]) {
			t.Errorf("%s: %s, %q", c[1], got, f.Statements[0].Problems)
		}
	}
}

func TestMT940Dialects(t *testing.T) {
	for entry, want := range map[string]string{
		":61:2702300301CR6,N024NONREF\n:86:166?00GUTSCHRIFT?20EREF+E-1?21SVWZ+Rechnung " +
			"INV-2027-0001?2201?31DE0212030000\n0000202051?32Muster GmbH": "2027-03-01|+6.00||E-1|Muster GmbH|DE02120300000000202051|Rechnung INV-2027-000101",
		":61:270201C6NTRFEREF//77\n:86:/EREF/E-2//CNTP/NL00TEST0000000001/TESTNL2A/Jansen B\n" +
			"V///REMI/USTD//Factuur 2027/15/": "2027-02-01|+6.00|77|E-2|Jansen BV|NL00TEST0000000001|Factuur 2027/15",
		":61:270201D000006,00N102EREF  \nNL00TEST0000000002\n" +
			":86:/RTRN/MD06/ORDP//NAME/De Vries/REMI/Internet/ISDT/2027-02-01": "2027-02-01|-R6.00|||De Vries|NL00TEST0000000002|Internet",
		":61:2701021231C6.00S02012\n:86:020\n:86:020~00TRF~20Konto " +
			"100230~32Nowak~38PL00111122223333": "2026-12-31|+6.00||12|Nowak|PL00111122223333|Konto 100230",
		"  :61:270201    CR\n6,NMSCa/b//c\n  :86:first\n:86:second": "2027-02-01|+6.00|c|a/b|||first second",
		":61:270201C6,FMSCNONREF\nCashback":                         "2027-02-01|+6.00|||||Cashback",
	} {
		f := read(t, []byte("TESTNL2A\n940\n:25:1\n:60F:C270101EUR0,\n"+entry+"\n:62F:C2703016,\n:86:about the statement\n-\n"), bankfile.Options{})
		if got := describe(f.Statements[0].Entries[0]); got != want {
			t.Errorf("%s\n got %s\nwant %s", entry, got, want)
		}
	}
}

const csv = "Date,Amount,Currency,Payer,Description,Balance\n2027-02-02,-5.00,EUR,Bank,Fee,120.50\n2027-02-01,25.50,EUR,Ann,account 100230,125.50\n"

func TestTables(t *testing.T) {
	var xlsx bytes.Buffer
	sheet := tabular.Table{
		Header: []string{"Дата", "Приход", "Расход"}, Numeric: []bool{false, true, true},
		Rows: [][]string{{"21.02.2027", "25.5", ""}, {"22.02.2027", "", "5"}},
	}
	if err := sheet.WriteXLSX(&xlsx); err != nil {
		t.Fatal(err)
	}
	mapped := bankfile.Mapping{Columns: bankfile.Columns{Date: "Tag", Amount: "Wert", Direction: "Art"}}
	for _, c := range []struct {
		text string
		o    bankfile.Options
		want string
	}{
		{csv, bankfile.Options{}, "EUR 2: 100.00 +25.50 -5.00 = 120.50 gap 0.00"},
		{xlsx.String(), bankfile.Options{Currency: "RUB"}, "RUB 2: ? +25.50 -5.00 = ? gap ?"},
		{"Konto;1\n\nTag;Wert;Art\n21.02.2027;1.025,50;H\n22.02.2027;5,00;S\nSumme;1.020,50;\n",
			bankfile.Options{Mapping: mapped, Currency: "EUR"}, "EUR 2: ? +1025.50 -5.00 = ? gap ?"},
		{"Date,Amount (USD),Status\n2027-02-01,7.00,booked\n2027-02-01,9.00,Pending\n", bankfile.Options{Currency: "EUR"}, "USD 1: ? +7.00 -0.00 = ? gap ?"},
	} {
		if got := figures(read(t, []byte(c.text), c.o)); got != c.want {
			t.Errorf("%.40q: %s, want %s", c.text, got, c.want)
		}
	}
}

func TestPayersAccountInATable(t *testing.T) {
	const one, other = "DE02120300000000202051", "DE02100500000054540402"
	for _, c := range [][4]string{{"account", one, other, other}, {"IBAN", one, other, other}, {"account", one, one, ""}, {"payer account", one, one, one}} {
		f := read(t, []byte("date,amount,currency,name,"+c[0]+"\n2027-02-01,7.00,EUR,Ann,"+c[1]+"\n2027-02-02,-9.00,EUR,Bob,"+c[2]+"\n"), bankfile.Options{})
		if got := f.Statements[0].Entries[1].PartyAccount; got != c[3] || (len(f.Warnings) > 0) != (got == "") {
			t.Errorf("%q gave %q and %q", c, got, f.Warnings)
		}
	}
}

func TestSkippedRowIsReported(t *testing.T) {
	f := read(t, []byte(strings.Replace(csv, "25.50", "", 1)), bankfile.Options{})
	if len(f.Warnings) != 1 || !strings.Contains(f.Warnings[0], "in line 3") {
		t.Errorf("the warnings are %q", f.Warnings)
	}
}

func TestRefusals(t *testing.T) {
	camt, oneC := string(sample(t, "made-v04-batch-reversal.xml")), string(sample(t, "made-two-days.txt"))
	for _, c := range [][2]string{
		{"", "is empty"},
		{"Dear customer,\nhello", "not a bank statement"},
		{"<Document><BkToCstmrStmt><GrpHdr/></BkToCstmrStmt></Document>", "no statement"},
		{"<Document><BkToCstmrAcctRpt/></Document>", "camt.052"},
		{camt[:len(camt)/2], "incomplete"},
		{strings.Replace(camt, ">429.56<", ">1e3<", 1), "no valid amount"},
		{strings.Repeat("<a>", 100), "nested too deeply"},
		{oneC[:len(oneC)/2], "ends in the middle"},
		{":20:1\n:60F:C270101EUR0,\n:61:271301C5,NTRF\n", ":3: the entry"},
		{"Date,Amount\n01/02/2027,5.00\n", "date-order"},
		{"Date,Amount,Direction\n2027-02-01,5.00,sideways\n", "which way"},
		{strings.Repeat(" ", bankfile.MaxBytes+1), "larger than 32 MiB"},
		{":60F:C270101EUR0,\n" + strings.Repeat(":61:270101C999999999999,\n", 20), "too large"},
	} {
		_, err := bankfile.Read(t.Context(), []byte(c[0]), bankfile.Options{})
		if _, ok := errors.AsType[*bankfile.Error](err); !ok || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.40q: %v, want %q", c[0], err, c[1])
		}
	}
}

func FuzzRead(f *testing.F) {
	for name := range samples {
		f.Add(sample(f, name))
	}
	f.Add([]byte(csv + ",120.50,,,Closing balance,\n"))
	f.Add([]byte("Datum;\xac\xa0stka;Zpr\xa0va\n21.2.2027;5,00;Dvo\xfd\xa0k\n"))
	f.Add(pack(f, "a.csv", csv, "b.sta", string(sample(f, "made-intraday.sta"))))
	f.Add([]byte(":60F:C270101EUR0,\n:61:270201C6,NTRF\n:86:166?20SVWZ+a?32b\n:61:270201C6,NTRF\n:86:/CNTP/a/b/c/REMI/d\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := bankfile.Read(t.Context(), data, bankfile.Options{})
		if err != nil {
			if _, ok := errors.AsType[*bankfile.Error](err); !ok {
				t.Fatalf("an error of another type: %v", err)
			}
			return
		}
		for _, s := range file.Statements {
			var sum money.Amount
			for _, e := range s.Entries {
				left := e.Amount
				for _, part := range e.Parts {
					left -= part.Amount
				}
				if text := describe(e); e.Amount < 0 || len(e.Date) != 10 || e.Parts != nil && left != 0 ||
					!utf8.ValidString(text) || strings.ContainsAny(text, "\x00\x1b\n") {
					t.Fatalf("a malformed entry: %+v", e)
				}
				if e.Currency == s.Currency {
					sum += e.Amount
				}
			}
			if sum != s.Credits+s.Debits {
				t.Fatalf("the entries are %s, the sums %s and %s", sum, s.Credits, s.Debits)
			}
		}
	})
}
