package pack

import (
	"bufio"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// RowError is one row that cannot be read. The rows after it are not affected.
type RowError struct {
	File   string
	Line   int
	Column string // empty if the whole row is malformed
	What   string // quotes the value, unless it is a secret
	Remedy string
}

// Error formats the problem as `file:line: column: what: remedy`.
func (e *RowError) Error() string {
	return (&tabular.Error{File: e.File, Line: e.Line, Column: e.Column, What: e.What, Remedy: e.Remedy}).Error()
}

// origin lets generic code reach the embedded Origin.
func (o *Origin) origin() *Origin { return o }

// Rows streams a table. A missing file has no rows. A *RowError is one bad row: it comes with the cells that could be
// read, and the sequence goes on. Any other error ends it.
func Rows[T Row](ctx context.Context, p *Package) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		t := tableOf[T]()
		file, has := p.files[t]
		if !has {
			return
		}
		var row, zero T
		origin := any(&row).(interface{ origin() *Origin }).origin()
		s := scan{p: p, table: t, file: file.name, fields: t.fields(reflect.ValueOf(&row).Elem())}
		s.own, s.badOwn = ownFieldsOf(&row), badFieldsOf(&row)
		if file.layout != nil {
			var err error
			if s.mapped, err = p.newMapped(ctx, file.layout, &row); err != nil {
				yield(zero, err)
				return
			}
		}
		s.emit = func(line int, bad *RowError) bool {
			origin.File, origin.Line = file.name, line
			bad = cmp.Or(bad, p.checkCurrency(&row))
			read := row
			if row = zero; bad == nil {
				return yield(read, nil)
			}
			bad.File, bad.Line = file.name, line
			return yield(read, bad)
		}
		if err := s.run(ctx, file); err != nil {
			yield(zero, err)
		}
	}
}

// scan is one pass over a file. It fills fields and calls emit, until emit returns false.
type scan struct {
	p      *Package
	table  *table
	file   string
	fields []any
	emit   func(line int, bad *RowError) bool
	rows   int
	own    **map[string]string // the row's own fields; nil in a table without any
	badOwn **[]RowError        // those that cannot be read
	mapped *mapped             // nil for a file in the package's own format
}

func (s *scan) run(ctx context.Context, file entry) error {
	in, err := file.open()
	if err != nil {
		return fmt.Errorf("read %s: %w", s.file, err)
	}
	defer func() { _ = in.Close() }() // it was only read
	if file.sealed {
		return s.sealed(ctx, in)
	}
	err = s.edited(ctx, in, file.sheet)
	if e, ok := errors.AsType[*tabular.Error](err); ok {
		e.Remedy = remedy(e.Remedy)
	}
	return err
}

func (s *scan) count() error {
	if s.rows++; s.rows > s.table.maxRows {
		return fmt.Errorf("%s has too many rows: the limit is %d", s.file, s.table.maxRows)
	}
	return nil
}

// rowLimit fails when one row has taken too much, which encoding/csv does not check.
type rowLimit struct {
	io.Reader
	taken int
}

func (r *rowLimit) Read(b []byte) (int, error) {
	if r.taken > 2*tabular.MaxRowBytes {
		return 0, fmt.Errorf("a row is longer than %d bytes", tabular.MaxRowBytes)
	}
	n, err := r.Reader.Read(b)
	r.taken += n
	return n, err
}

// sealed reads what Writer wrote, so it detects and cleans nothing.
func (s *scan) sealed(ctx context.Context, in io.Reader) error {
	limit := &rowLimit{Reader: in}
	r := csv.NewReader(bufio.NewReaderSize(limit, 64<<10))
	header, err := r.Read()
	if err != nil {
		return fmt.Errorf("read %s: %w", s.file, err)
	}
	header[0] = strings.TrimPrefix(header[0], byteOrderMark)
	columns := slices.Clone(s.table.columns)
	for _, name := range header {
		if s.own != nil && OwnKey(name) != "" {
			columns = append(columns, column{name: name})
			s.fields = append(s.fields, OwnField{s.own, OwnKey(name)})
		}
	}
	positions := make([]int, len(columns))
	for i, c := range columns {
		positions[i] = slices.Index(header, c.name)
	}
	for r.ReuseRecord = true; ctx.Err() == nil; {
		limit.taken = 0
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("%s is damaged (%w): copy the package again", s.file, err)
		}
		if err := s.count(); err != nil {
			return err
		}
		var bad *RowError
		for i, at := range positions {
			c := &columns[i]
			switch empty := at < 0 || cells[at] == ""; {
			case empty && c.required && bad == nil:
				bad = emptyCell(c.name)
			case !empty && !parseSealed(s.fields[i], cells[at], c) && bad == nil:
				bad = &RowError{Column: c.name, What: "is malformed", Remedy: "extract the package again"}
			}
		}
		if line, _ := r.FieldPos(0); !s.emit(line, bad) {
			return nil
		}
	}
	return ctx.Err()
}

func emptyCell(column string) *RowError {
	return &RowError{Column: column, What: "is empty", Remedy: "fill it in"}
}

