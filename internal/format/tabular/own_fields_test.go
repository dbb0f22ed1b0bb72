package tabular

import (
	"fmt"
	"strings"
	"testing"
)

// readOwn returns each row's own fields, or their errors.
func readOwn(t *testing.T, data string, options Options) string {
	t.Helper()
	schema := Schema{OwnFields: true, Columns: []Column{{Name: "login", Required: true}, {Name: "since"}}}
	r, err := Open(t.Context(), "f", strings.NewReader(data), schema, options)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := r.SetOwnFields([]OwnField{{"n", "number"}, {"d", "date"}, {"t", "text"}}); err != nil {
		return err.Error()
	}
	var got []string
	for row, err := range r.Rows() {
		if err != nil {
			t.Fatal(err)
		}
		values, refused := row.OwnValues()
		if values != nil {
			got = append(got, strings.TrimPrefix(fmt.Sprint(*values), "map"))
		}
		for _, e := range refused {
			got = append(got, e.Error())
		}
	}
	for _, w := range r.Warnings() {
		got = append(got, w.Error())
	}
	return strings.Join(got, " ")
}

func TestOwnFieldsAreReadLikeOtherColumns(t *testing.T) {
	const dates, numbers = "login;fields.d\n", "login;fields.n\n"
	book := func(from1904 bool, serial int) string {
		return workbookOf(t, from1904, []string{"a"}, []any{"login", "fields.d", "fields.n", "fields.t"},
			[]any{"a", formatted{serial, "dd/mm/yyyy"}, 1.234, 12345})
	}
	for _, c := range []struct {
		name, data string
		options    Options
		want       string
	}{
		{"the column shows the order", dates + "a;03/04/2027\nb;01/31/2027", Options{}, "[d:2027-03-04] [d:2027-01-31]"},
		{"another column does", "login;since;Fields.D\na;31/01/2020;03/04/2027", Options{}, "[d:2027-04-03]"},
		{"the option does", dates + "a;03.04.2027", Options{DateOrder: MonthFirst}, "[d:2027-03-04]"},
		{"nothing does", "login;fields.t;fields.d\na;31/01/2020;03/04/2027", Options{}, "[t:31/01/2020] " +
			"f:2: fields.d: can be read with the day or the month first: pass --date-order dmy or --date-order mdy"},
		{"names and digits", dates + "a;5 марта 2027 г.\nb;٣١/٠١/٢٠٢٧\nc;\nd;0000-00-00", Options{},
			"[d:2027-03-05] [d:2027-01-31]"},
		{"the column shows the mark", numbers + "a;1.250\nb;1 000,5\nc;(3)", Options{}, "[n:1250] [n:1000.5] [n:-3]"},
		{"the option names it", numbers + "a;1,250", Options{Decimal: Comma}, "[n:1.250]"},
		{"Arabic marks", numbers + "a;١٬٢٣٤٫٥", Options{}, "[n:1234.5]"},
		{"no mark is known", numbers + "a;1.250", Options{},
			"f:2: fields.n: can be read in two ways: pass --decimal point or --decimal comma"},
		{"a word is not quoted", numbers + "a;4 Swordfish", Options{},
			"f:2: fields.n: not a plain number: remove the letters and signs"},
		{"text stays", "login;fields.t;fields.x\na;1.250;03/04/2027", Options{Decimal: Comma}, "[t:1.250 x:03/04/2027]"},
		{"a workbook", book(false, 46086), Options{Decimal: Comma}, "[d:2026-03-05 n:1.234 t:12345]"},
		{"a workbook from 1904", book(true, 44624), Options{}, "[d:2026-03-05 n:1.234 t:12345]"},
		{"twice", "login;fields.n;fields.N\na;1;2", Options{},
			"f:1: fields.n: the header has this column twice: remove or rename one of them"},
	} {
		if got := readOwn(t, c.data, c.options); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}
