package tabular

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Reader reads one table. It and its rows are for one goroutine.
type Reader struct {
	currencies map[string]string // of each Column.Money: the currency that its header ends with, or ""

	name      string
	schema    Schema
	settings  settings
	secret    bool
	cancelled func() error

	src    source
	text   *textSource // one of text and book is src
	book   *workbook
	header header
	names  []string // Column.Name by position; "" for an ignored column
	width  int      // up to the last column that has a header
	padded bool     // a space follows each separator

	kinds map[string]string // of the own fields for numbers and dates, by key; nil before SetOwnFields

	ahead  []record // read and not yet returned
	sample []record // the first rows, as evidence of how numbers and dates are written
	end    error    // what follows the rows in ahead
	marks  map[int]byte
	orders map[int]string

	warnings []*warning
}

type warning struct {
	kind  string
	first *Error
	count int
}

// Open reads the beginning of a file and finds its header. The content decides the format; name is only for messages.
// Problems with the file are of type *Error. When ctx ends, reading stops with its error, even while src blocks.
// The caller closes the Reader, and then src.
func Open(ctx context.Context, name string, src io.Reader, schema Schema, options Options) (*Reader, error) {
	set, err := options.parse()
	if err != nil {
		return nil, err
	}
	r := &Reader{name: name, schema: schema, settings: set, cancelled: ctx.Err, marks: map[int]byte{}, orders: map[int]string{}}
	r.secret = slices.ContainsFunc(schema.Columns, func(c Column) bool { return c.Secret })
	if err := r.open(bufio.NewReaderSize(&sticky{src: Interruptible(ctx, src)}, sampleBytes)); err != nil {
		return nil, errors.Join(r.located(err), r.Close())
	}
	return r, nil
}

func (r *Reader) open(in *bufio.Reader) error {
	head, err := in.Peek(4096)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if err := otherFormat(head); err != nil {
		return err
	}
	if bytes.HasPrefix(head, []byte("PK\x03\x04")) {
		err = r.openWorkbook(in)
	} else {
		r.text, err = r.openText(in)
		r.src = r.text
	}
	if err != nil {
		return err
	}
	if err := r.readHeader(); err != nil {
		return cmp.Or(r.invalidText(), err)
	}
	for size := 0; r.end == nil && len(r.ahead) < sampleRows && size < sampleBytes; {
		var rec record
		if rec, r.end = r.src.next(); r.end == nil {
			r.ahead = append(r.ahead, rec)
			size += rec.size()
		}
	}
	r.sample = r.ahead
	if r.schema.Lenient {
		return nil
	}
	return r.invalidText() // before the caller has used any row
}

// invalidText returns the problem of the first row that was not valid in the file's encoding, if any.
func (r *Reader) invalidText() error {
	if r.text == nil || r.text.invalid == nil {
		return nil
	}
	return r.text.invalid
}

// otherFormat names the formats that are taken for tables by mistake.
func otherFormat(head []byte) error {
	for _, f := range []struct{ magic, what, remedy string }{
		{"\xd0\xcf\x11\xe0", "an old Excel file (.xls) or a workbook with a password", "save it as XLSX without a password, or as CSV"},
		{"\x1f\x8b", "compressed with gzip", "unpack it first"},
		{"%PDF-", "a PDF document", "export the table as CSV or XLSX"},
		{"\xff\xfe\x00\x00", "UTF-32 text", "save it as UTF-8"},
		{"\x00\x00\xfe\xff", "UTF-32 text", "save it as UTF-8"},
		{"<?xml", "XML", "save it as CSV or XLSX"},
		{"<html", "a web page", "save it as CSV or XLSX"},
		{"<!DOCTYPE", "a web page", "save it as CSV or XLSX"},
	} {
		if bytes.HasPrefix(head, []byte(f.magic)) {
			return &Error{What: "the file is " + f.what, Remedy: f.remedy}
		}
	}
	return nil
}

// located puts the file's name into an error.
func (r *Reader) located(err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		e.File = r.name
		return e
	}
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	return fmt.Errorf("read %s: %w", r.name, err)
}

