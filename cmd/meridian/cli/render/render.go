// Package render prints the APIs' JSON responses for a person at a terminal.
//
// An object becomes a list of fields and an array of objects becomes a table, so a new route needs no
// code here. Money is shown as a decimal, times in one zone, and control characters as escapes. The
// layout is not an interface: programs read the JSON.
package render

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Options adjust the layout. The zero value shows every field, with times in the local zone.
type Options struct {
	Zone    *time.Location
	Columns []string // JSON keys of the outermost tables' columns, in order; nil means all
	Hide    []string // JSON keys to leave out at every level
}

// maxCell is the widest text of several words that a table keeps in a column. A longer one goes on a
// line of its own below the row.
const maxCell = 60

var number = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

// JSON writes a response as fields and tables. It writes nothing if text is not valid JSON.
func JSON(w io.Writer, text string, o Options) error {
	v, err := parse(text)
	if err != nil {
		return err
	}
	if o.Zone == nil {
		o.Zone = time.Local
	}
	p := &printer{Options: o}
	top, isObject := v.(object)
	if !isObject {
		top = object{{"items", v}}
	}
	if list, ok := onlyList(top); ok {
		p.table("", list, false, p.Columns)
	} else {
		p.record("", p.flatten(top, "", false), p.Columns)
	}
	if p.out.Len() == 0 {
		p.line("(none)")
	}
	_, err = io.WriteString(w, p.out.String())
	return err
}

// onlyList finds the rows of a response that holds one list of objects and at most a page cursor.
func onlyList(o object) ([]any, bool) {
	o = slices.DeleteFunc(slices.Clone(o), func(f field) bool { return f.key == "next" })
	if len(o) != 1 {
		return nil, false
	}
	list, ok := o[0].value.([]any)
	return list, ok && allObjects(list)
}

func allObjects(list []any) bool {
	return !slices.ContainsFunc(list, func(v any) bool { _, ok := v.(object); return !ok })
}

type printer struct {
	Options
	out strings.Builder
}

func (p *printer) line(text string) { p.out.WriteString(strings.TrimRight(text, " ") + "\n") }

// part is one non-empty field of an object: lines of text, or the rows of a table.
type part struct {
	key     string
	lines   []string
	rows    []any
	isMoney bool
}

// flatten lists an object's fields. The fields of a nested object get its key as a prefix.
func (p *printer) flatten(o object, prefix string, isMoney bool) []part {
	isMoney = countsMoney(o, isMoney)
	var parts []part
	for _, f := range o {
		if slices.Contains(p.Hide, f.key) {
			continue
		}
		parts = append(parts, p.parts(prefix, f, isMoney)...)
	}
	return parts
}

func (p *printer) parts(prefix string, f field, isMoney bool) []part {
	key := prefix + f.key
	switch v := f.value.(type) {
	case object:
		return p.flatten(v, key+"_", isMoney)
	case []any:
		if len(v) > 0 && allObjects(v) {
			return []part{{key: key, rows: v, isMoney: isMoney}}
		}
		return p.list(prefix, f.key, v, isMoney)
	}
	if text := p.scalar(f.key, f.value, isMoney); text != "" {
		return []part{{key: key, lines: []string{text}}}
	}
	return nil
}

// list joins single words with commas and gives each sentence its own line.
func (p *printer) list(prefix, key string, items []any, isMoney bool) []part {
	var lines []string
	var nested []part
	for _, item := range items {
		for _, x := range p.parts(prefix, field{key, item}, isMoney) {
			if x.key == prefix+key && x.rows == nil {
				lines = append(lines, x.lines...)
			} else {
				nested = append(nested, x)
			}
		}
	}
	if len(lines) == 0 {
		return nested
	}
	if !strings.Contains(strings.Join(lines, ""), " ") {
		lines = []string{strings.Join(lines, ", ")}
	}
	return append(nested, part{key: prefix + key, lines: lines})
}

// record prints text fields with aligned values, then each table under its name.
func (p *printer) record(indent string, parts []part, columns []string) {
	widest := 0
	for _, x := range parts {
		if x.rows == nil {
			widest = max(widest, width(label(x.key))+1)
		}
	}
	for _, x := range parts {
		name := label(x.key) + ":"
		for _, text := range x.lines {
			p.line(indent + name + strings.Repeat(" ", widest-width(name)+2) + text)
			name = ""
		}
	}
	for _, x := range parts {
		if x.rows == nil {
			continue
		}
		if indent == "" && p.out.Len() > 0 {
			p.line("")
		}
		p.line(indent + label(x.key) + ":")
		p.table(indent+"  ", x.rows, x.isMoney, columns)
	}
}

// column is a table's column. Numbers are aligned to the right.
type column struct {
	key     string
	width   int
	numeric bool
}

// row holds the texts of a table's row by key, and the fields that go below it.
type row struct {
	cells map[string]string
	below []part
}

func (p *printer) table(indent string, items []any, isMoney bool, only []string) {
	rows := make([]row, len(items))
	var keys []string
	for i, item := range items {
		o, _ := item.(object)
		rows[i].cells = map[string]string{}
		for _, x := range p.flatten(o, "", isMoney) {
			switch {
			case only != nil && !slices.Contains(only, x.key):
			case len(x.lines) != 1 || width(x.lines[0]) > maxCell && strings.Contains(x.lines[0], " "):
				rows[i].below = append(rows[i].below, x)
			default:
				rows[i].cells[x.key] = x.lines[0]
				if !slices.Contains(keys, x.key) {
					keys = append(keys, x.key)
				}
			}
		}
	}
	if only != nil {
		keys = slices.DeleteFunc(slices.Clone(only), func(key string) bool { return !slices.Contains(keys, key) })
	}
	columns := measure(keys, rows)
	p.cells(indent, columns, heading)
	for _, r := range rows {
		p.cells(indent, columns, func(key string) string { return r.cells[key] })
		p.record(indent+"    ", r.below, nil)
	}
}

func heading(key string) string { return strings.ToUpper(label(key)) }

func measure(keys []string, rows []row) []column {
	columns := make([]column, len(keys))
	for i, key := range keys {
		c := column{key: key, width: width(heading(key)), numeric: true}
		for _, r := range rows {
			if text, ok := r.cells[key]; ok {
				c.width, c.numeric = max(c.width, width(text)), c.numeric && number.MatchString(text)
			}
		}
		columns[i] = c
	}
	return columns
}

func (p *printer) cells(indent string, columns []column, text func(key string) string) {
	if len(columns) == 0 {
		return
	}
	cells := make([]string, len(columns))
	for i, c := range columns {
		cell := text(c.key)
		if cell == "" {
			cell = "-"
		}
		if pad := strings.Repeat(" ", max(c.width-width(cell), 0)); c.numeric {
			cells[i] = pad + cell
		} else {
			cells[i] = cell + pad
		}
	}
	p.line(indent + strings.Join(cells, "  "))
}
