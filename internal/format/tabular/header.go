package tabular

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// header is a row seen as the names of columns.
type header struct {
	record
	index    map[string]int // position by Column.Name
	missing  []string       // required columns that it lacks
	widest   record         // the row above it that has the most cells filled
	repeated string         // a column that it has twice
}

// headerKey keeps what matters of a column's name: its letters and digits, in lower case.
func headerKey(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, norm.NFKC.String(name))
}

func (r *Reader) asHeader(rec record) header {
	h := header{record: rec, index: map[string]int{}}
	if r.schema.anyColumns {
		h.index = wordCells(rec.cells)
		return h
	}
	positions := map[string][]int{}
	for i, cell := range rec.cells {
		key := headerKey(cell)
		positions[key] = append(positions[key], i)
	}
	for _, c := range r.schema.Columns {
		at := positions[headerKey(c.Name)]
		if len(at) == 0 {
			for _, alias := range c.Aliases {
				at = append(at, positions[headerKey(alias)]...)
			}
			slices.Sort(at)
			at = slices.Compact(at)
		}
		if len(at) == 0 && c.Money {
			at = withCurrency(rec.cells, &c)
		}
		if len(at) > 1 {
			h.repeated = c.Name
		}
		if len(at) > 0 {
			h.index[c.Name] = at[0]
		} else if c.Required {
			h.missing = append(h.missing, c.Name)
		}
	}
	return h
}

func (h *header) complete() bool { return len(h.index) > 0 && len(h.missing) == 0 }

func (h *header) score() int {
	if h.complete() {
		return MaxColumns + len(h.index)
	}
	return len(h.index)
}

// findHeader returns the first row that names all required columns and at least two columns, or else the row that comes
// closest. It also returns the rows that it read beyond that one, and the error that ended its reading.
func (r *Reader) findHeader(src source) (best header, below []record, err error) {
	var widest record
	for seen := 0; seen <= MaxTitleRows; {
		rec, err := src.next()
		if err != nil {
			return best, below, err
		}
		if rec.comment || blank(rec.cells) {
			continue
		}
		seen++
		below = append(below, rec)
		if h := r.asHeader(rec); best.cells == nil || h.score() > best.score() {
			best, below = h, nil
			best.widest = widest
		}
		if filled(rec.cells) > filled(widest.cells) {
			widest = rec
		}
		if best.complete() && len(best.index) >= min(2, len(r.schema.Columns)) && !r.schema.anyColumns {
			break
		}
	}
	return best, below, nil
}

// readHeader finds the header and checks its columns.
func (r *Reader) readHeader() error {
	r.header, r.ahead, r.end = r.findHeader(r.src)
	h := &r.header
	switch {
	case !h.complete() && r.end != nil && !errors.Is(r.end, io.EOF):
		return r.end
	case h.cells == nil:
		return &Error{What: "the file is empty", Remedy: "write a header row with the columns " + r.columnNames() + ", then the data"}
	case len(h.index) == 0:
		remedy := "add a header row with the columns " + r.columnNames()
		if r.book == nil {
			remedy += "; if the file has one, pass --separator or --encoding"
		}
		return &Error{Line: h.line, What: "no header row was found", Remedy: remedy}
	case !h.complete():
		return &Error{
			Line: h.line, What: "the header has no column " + strings.Join(h.missing, " and no column ") +
				r.foundHeaders(), Remedy: "add or rename it; the columns are " + r.columnNames(),
		}
	case h.repeated != "":
		return &Error{Line: h.line, Column: h.repeated, What: "the header has this column twice", Remedy: "remove or rename one of them"}
	case h.err != nil:
		return h.err
	}
	if filled(h.widest.cells) >= max(filled(h.cells)-1, 2) {
		r.warn("title", &Error{
			Line:   h.widest.line,
			What:   fmt.Sprintf("rows above the header in line %d were skipped, though this one looks like data", h.line),
			Remedy: "if it is, move the header to the top",
		})
	}
	r.names, r.currencies = make([]string, len(h.cells)), map[string]string{}
	for name, i := range h.index {
		r.names[i] = name
		if slices.ContainsFunc(r.schema.Columns, func(c Column) bool { return c.Name == name && c.Money }) {
			_, r.currencies[name] = cutCurrency(h.cells[i])
		}
	}
	r.padded = r.book == nil && len(h.cells) > 1 && !slices.ContainsFunc(h.cells[1:], func(c string) bool { return c != "" && c[0] != ' ' })
	r.padded = r.padded && !blank(h.cells[1:])
	return r.checkOtherColumns()
}

// foundHeaders lists the header's cells for a message. A row with just one known name may be data, so it is not quoted
// from a file that holds secrets.
func (r *Reader) foundHeaders() string {
	const most = 20
	if r.secret && len(r.header.index) < 2 {
		return ""
	}
	var found []string
	for _, cell := range r.header.cells {
		if cell, _, _ = strings.Cut(Clean(cell), "\n"); cell != "" {
			found = append(found, fmt.Sprintf("%q", shorten(cell)))
		}
	}
	if n := len(found); n > most {
		found = append(found[:most], fmt.Sprintf("and %d more", n-most))
	}
	return " (it has " + strings.Join(found, ", ") + ")"
}

// checkOtherColumns warns of the columns that are ignored. One that looks like a misspelling of an absent column is an
// error: ignoring it would change the result.
func (r *Reader) checkOtherColumns() error {
	var ignored []string
	for i, cell := range r.header.cells {
		if cell = Clean(cell); cell == "" {
			continue
		}
		if r.width = i + 1; r.names[i] != "" || r.fieldKey(i) != "" {
			continue
		}
		withoutUnit, _, _ := strings.Cut(strings.NewReplacer("[", "(", "（", "(").Replace(cell), "(")
		for _, c := range r.schema.Columns {
			key, written := headerKey(c.Name), headerKey(cell)
			misspelt := !r.Has(c.Name) && (headerKey(withoutUnit) == key || oneEditApart(written, key))
			hasPart := func(part string) bool { return strings.Contains(written, part) }
			if misspelt || slices.ContainsFunc(strings.Fields(c.Resembles), hasPart) {
				return &Error{Line: r.header.line, Value: shorten(cell), What: "is not a column, but resembles " + c.Name,
					Remedy: "rename it to " + c.Name + ", or to something else to have it ignored"}
			}
		}
		ignored = append(ignored, fmt.Sprintf("%q", shorten(cell)))
	}
	if n := len(ignored); n > 0 {
		if n > 20 {
			ignored = append(ignored[:20], fmt.Sprintf("and %d more", n-20))
		}
		r.warn("columns", &Error{
			Line: r.header.line, What: "ignored columns " + strings.Join(ignored, ", "),
			Remedy: "the known columns are " + r.columnNames(),
		})
	}
	return nil
}

// oneEditApart reports whether one letter added, dropped, changed or swapped with the next turns a into b. Short words
// never are: too many of them are neighbours.
func oneEditApart(a, b string) bool {
	if len(b) < 5 {
		return false
	}
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

func (r *Reader) columnNames() string {
	names := make([]string, len(r.schema.Columns))
	for i, c := range r.schema.Columns {
		names[i] = c.Name
	}
	return strings.Join(names, ", ")
}

func filled(cells []string) (n int) {
	for _, cell := range cells {
		if Clean(cell) != "" {
			n++
		}
	}
	return n
}

func blank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(c string) bool { return Clean(c) != "" })
}
