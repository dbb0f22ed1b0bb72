package pack

import (
	"encoding/hex"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// table describes one file.
type table struct {
	name    string // without the extension
	row     reflect.Type
	maxRows int
	columns []column
}

type column struct {
	name             string
	index            []int
	required, secret bool
}

var tables = []*table{
	describe[Branch]("branch", 1),
	describe[Customer]("customers", MaxRows),
	describe[Account]("accounts", MaxRows),
	describe[Plan]("plans", MaxRows),
	describe[Subscription]("subscriptions", MaxRows),
	describe[PastState]("service_history", MaxHistoryRows),
	describe[Access]("access", MaxRows),
	describe[NAS]("nas", MaxRows),
	describe[Invoice]("invoices", MaxHistoryRows),
	describe[Payment]("payments", MaxHistoryRows),
	describe[Charge]("charges", MaxHistoryRows),
	describe[Session]("sessions", MaxHistoryRows),
	describe[Ticket]("tickets", MaxRows),
	describe[Equipment]("equipment", MaxRows),
	describe[BankAccount]("bank_accounts", MaxRows),
	describe[Problem]("problems", MaxHistoryRows),
}

func describe[T Row](name string, maxRows int) *table {
	t := &table{name: name, row: reflect.TypeFor[T](), maxRows: maxRows}
	for _, f := range reflect.VisibleFields(t.row) {
		tag := strings.Split(f.Tag.Get("csv"), ",")
		if tag[0] != "" && tag[0] != "-" {
			t.columns = append(t.columns, column{tag[0], f.Index, slices.Contains(tag[1:], "required"), slices.Contains(tag[1:], "secret")})
		}
	}
	t.columns = append(t.columns[1:], t.columns[0]) // source comes last
	return t
}

func tableOf[T Row]() *table {
	row := reflect.TypeFor[T]()
	return tables[slices.IndexFunc(tables, func(t *table) bool { return t.row == row })]
}

// Tables lists the names of a package's tables.
func Tables() (names []string) {
	for _, t := range tables {
		names = append(names, t.name)
	}
	return names
}

// FileOf returns the name of the file that holds rows of type T, such as accounts.csv.
func FileOf[T Row]() string { return tableOf[T]().name + ".csv" }

func (t *table) header() []string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.name
	}
	return names
}

// fields returns a pointer to the field of each column.
func (t *table) fields(row reflect.Value) []any {
	pointers := make([]any, len(t.columns))
	for i, c := range t.columns {
		pointers[i] = row.FieldByIndex(c.index).Addr().Interface()
	}
	return pointers
}

// hexPrefix begins a cell that is written in hexadecimal, because CSV or a spreadsheet would change its bytes.
const hexPrefix = "{hex}"

// innerFormula finds a formula after a character at which Excel splits cells in some locales.
var innerFormula = regexp.MustCompile(`[;\t\n][ "]*[-=+@]`)

func startsFormula(s string) bool { return s != "" && strings.IndexByte("=+-@", s[0]) >= 0 }

// escape makes a cell that unescape turns back into the same text, and that no spreadsheet takes for a formula.
func escape(s string, secret bool) string {
	if s == "" {
		return s
	}
	plain, splits := true, false
	for _, c := range s {
		splits = splits || c == ';' || c == '\t' || c == '\n'
		if c == utf8.RuneError || unicode.IsControl(c) && (secret || c != '\n' && c != '\t') {
			plain = false
		}
	}
	if !plain && !secret {
		s = strings.ReplaceAll(strings.ToValidUTF8(s, "\ufffd"), "\x00", "\ufffd")
	}
	switch {
	case !plain, s[0] == '\'', s[0] == ' ', strings.HasPrefix(s, hexPrefix), secret && startsFormula(s), splits && innerFormula.MatchString(s):
		return hexPrefix + hex.EncodeToString([]byte(s))
	case startsFormula(s):
		return "'" + s
	}
	return s
}

// unhex decodes a cell that begins with hexPrefix. Only a secret may be other than text.
func unhex(cell string, secret bool) (string, bool) {
	digits, has := strings.CutPrefix(cell, hexPrefix)
	if !has {
		return cell, true
	}
	b, err := hex.DecodeString(digits)
	return string(b), err == nil && (secret || isText(string(b)))
}

func isText(s string) bool { return utf8.ValidString(s) && strings.IndexByte(s, 0) < 0 }
