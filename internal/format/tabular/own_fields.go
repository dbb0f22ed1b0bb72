package tabular

import (
	"errors"
	"strings"
	"time"
)

const fieldPrefix = "fields."

// The kinds of own fields whose cells are not taken as they are.
const (
	kindNumber = "number"
	kindDate   = "date"
)

// OwnField is what a reader needs of the definition of one of the operator's own fields.
type OwnField struct{ Key, Kind string }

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

// HasOwnFields reports whether the file has a column of an own field.
func (r *Reader) HasOwnFields() bool {
	for i := range r.header.cells {
		if r.fieldKey(i) != "" {
			return true
		}
	}
	return false
}

// SetOwnFields has the own fields for numbers and dates read like the schema's columns. Call it once, before the first
// row. Without it, all own fields are read as text.
func (r *Reader) SetOwnFields(fields []OwnField) error {
	r.kinds = map[string]string{}
	for _, f := range fields {
		if f.Kind == kindNumber || f.Kind == kindDate {
			r.kinds[f.Key] = f.Kind
		}
	}
	for i := range r.header.cells {
		key := r.fieldKey(i)
		if r.kinds[key] == "" {
			continue
		}
		if r.Has(fieldPrefix + key) {
			return r.located(&Error{Line: r.header.line, Column: fieldPrefix + key,
				What: "the header has this column twice", Remedy: "remove or rename one of them"})
		}
		r.header.index[fieldPrefix+key] = i
	}
	return nil
}

// OwnValues returns the values of the columns fields.KEY by key, or nil if there is none. It leaves out empty cells, and
// those for which it returns an error of OwnValue.
func (r *Row) OwnValues() (_ *map[string]string, refused []*Error) {
	var values map[string]string
	for i := range min(len(r.cells), len(r.reader.header.cells)) {
		key := r.reader.fieldKey(i)
		if key == "" {
			continue
		}
		value := Clean(r.cells[i])
		if r.reader.kinds[key] != "" {
			var bad *Error
			if value, bad = r.OwnValue(fieldPrefix+key, key); bad != nil {
				refused = append(refused, bad)
			}
		} else if book := r.reader.book; r.reader.kinds == nil && book != nil && book.from1904 {
			r.warnOf1904(value)
		}
		if value == "" {
			continue
		}
		if values == nil {
			values = map[string]string{}
		}
		values[key] = strings.Clone(value)
	}
	if values == nil {
		return nil, refused
	}
	return new(values), refused
}

func (r *Row) warnOf1904(value string) {
	if len(value) == 5 && allDigits(value) {
		r.reader.warn("1904", &Error{Line: r.Line, Value: value, Remedy: "if it is a date, save the sheet as CSV",
			What: "would be four years early in an own field for dates, because the workbook counts days from 1904"})
	}
}

// OwnValue reads a column as the own field with a key. It returns a number as Decimal does, and a date as 2026-12-31.
// The error names the field, and does not quote the value, which may be personal.
func (r *Row) OwnValue(column, key string) (string, *Error) {
	value := r.Text(column)
	var err error
	switch r.reader.kinds[key] {
	case kindNumber:
		value, err = r.Decimal(column)
	case kindDate:
		if value == "" || strings.HasPrefix(value, "0000-00-00") { // MySQL's empty date
			return "", nil
		}
		var day time.Time
		day, err = r.Date(column)
		value = day.Format(time.DateOnly)
	}
	bad, refused := errors.AsType[*Error](err)
	if !refused {
		return value, nil
	}
	bad.Column, bad.Value, bad.What = fieldPrefix+key, "", strings.TrimPrefix(bad.What, "is ")
	switch { // these remedies repeat the value
	case strings.HasPrefix(bad.Remedy, "pass --decimal"):
		bad.Remedy = "pass --decimal point or --decimal comma"
	case strings.HasPrefix(bad.Remedy, "remove "):
		bad.Remedy = "remove the letters and signs"
	}
	return "", bad
}
