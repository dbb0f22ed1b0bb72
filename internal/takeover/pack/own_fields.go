package pack

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/klauspost/compress/flate"

	"meridian/internal/format/tabular"
)

// OwnPrefix begins the name of a column that holds one of the operator's own fields.
const OwnPrefix = "fields."

// OwnKey returns the key of the own field that a column's name stands for, or "".
func OwnKey(name string) string {
	if key, has := strings.CutPrefix(strings.ToLower(name), OwnPrefix); has {
		return key
	}
	return ""
}

// ownFieldsOf returns where a row keeps its own fields, or nil if its table has none.
func ownFieldsOf(row any) **map[string]string {
	switch r := row.(type) {
	case *Customer:
		return &r.Fields
	case *Subscription:
		return &r.Fields
	}
	return nil
}

// badFieldsOf is ownFieldsOf for the fields that cannot be read.
func badFieldsOf(row any) **[]RowError {
	switch r := row.(type) {
	case *Customer:
		return &r.BadFields
	case *Subscription:
		return &r.BadFields
	}
	return nil
}

// fillOwnFields reads the columns fields.KEY, and those that a mapping names as own fields.
func (s *scan) fillOwnFields(row *tabular.Row) {
	values, refused := row.OwnValues()
	for key, cell := range *cmp.Or(values, new(map[string]string)) {
		if text, ok := unhex(cell, false); ok {
			cell = text
		}
		OwnField{s.own, key}.Set(cell)
	}
	if s.mapped != nil {
		for field, from := range s.mapped.layout {
			key := OwnKey(field)
			if key == "" {
				continue
			}
			value, bad := row.OwnValue(from[0].Header, key)
			if bad != nil {
				refused = append(refused, bad)
			}
			OwnField{s.own, key}.Set(value)
		}
	}
	if len(refused) == 0 {
		return
	}
	var list []RowError
	for _, bad := range refused {
		list = append(list, *rowError(bad))
	}
	slices.SortFunc(list, func(a, b RowError) int { return cmp.Compare(a.Column, b.Column) })
	*s.badOwn = &list
}

// OwnField is one own field of a row.
type OwnField struct {
	fields **map[string]string
	key    string
}

// Set stores a value, unless it is empty.
func (f OwnField) Set(value string) {
	if value == "" {
		return
	}
	if *f.fields == nil {
		*f.fields = &map[string]string{}
	}
	(**f.fields)[f.key] = strings.Clone(value)
}

// appendOwnFields appends a cell for each key that the table has had so far.
func (s *spool) appendOwnFields(line []byte) []byte {
	own := ownFieldsOf(s.row)
	if own == nil || *own == nil {
		return line
	}
	values := **own
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if !slices.Contains(s.ownKeys, key) {
			s.ownKeys = append(s.ownKeys, key)
		}
	}
	for _, key := range s.ownKeys {
		line = appendQuoted(append(line, ','), escape(values[key], false))
	}
	return line
}

// widen writes a table again with a column for each own field. Their keys are known only after the last row.
func (w *Writer) widen(t *table, narrow *spool) (*spool, error) {
	defer func() { _ = narrow.file.Close() }() // its content is no longer needed
	if err := narrow.flush(); err != nil {
		return nil, err
	}
	header := t.header()
	for _, key := range narrow.ownKeys {
		header = append(header, OwnPrefix+key)
	}
	wide, err := w.newSpool(t, header)
	if err != nil {
		return nil, err
	}
	wide.rows = narrow.rows
	r := csv.NewReader(flate.NewReader(io.NewSectionReader(narrow.file, 0, math.MaxInt64)))
	r.FieldsPerRecord = -1
	if _, err := r.Read(); err != nil {
		return nil, err
	}
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return wide, nil
		}
		if err != nil {
			return nil, err
		}
		cells = append(cells, make([]string, len(header)-len(cells))...)
		if err := wide.write(appendLine(nil, cells)); err != nil {
			return nil, err
		}
	}
}