// Close removes the temporary files of a large workbook.
func (r *Reader) Close() error {
	if r.book == nil {
		return nil
	}
	return r.book.close()
}

// Has reports whether the file has the column.
func (r *Reader) Has(column string) bool {
	_, has := r.header.index[column]
	return has
}

// Ignored lists the headers that match no column of the schema. Warnings mentions them too.
func (r *Reader) Ignored() []string {
	var list []string
	for i, cell := range r.header.cells {
		if cell = Clean(cell); cell != "" && r.names[i] == "" && r.fieldKey(i) == "" {
			list = append(list, cell)
		}
	}
	return list
}

// HeaderCurrency returns the currency code or sign that the header of a Column.Money ends with, or "".
func (r *Reader) HeaderCurrency(column string) string { return r.currencies[column] }

// HeaderLine is the line of the header row.
func (r *Reader) HeaderLine() int { return r.header.line }

// Format describes how the file is read, such as `CSV, windows-1251, separator ";"`.
func (r *Reader) Format() string {
	if r.book != nil {
		return fmt.Sprintf("XLSX, sheet %q", r.book.sheet)
	}
	return fmt.Sprintf("CSV, %s, separator %q", r.text.encoding, string(r.text.separator))
}

// Warnings lists what the reader has skipped or assumed so far, one entry for each kind. Show them after the last row.
func (r *Reader) Warnings() []*Error {
	list := make([]*Error, len(r.warnings))
	for i, w := range r.warnings {
		e := *w.first
		if e.File = r.name; w.count > 1 {
			e.What += fmt.Sprintf(" (and %d more like it)", w.count-1)
		}
		list[i] = &e
	}
	return list
}

func (r *Reader) warn(kind string, e *Error) {
	for _, w := range r.warnings {
		if w.kind == kind {
			w.count++
			return
		}
	}
	r.warnings = append(r.warnings, &warning{kind, e, 1})
}

// Rows yields the data rows. An error is the last thing yielded, with a nil row.
func (r *Reader) Rows() iter.Seq2[*Row, error] {
	return func(yield func(*Row, error) bool) {
		for {
			row, err := r.Next()
			if errors.Is(err, io.EOF) || !yield(row, err) || err != nil {
				return
			}
		}
	}
}

// Next returns the next data row, or io.EOF after the last. Any other error means that the rest cannot be read.
// It skips empty rows, comments, repeated headers and rows of totals.
func (r *Reader) Next() (*Row, error) {
	for {
		if err := r.cancelled(); err != nil {
			return nil, err
		}
		var rec record
		if len(r.ahead) > 0 {
			rec, r.ahead = r.ahead[0], r.ahead[1:]
		} else {
			if r.end == nil {
				rec, r.end = r.src.next()
			}
			if r.end != nil {
				return nil, r.located(r.end)
			}
		}
		if r.skip(&rec) {
			continue
		}
		row := &Row{Line: rec.line, reader: r, cells: rec.cells, shown: rec.shown}
		if e := r.malformed(&rec); e != nil {
			row.Err = r.located(e)
		}
		return row, nil
	}
}

func (r *Reader) skip(rec *record) bool {
	if rec.comment {
		if len(rec.cells) == len(r.header.cells) && len(rec.cells) > 1 {
			r.warn("comment", &Error{
				Line: rec.line, What: "skipped a line that begins with # but has the header's columns",
				Remedy: "if it is data, put its first cell in quotes",
			})
		}
		return true
	}
	if rec.err != nil {
		return false
	}
	first := slices.IndexFunc(rec.cells, func(c string) bool { return Clean(c) != "" })
	if first < 0 || slices.EqualFunc(rec.cells, r.header.cells, func(a, b string) bool { return Clean(a) == Clean(b) }) {
		return true
	}
	if r.total(rec, first) {
		r.warn("total", &Error{
			Line: rec.line, Value: Clean(rec.cells[first]), What: "begins a row of totals, which was skipped",
			Remedy: "if it is data, fill in its other cells",
		})
		return true
	}
	return false
}

