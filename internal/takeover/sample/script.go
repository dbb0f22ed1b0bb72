package sample

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding/charmap"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// script writes SQL for an empty database. Its tables have the old system's names and kinds of columns, but only the
// columns that matter to a migration. It drops nothing, so it fails on a database that is in use.
type script struct {
	*branch
	out      *bufio.Writer // keeps the first error
	postgres bool
	charset  string
	flushes  []func()
}

// expression is SQL that is not quoted.
type expression string

func asSQL(postgres bool, write func(*script)) func(io.Writer, *branch) error {
	return func(w io.Writer, b *branch) error {
		s := &script{branch: b, out: bufio.NewWriter(w), postgres: postgres, charset: "utf8mb4"}
		if s.printf("-- An invented branch, for an empty database.\n"); !postgres {
			s.printf("SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = 'NO_BACKSLASH_ESCAPES,STRICT_ALL_TABLES';\n")
		}
		write(s)
		for _, flush := range s.flushes {
			flush()
		}
		return s.out.Flush()
	}
}

func (s *script) printf(format string, args ...any) { _, _ = fmt.Fprintf(s.out, format, args...) }

// inserter adds a row. Columns beyond its values get their defaults.
type inserter func(values ...any)

// table creates a table. A column without a type is text.
func (s *script) table(name, definition string) inserter {
	columns := strings.Split(definition, ", ")
	for i, c := range columns {
		if !strings.Contains(c, " ") {
			columns[i] += " varchar(253)"
		}
	}
	if definition = strings.Join(columns, ", "); s.postgres {
		s.printf("CREATE TABLE %s (%s);\n", name, strings.NewReplacer(" datetime", " timestamptz", "varchar(15)", "inet").Replace(definition))
	} else {
		s.printf("CREATE TABLE %s (%s) DEFAULT CHARSET=%s;\n", name, definition, s.charset)
	}
	var names, rows []string
	for _, c := range columns {
		names = append(names, strings.Fields(c)[0])
	}
	flush := func() {
		if len(rows) > 0 {
			s.printf("INSERT INTO %s (%s) VALUES\n(%s);\n", name, strings.Join(names, ", "), strings.Join(rows, "),\n("))
		}
		rows = rows[:0]
	}
	s.flushes = append(s.flushes, flush)
	return func(values ...any) {
		cells := slices.Repeat([]string{"DEFAULT"}, len(columns))
		for i, v := range values {
			cells[i] = s.literal(v, columns[i])
		}
		if rows = append(rows, strings.Join(cells, ",")); len(rows) == 1000 {
			flush()
		}
	}
}

func (s *script) literal(value any, column string) string {
	switch v := value.(type) {
	case nil:
		return "DEFAULT"
	case string:
		if s.charset == "latin1" && windows1251(v) != v {
			return fmt.Sprintf("X'%X'", windows1251(v))
		}
		return "'" + strings.ReplaceAll(v, "'", "''") + "'"
	case time.Time:
		switch kind := strings.Fields(column)[1]; {
		case kind == "int":
			return fmt.Sprint(max(v.Unix(), 0))
		case v.IsZero() && kind == "date":
			return "'0000-00-00'"
		case v.IsZero():
			return "NULL"
		case s.postgres:
			return v.Format("'" + time.RFC3339 + "'")
		case kind == "timestamp":
			return v.UTC().Format("'" + time.DateTime + "'")
		default:
			return v.Format("'" + map[string]string{"date": time.DateOnly, "time": time.TimeOnly, "datetime": time.DateTime}[kind] + "'")
		}
	}
	return fmt.Sprint(value)
}

// windows1251 leaves text that does not fit as UTF-8.
func windows1251(text string) string {
	if encoded, err := charmap.Windows1251.NewEncoder().String(text); err == nil {
		return encoded
	}
	return text
}

func ipNumber(address string) uint32 {
	if address == "" {
		return 0
	}
	return binary.BigEndian.Uint32(netip.MustParseAddr(address).AsSlice())
}

func employeeID(name string) int { return 1 + slices.Index(employees(), name) }

// movement is a payment or a charge, with the balance before it.
type movement struct {
	payment        *pack.Payment
	charge         *pack.Charge
	at             time.Time
	before, change money.Amount
}

func (s *subscriber) movements() (list []movement) {
	for _, p := range s.payments {
		list = append(list, movement{payment: &p, at: p.Time, change: p.Amount})
		if p.Account != s.ID {
			list[len(list)-1].change = 0
		}
	}
	for _, c := range s.charges {
		list = append(list, movement{charge: &c, at: c.Time, change: -c.Amount})
	}
	slices.SortStableFunc(list, func(a, b movement) int { return a.at.Compare(b.at) })
	for i := 1; i < len(list); i++ {
		list[i].before = list[i-1].before + list[i-1].change
	}
	return list
}
