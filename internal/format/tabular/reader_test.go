package tabular

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/htmlindex"
)

func people() Schema {
	return Schema{Comments: true, Columns: []Column{
		{Name: "login", Required: true, Aliases: []string{"логин"}}, {Name: "name"}, {Name: "balance"},
	}}
}

func encoded(t *testing.T, name, text string) string {
	t.Helper()
	codec, err := htmlindex.Get(name)
	if err != nil {
		t.Fatal(err)
	}
	out, err := codec.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// read returns the rows as "login/name/balance", and errors and warnings in their place, one on a line.
func read(t *testing.T, data string, options Options) (rows, warnings string) {
	t.Helper()
	r, err := Open(t.Context(), "f", strings.NewReader(data), people(), options)
	if err != nil {
		return err.Error(), ""
	}
	defer r.Close()
	var lines []string
	for row, err := range r.Rows() {
		var balance string
		if err == nil {
			if err = row.Err; err == nil {
				balance, err = row.Decimal("balance")
			}
		}
		if err != nil {
			lines = append(lines, err.Error())
			continue
		}
		lines = append(lines, row.Text("login")+"/"+row.Text("name")+"/"+balance)
	}
	return strings.Join(lines, "\n"), fmt.Sprint(r.Warnings())
}

func TestOrdinaryFilesReadLikeACleanOne(t *testing.T) {
	const clean = "login,name,balance\nu1,Иванов,1234.50\nu2,Петров,-3\n"
	for name, data := range map[string]string{
		"clean":         clean,
		"mark and CRLF": "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"CR":            strings.ReplaceAll(clean, "\n", "\r"),
		"no last end":   strings.TrimSpace(clean),
		"pipes":         strings.ReplaceAll(clean, ",", "|"),
		"sep line":      "sep=^\n" + strings.ReplaceAll(clean, ",", "^"),
		"spaces":        strings.ReplaceAll(clean, ",", ", "),
		"UTF-16 tabs":   encoded(t, "utf-16le", "\ufeff"+strings.ReplaceAll(clean, ",", "\t")),
		"UTF-16 bare":   encoded(t, "utf-16be", clean),
		"Russian Excel": encoded(t, "windows-1251",
			"Абоненты, март;;\r\n;;\r\nЛогин;NAME;Balance\r\nu1;Иванов;1\u00a0234,50\r\n;;\r\nu2;Петров;-3\r\nИтого;;1231,50\r\n"),
		"other columns": ",Balance,note,Name,Log in,\n0,\"1,234.50\",\"a\nb\",Иванов,u1,\n1,(3),ООО \"Ромашка\",Петров,u2,\n",
		"two exports":   "login,name,balance\nu1,Иванов,1234.50\nlogin,name,balance\n# it's \"a comment\nu2,Петров,-3\n",
		"marks":         "login;name;balance\n\u200fu١;\u202bИванов\u202c;١٬٢٣٤٫٥٠\n=\"u2\";Петров;\u22123\n",
	} {
		encoding := map[string]string{"UTF-16 bare": "utf-16be", "Russian Excel": "windows-1251"}[name]
		if got, _ := read(t, data, Options{Encoding: encoding}); got != "u1/Иванов/1234.50\nu2/Петров/-3" {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestEncodingsAreNamedAndNeverGuessed(t *testing.T) {
	for name, texts := range map[string][]string{
		"windows-1251": {"Иванов", "ИВАНОВ ИВАН", "Анна", "Пётр", "Юлия Ким", "ООО «Ромашка»", "Олексій Їжак", "Абонплата", "Москва", "Щукин", "Олег"},
		"windows-1252": {"Müller", "José", "François", "Søren Ågård", "Straße", "João Conceição", "Zoë", "O’Brien", "5 €", "Ömer"},
		"windows-1256": {"محمد", "أحمد علي", "فاطمة", "عبد الله", "سارة حسن", "خالد", "يوسف", "ليلى"},
		"windows-1250": {"Jiří Dvořák", "Michał Wąs"},
		"koi8-r":       {"Иванов Иван"},
		"ibm866":       {"Иванов Иван"},
	} {
		for _, text := range texts {
			data := encoded(t, name, "login;name\nu;"+text+"\n")
			if got, _ := read(t, data, Options{Encoding: name}); got != "u/"+text+"/" {
				t.Errorf("%s in %s: %s", text, name, got)
			}
			if got, _ := read(t, data, Options{}); !strings.HasPrefix(got, "f:2: the file is not utf-8 text: name the file's encoding with --encoding") {
				t.Errorf("%s in %s, which is not named: %s", text, name, got)
			}
			if got, _ := read(t, "login;name\nu;"+text+"\n", Options{Encoding: name}); !strings.Contains(got, "is utf-8 text, not "+name) {
				t.Errorf("%s in UTF-8, named %s: %s", text, name, got)
			}
		}
	}
}

func TestInvalidTextIsRefusedAfterALongASCIIBeginning(t *testing.T) {
	got, _ := read(t, "login;name\n"+strings.Repeat("u;"+strings.Repeat("a", 500)+"\n", 5000)+encoded(t, "windows-1251", "u;Иванов\n"), Options{})
	if !strings.Contains(got, "\nf:5002: the file is not utf-8 text") {
		t.Error(got[len(got)-200:])
	}
}

func TestProblemsNameTheLineAndTheRemedy(t *testing.T) {
	for _, c := range []struct{ data, want string }{
		{"", "the file is empty"},
		{"u1,Anna\n", "f:1: no header row was found"},
		{"name,balance\n", "f:1: the header has no column login"},
		{"login,name,Name\n", "f:1: name: the header has this column twice"},
		{"login,name,balanse\n", `"balanse" is not a column, but resembles balance`},
		{"login,name,Balance (kop)\n", "resembles balance"},
		{"login,balance\n\nu,12,50\nv,1\n", "f:3: the row has 3 cells, but the header has 2"},
		{"login,balance,note\nu,12,50,\n", "f:2: the row has 4 cells"},
		{"login,name\nu,\"Anna\nv,Bob\n", "f:2: this is not CSV, since a quote is never closed"},
		{"login,name\nu,\"A\" B\nv,Bob\n", "\nv/Bob/"},
		{"login,name\nu,a\x1b[0m\n", "f:2: name: the cell has a control character"},
		{"login,name\nu,Иванов\nv,\xe9\n", "f:3: the file is not utf-8 text"},
		{"login,name\nu,\xc8\n", "--encoding, such as windows-1251"},
		{encoded(t, "gbk", "login,name\nu,张伟 王芳 李秀英\n"), "--encoding"},
		{"login;balance\nu;1,234\n", "pass --decimal point for 1234 or --decimal comma for 1.234"},
		{"login;balance\nu;1.234\n", "--decimal"},
		{"login,name\nu," + strings.Repeat("x", MaxRowBytes), "f:2: the row is longer than"},
		{"login,name\n" + strings.Repeat(",", MaxColumns), "f:2: the row has more than"},
		{"\xd0\xcf\x11\xe0", ".xls"},
		{"PK\x03\x04 broken", "not a readable XLSX"},
	} {
		if got, _ := read(t, c.data, Options{}); !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want %s", shorten(c.data), got, c.want)
		}
	}
}

func TestOptionsSettleAFile(t *testing.T) {
	got, _ := read(t, "login:name:balance\nu:\xc8:1.234\n", Options{Encoding: "cp1251", Separator: ":", Decimal: Comma})
	if got != "u/И/1234" {
		t.Error(got)
	}
	err := Options{Encoding: "x", Separator: "ab", Decimal: "x", DateOrder: "x", Zone: "x"}.Validate()
	if err == nil || strings.Count(err.Error(), "--") != 5 {
		t.Error(err)
	}
}

func TestSkippedRowsAndColumnsAreWarnedOf(t *testing.T) {
	got, warnings := read(t, "login,name,note\n#1001,A,\n#N/A,B,\n#old,C,\n#older,D,\nTotal,,\nu,Total,\n", Options{})
	if got != "#1001/A/\n#N/A/B/\nu/Total/" {
		t.Error(got)
	}
	for _, want := range []string{`f:1: ignored columns "note"`, "f:4: skipped a line that begins with #", "1 more like it", `f:6: "Total"`} {
		if !strings.Contains(warnings, want) {
			t.Errorf("%s lacks %s", warnings, want)
		}
	}
}

func TestSecretsAreNeitherCleanedNorQuoted(t *testing.T) {
	schema := Schema{Columns: []Column{{Name: "password", Secret: true}, {Name: "login"}}}
	const password = " '1пароль\" "
	r, err := Open(t.Context(), "f", strings.NewReader(encoded(t, "windows-1251", "login;password\n#u;"+password+"\n")), schema,
		Options{Encoding: "windows-1251"})
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Next()
	if err != nil || row.Raw("password") != password || row.Text("login") != "#u" {
		t.Fatal(row, err)
	}
	if said := fmt.Sprint(row.Problem("password", "is weak", "change it"), r.Warnings()); strings.Contains(said, "пароль") {
		t.Error(said)
	}
}

func TestDataAboveTheHeaderIsWarnedOf(t *testing.T) {
	if got, warnings := read(t, "anna,Anna\nlogin,name\nzoe,Zoe\n", Options{}); got != "zoe/Zoe/" || !strings.Contains(warnings, "f:1: rows above the header") {
		t.Error(got, warnings)
	}
}

// failsOnce reports its error one time, and then the end of the file, as the body of a broken HTTP request does.
type failsOnce struct{ failed bool }

func (f *failsOnce) Read([]byte) (int, error) {
	if f.failed {
		return 0, io.EOF
	}
	f.failed = true
	return 0, io.ErrUnexpectedEOF
}

func TestAReadErrorIsNotTheEndOfTheFile(t *testing.T) {
	src := io.MultiReader(strings.NewReader("login,name\n"+strings.Repeat("u,"+strings.Repeat("a", 1000)+"\n", 2000)), &failsOnce{})
	r, err := Open(t.Context(), "f", src, people(), Options{})
	for err == nil {
		_, err = r.Next()
	}
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
}

func TestAnotherColumnShowsTheDateOrder(t *testing.T) {
	r, err := Open(t.Context(), "f", strings.NewReader("from,to\n03/02/2026,03/20/2026\n"), Schema{Columns: []Column{{Name: "from"}, {Name: "to"}}}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Next()
	if err != nil {
		t.Fatal(err)
	}
	day, err := row.Date("from")
	expect(t, "from", day.Month(), err, "March")
}

func TestCancellingEndsABlockedRead(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	in, out := io.Pipe()
	defer in.Close()
	go func() {
		_, _ = io.WriteString(out, "login,name\n")
		cancel()
	}()
	if _, err := Open(ctx, "f", in, people(), Options{}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