func parseSealed(field any, cell string, c *column) (ok bool) {
	var err error
	switch v := field.(type) {
	case OwnField:
		var text string
		if !parseSealed(&text, cell, c) {
			return false
		}
		v.Set(text)
	case *string:
		if !isText(cell) {
			return false
		}
		text, ok := unhex(strings.TrimPrefix(cell, "'"), c.secret)
		if !ok {
			return false
		}
		*v, err = Normal(c.name, text)
	case *bool:
		*v = cell == "yes"
		return *v
	case *int64:
		*v, err = strconv.ParseInt(cell, 10, 64)
	case *money.Amount:
		*v, err = money.Parse(cell)
	case **money.Amount:
		*v = new(money.Amount)
		**v, err = money.Parse(cell)
	case *time.Time:
		*v, err = time.Parse(time.RFC3339, cell)
		*v = v.UTC()
	}
	return err == nil
}

// edited reads a file that a person or another program wrote.
func (s *scan) edited(ctx context.Context, in io.Reader, sheet string) error {
	var schema tabular.Schema
	for i, c := range s.table.columns {
		_, amount := s.fields[i].(*money.Amount)
		_, optional := s.fields[i].(**money.Amount)
		schema.Columns = append(schema.Columns, tabular.Column{Name: c.name, Required: c.required, Secret: c.secret, Money: amount || optional})
	}
	if s.mapped != nil {
		schema = s.mapped.layout.schema()
		schema.Empty = s.p.empty
	}
	schema.OwnFields = s.own != nil
	options := s.p.options()
	options.Sheet = sheet
	r, err := tabular.Open(ctx, s.file, in, schema, options)
	if err != nil {
		return err
	}
	s.p.noteUnread(s.file, r)
	defer func() {
		for _, w := range r.Warnings() {
			w.Remedy = remedy(w.Remedy)
			s.p.warn(w.Error())
		}
		_ = r.Close() // it only removes temporary files
	}()
	if err := r.SetOwnFields(s.p.OwnFields); err != nil {
		return err
	}
	for row, err := range r.Rows() {
		if err == nil {
			err = s.count()
		}
		if err != nil {
			return err
		}
		if s.mapped != nil && s.mapped.skips(row) {
			continue
		}
		if !s.emit(row.Line, s.fill(row)) {
			break
		}
	}
	return nil
}

func (s *scan) fill(row *tabular.Row) (bad *RowError) {
	if row.Err != nil {
		return rowError(row.Err)
	}
	if s.own != nil {
		s.fillOwnFields(row)
	}
	if s.mapped != nil {
		return s.fillMapped(row)
	}
	for i, c := range s.table.columns {
		empty := row.Text(c.name) == ""
		if !empty || c.secret { // a password may be spaces
			if err := s.parseEdited(s.fields[i], row, c, c.name); err != nil && bad == nil {
				bad = rowError(err)
			}
		}
		if c.required && empty && bad == nil {
			bad = emptyCell(c.name)
		}
	}
	return bad
}

// identifiers are the columns in which a spreadsheet's 4.9E+11 is refused.
var identifiers = []string{"id", "customer", "account", "plan", "subscription", "login", "number", "paid_to",
	"next_plan", "serial"}

func (s *scan) parseEdited(field any, row *tabular.Row, c column, header string) (err error) {
	switch v := field.(type) {
	case *string:
		text := row.Text(header)
		switch {
		case c.secret:
			text = row.Raw(header)
			_, err = row.Code(header)
		case slices.Contains(identifiers, c.name):
			text, err = row.Code(header)
		case c.name == "birthday":
			text, err = readBirthday(row, header)
		case isPercent(c.name):
			text = row.Percent(header)
		}
		text, ok := unhex(text, c.secret)
		if !ok {
			return row.Problem(header, "begins with "+hexPrefix+" but is not text in hexadecimal", "correct the cell")
		}
		var bad error
		if *v, bad = Normal(c.name, text); bad != nil {
			return row.Problem(header, bad.Error(), "correct the cell")
		}
	case *bool:
		*v, err = row.Bool(header)
	case *int64:
		*v, err = row.Int(header)
	case *money.Amount:
		*v, err = row.Money(header, s.p.Branch.Currency)
	case **money.Amount:
		if row.Text(header) != "" {
			*v = new(money.Amount)
			**v, err = row.Money(header, s.p.Branch.Currency)
		}
	case *time.Time:
		if !strings.HasPrefix(row.Text(header), "0000-00-00") {
			*v, err = row.Time(header, s.p.zone)
			*v = v.UTC()
		}
	}
	return err
}

func rowError(err error) *RowError {
	e, ok := errors.AsType[*tabular.Error](err)
	if !ok {
		return &RowError{What: err.Error()}
	}
	bad := &RowError{Column: e.Column, What: e.What, Remedy: remedy(e.Remedy)}
	if e.Value != "" {
		bad.What = strconv.Quote(e.Value) + " " + e.What
	}
	return bad
}

// remedy replaces advice about flags, which a package does not have, with advice about branch.csv.
func remedy(text string) string {
	switch {
	case strings.Contains(text, "--separator"):
		text, _, _ = strings.Cut(text, "; if the file")
	case strings.Contains(text, "--date-order"):
		return "write dates like 2026-12-31, or put dmy or mdy in the column date_order of branch.csv"
	case strings.Contains(text, "--decimal"):
		return "put point or comma in the column decimal of branch.csv"
	case strings.Contains(text, "--encoding"):
		return "save the file as UTF-8, or put a name such as windows-1251 in the column encoding of branch.csv or in the mapping"
	case strings.Contains(text, "--zone"):
		return "add its offset from UTC"
	case strings.Contains(text, "--sheet"):
		return "keep one worksheet in the file"
	}
	return text
}
