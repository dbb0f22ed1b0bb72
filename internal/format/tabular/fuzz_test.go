package tabular

import (
	"bytes"
	"encoding/csv"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

// Any input gives rows of valid text in rising lines, or an *Error.
func FuzzRead(f *testing.F) {
	f.Add("title\r\nlogin;name;balance\r\nu;\xc8\xe2\xe0\xed;\"1 234,5\"\r\n#c\n")
	f.Add("sep=|\nlogin|balance\nu|05/03/2026 11:00 PM\nv|(1.5E+3 MB)\nw|00:01:00\n")
	f.Add("\xff\xfel\x00o\x00g\x00i\x00n\x00\n\x00a\x00")
	f.Add(workbookOf(f, false, []string{"a"}, []any{"login", "balance"}, []any{"u", 1.5}))
	decimal := regexp.MustCompile(`^(-?\d+(\.\d+)?)?$`)
	f.Fuzz(func(t *testing.T, data string) {
		check := func(err error) {
			t.Helper()
			if _, ok := errors.AsType[*Error](err); err != nil && !ok {
				t.Fatalf("%T: %v", err, err)
			}
		}
		r, err := Open(t.Context(), "f", strings.NewReader(data), people(), Options{})
		if check(err); err != nil {
			return
		}
		defer r.Close()
		line := r.HeaderLine()
		for row, err := range r.Rows() {
			if check(err); err != nil || row.Err != nil {
				continue
			}
			value, _, err := row.Quantity("balance")
			if check(err); row.Line <= line || !utf8.ValidString(row.Raw("login")) || !decimal.MatchString(value) {
				t.Fatalf("line %d after %d: %q, %q", row.Line, line, row.Raw("login"), value)
			}
			line = row.Line
			_, err = row.Time("balance", time.UTC)
			check(err)
			_, err = row.Duration("balance")
			check(err)
		}
	})
}

// Raw returns what encoding/csv wrote.
func FuzzRawRoundTrip(f *testing.F) {
	f.Add(" a\"b;", "x,\n\"")
	f.Fuzz(func(t *testing.T, name, balance string) {
		if all := name + " " + balance; strings.ContainsFunc(all, forbidden) || strings.Contains(all, "\r") {
			return
		}
		var data bytes.Buffer
		if err := csv.NewWriter(&data).WriteAll([][]string{{"login", "name", "balance"}, {"u", name, balance}}); err != nil {
			t.Fatal(err)
		}
		r, err := Open(t.Context(), "f", &data, people(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if row, err := r.Next(); err != nil || row.Err != nil || row.Raw("name") != name || row.Raw("balance") != balance {
			t.Fatalf("%+v, %v", row, err)
		}
	})
}
