package tabular

import (
	"strings"
)

const fieldPrefix = "fields."

// fieldKey returns the key of the own field in a column, or "".
func (r *Reader) fieldKey(column int) string {
	if !r.schema.OwnFields || r.names[column] != "" {
		return ""
	}
	if key, has := strings.CutPrefix(strings.ToLower(Clean(r.header.cells[column])), fieldPrefix); has {
		return key
	}
	return ""
}

// OwnFields returns the filled cells of the operator's own fields by key, or nil if there is none.
func (r *Row) OwnFields() *map[string]string {
	var cells map[string]string
	for i := range min(len(r.cells), len(r.reader.header.cells)) {
		if key := r.reader.fieldKey(i); key != "" && Clean(r.cells[i]) != "" {
			if cells == nil {
				cells = map[string]string{}
			}
			cells[key] = strings.Clone(Clean(r.cells[i]))
			if book := r.reader.book; book != nil && book.from1904 && len(cells[key]) == 5 && allDigits(cells[key]) {
				r.reader.warn("1904", &Error{Line: r.Line, Value: cells[key],
					Remedy: "if it is a date, save the sheet as CSV",
					What:   "would be four years early in an own field for dates, because the workbook counts days from 1904"})
			}
		}
	}
	if cells == nil {
		return nil
	}
	return new(cells)
}