// total recognises a row of totals: a word for "total", then nothing but numbers.
func (r *Reader) total(rec *record, first int) bool {
	switch strings.ToLower(strings.TrimRight(Clean(rec.cells[first]), ": ")) {
	case "total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "итого", "всего", "المجموع", "الإجمالي":
	default:
		return false
	}
	for _, cell := range rec.cells[first+1:] {
		if cell = Clean(cell); cell != "" {
			if n, ok := splitNumber(cell); !ok || len(n.unit) > 3 {
				return false
			}
		}
	}
	// A row that has all its required cells may be of a customer named Total.
	return slices.ContainsFunc(r.schema.Columns, func(c Column) bool {
		i := r.header.index[c.Name]
		return c.Required && (i == first || i >= len(rec.cells) || Clean(rec.cells[i]) == "")
	})
}

// malformed finds what makes a row unsafe to use.
func (r *Reader) malformed(rec *record) *Error {
	if rec.err != nil {
		return rec.err
	}
	if r.text != nil && len(rec.cells) > r.width && (!blank(rec.cells[r.width:]) || r.splitDecimal(rec)) {
		return &Error{Line: rec.line, What: fmt.Sprintf("the row has %d cells, but the header has %d", len(rec.cells), r.width),
			Remedy: fmt.Sprintf("put quotes around a cell that contains %q, or name the column in the header", string(r.text.separator))}
	}
	for i, cell := range rec.cells {
		if r.text != nil && strings.Contains(cell, "\n") && strings.Count(cell, string(r.text.separator)) >= max(r.width-1, 2) {
			r.warn("quote", &Error{
				Line: rec.line, What: "a quoted cell spans several lines that look like rows",
				Remedy: "if they are rows, correct the quotes of this line",
			})
		}
		if i >= len(r.names) || r.names[i] == "" {
			continue
		}
		if rec.invalid != nil && utf8.RuneCountInString(cell) < len(cell) {
			return rec.invalid
		}
		if strings.ContainsFunc(cell, forbidden) {
			return &Error{
				Line: rec.line, Column: r.names[i],
				What:   "the cell has a control character, or a character that an earlier conversion lost (U+FFFD)",
				Remedy: "type the cell again",
			}
		}
	}
	return nil
}

func forbidden(c rune) bool {
	return c == unicode.ReplacementChar || unicode.IsControl(c) && c != '\t' && c != '\n' && c != '\r'
}

// splitDecimal reports whether an unquoted decimal comma may have pushed the end of a number into an ignored column.
func (r *Reader) splitDecimal(rec *record) bool {
	if r.text.separator != ',' || len(rec.cells) <= len(r.header.cells) {
		return false
	}
	for i := 1; i < r.width; i++ {
		if r.names[i] == "" && r.names[i-1] != "" && allDigits(rec.cells[i]) && allDigits(strings.TrimLeft(rec.cells[i-1], " -")) {
			return true
		}
	}
	return false
}

// sticky repeats a read error, so that one met while looking ahead is met again and not taken for the end of the file.
type sticky struct {
	src io.Reader
	err error
}

func (s *sticky) Read(p []byte) (n int, err error) {
	if s.err == nil {
		n, s.err = s.src.Read(p)
	}
	return n, s.err
}

// Interruptible returns a reader whose Read ends with ctx, even while src blocks as a terminal or a pipe can.
// The Read of src that was interrupted goes on in the background until src is closed.
func Interruptible(ctx context.Context, src io.Reader) io.Reader {
	if ctx.Done() == nil {
		return src
	}
	return &interruptible{src: src, done: ctx.Done(), cause: ctx.Err, buf: make([]byte, 256<<10)}
}

type interruptible struct {
	src   io.Reader
	done  <-chan struct{}
	cause func() error
	buf   []byte // an interrupted Read must not write into the caller's memory
}

func (r *interruptible) Read(p []byte) (int, error) {
	if err := r.cause(); err != nil {
		return 0, err
	}
	var n int
	result := make(chan error, 1)
	buf := r.buf[:min(len(p), len(r.buf))]
	go func() {
		var err error
		n, err = r.src.Read(buf)
		result <- err
	}()
	select {
	case err := <-result:
		return copy(p, buf[:n]), err
	case <-r.done:
		return 0, r.cause()
	}
}
