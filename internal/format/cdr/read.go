package cdr

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
)

// Limits in bytes. A longer line ends the reading, a longer value is a bad row, and the text of a row is cut.
const (
	MaxLine  = 64 << 10
	MaxValue = 512
	maxText  = 1024
)

// Row is a record as its file has it.
type Row struct {
	Line       int               `json:"line"`
	Values     map[string]string `json:"values"`         // by field
	Text       string            `json:"text,omitempty"` // the line, if it is malformed
	Malformed  string            `json:"malformed,omitempty"`
	Unanswered bool              `json:"-"`
}

// Read calls each for every row, and returns the number of the last line. before is how many lines of the file precede
// src. An error means that the rest of the file was not read.
func (l *Layout) Read(ctx context.Context, name string, src io.Reader, before int, each func(Row) error) (line int, err error) {
	if l.HasHeader() {
		return l.readTable(ctx, name, src, each)
	}
	// Each line is parsed alone: FreeSWITCH does not escape quotes, and a stray one must not swallow the next calls.
	lines, buffer := bufio.NewScanner(src), bufio.NewReader(nil)
	lines.Buffer(nil, MaxLine)
	for line = before; lines.Scan(); {
		line++
		text := strings.TrimPrefix(lines.Text(), "\ufeff")
		if line == 1 && strings.ContainsAny(strings.TrimRight(text, "\r"), "\x00\r\x1f\x03") {
			return line, errors.New("the file is not plain text: unpack it, or save it as CSV in UTF-8 with LF or CRLF line ends")
		}
		if strings.Trim(text, " \t\r,;|\x1a") == "" {
			continue
		}
		row := l.row(l.decode(text), buffer)
		if row.Line = line; row.Malformed != "" {
			row.Text, row.Unanswered = clip(text, maxText), false
		}
		if err := cmp.Or(ctx.Err(), each(row)); err != nil {
			return line, err
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return line, fmt.Errorf("line %d is longer than %d KiB: remove it", line+1, MaxLine>>10)
	}
	return line, lines.Err()
}

// decode converts one line. If it is not valid, its non-ASCII text becomes U+FFFD, which Parse refuses where it matters.
// A caller's name can hold any bytes, so that must not stop the file.
func (l *Layout) decode(line string) string {
	if l.encoding == (charset.Charset{}) { // clip replaces the invalid bytes
		return line
	}
	text := l.encoding.Convert([]byte(line))
	if l.encoding.CheckLine(0, text) == nil {
		return text
	}
	return strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf {
			return utf8.RuneError
		}
		return r
	}, line)
}

func clip(text string, most int) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), most)], "\ufffd"))
}

// set keeps enough of a value that is too long for Parse to refuse it.
func (r *Row) set(field, value string) { r.Values[field] = clip(value, MaxValue+4) }

// row reads a line of a file without a header.
func (l *Layout) row(text string, buffer *bufio.Reader) Row {
	cells, certain := l.split(text, buffer)
	least, most := 0, tabular.MaxColumns
	cell := func(n int) string {
		if least = max(least, n); n > len(cells) {
			return ""
		}
		return tabular.Clean(cells[n-1])
	}
	row := Row{Values: map[string]string{}}
	switch l.Format {
	case Asterisk:
		least, most = 16, 21
		// uniqueid is optional, and the rows of a transferred call share it.
		row.set(ID, strings.TrimSpace(cell(6)+" "+cell(7)+" "+cell(10)))
		row.set(Subscriber, cmp.Or(cell(1), cell(2)))
		row.Unanswered = !strings.EqualFold(cell(15), "ANSWERED")
		row.Malformed = misplaced("Asterisk's cdr_csv", asteriskColumns(), cell)
	case FreeSWITCH:
		least, most = freeSWITCHWidth, freeSWITCHWidth
		row.set(Subscriber, cmp.Or(cell(13), cell(2)))
		row.Unanswered = cell(l.positions[Start]) == ""
		row.Malformed = misplaced("FreeSWITCH's template example", freeSWITCHColumns(), cell)
	}
	for field, n := range l.positions {
		row.set(field, cell(n))
	}
	switch {
	case len(cells) < least || len(cells) > most:
		row.Malformed = fmt.Sprintf("the number of columns is %d instead of %d", len(cells), min(max(len(cells), least), max(least, most)))
		if name := separatorOf(text, least); name != "" && name != cmp.Or(l.Separator, "comma") {
			row.Malformed += ": set the source's separator to " + name
		}
	case !certain:
		row.Malformed = "the quotes do not show where each column ends"
	}
	return row
}

func (l *Layout) readTable(ctx context.Context, name string, src io.Reader, each func(Row) error) (line int, err error) {
	schema := tabular.Schema{Lenient: true}
	for _, field := range Fields() {
		if header := l.Columns[field]; header != "" {
			schema.Columns = append(schema.Columns, tabular.Column{Name: header, Required: true})
		}
	}
	options := tabular.Options{Encoding: l.Encoding, Separator: l.Separator, DateOrder: l.DateOrder}
	table, err := tabular.Open(ctx, name, src, schema, options)
	if err != nil {
		return 0, forSource(err)
	}
	defer func() { err = errors.Join(err, table.Close()) }()
	for cells, err := range table.Rows() {
		if err != nil {
			return line, err
		}
		line = cells.Line
		if err := each(l.tableRow(cells, strings.HasPrefix(table.Format(), "XLSX"))); err != nil {
			return line, err
		}
	}
	return line, nil
}

// EncodingRemedy is the advice for a file or a row in another encoding.
const EncodingRemedy = "set the source's encoding, such as windows-1251, and upload the file again unless it is in the watched folder"

// forSource replaces advice about a flag with advice about the source.
func forSource(err error) error {
	if e, ok := errors.AsType[*tabular.Error](err); ok && e.Remedy == charset.Remedy {
		e.Remedy = EncodingRemedy
	}
	return err
}

// tableRow also spells out the values that only the whole file explains, so that the row can be replayed alone.
func (l *Layout) tableRow(cells *tabular.Row, workbook bool) Row {
	row := Row{Line: cells.Line, Values: map[string]string{}}
	if cells.Err != nil {
		row.Malformed = forSource(cells.Err).Error()
	}
	for field, header := range l.Columns {
		if row.set(field, cells.Text(header)); row.Values[field] == "" {
			continue
		}
		switch field {
		case Start:
			if t, err := cells.Time(header, l.zone); workbook && err == nil {
				row.set(field, t.Format(time.RFC3339))
			}
		case Seconds:
			if d, err := cells.Duration(header); err == nil {
				row.set(field, strconv.FormatInt(int64(d/time.Second), 10))
			}
		case BytesUp, BytesDown:
			if n, err := cells.Int(header); err == nil {
				row.set(field, strconv.FormatInt(n, 10))
			}
		}
	}
	return row
}
