package tabular

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/charset"
	"meridian/internal/pure/zones"
)

// Limits of a file. Input past one of them is refused.
const (
	MaxRowBytes      = 1 << 20  // one row of a text file
	MaxColumns       = 16_384   // cells in a row; Excel's own limit
	MaxTitleRows     = 100      // non-empty rows above the header
	MaxWorkbookBytes = 64 << 20 // an XLSX file, which is held in memory in its compressed form
	MaxUnzippedBytes = 1 << 30  // the contents of an XLSX file
)

// The reader looks this far ahead for the separator, the decimal mark and the order of day and month.
const (
	sampleBytes = 1 << 20
	sampleRows  = 10_000
)

// Values of Options.Decimal and Options.DateOrder.
const (
	Point = "point"
	Comma = "comma"

	DayFirst   = "dmy"
	MonthFirst = "mdy"
	YearFirst  = "ymd"
)

// Options settle what a file leaves open. An empty Encoding means UTF-8, and any other empty field "detect it".
// Each field is a flag of the same name.
type Options struct {
	Encoding  string `json:"encoding,omitempty"`   // utf-8, utf-16le, windows-1251, or another name: see charset.Named
	Separator string `json:"separator,omitempty"`  // one ASCII character, or comma, semicolon, tab, pipe
	Decimal   string `json:"decimal,omitempty"`    // point or comma
	DateOrder string `json:"date_order,omitempty"` // dmy, mdy or ymd
	Zone      string `json:"zone,omitempty"`       // IANA time zone of times that have no offset
	Sheet     string `json:"sheet,omitempty"`      // name of a worksheet, or its number from 1
}

// settings are Options after parsing.
type settings struct {
	encoding  charset.Charset
	separator byte
	decimal   byte
	order     string
	zone      *time.Location
	sheet     string
}

// Validate reports every option that has an unknown value.
func (o Options) Validate() error {
	_, err := o.parse()
	return err
}

func (o Options) parse() (settings, error) {
	s := settings{sheet: o.Sheet, order: strings.ToLower(o.DateOrder)}
	var errs []error
	bad := func(flag, value, remedy string) {
		errs = append(errs, fmt.Errorf("--%s is %q: %s", flag, value, remedy))
	}
	var err error
	if s.encoding, err = charset.Named(o.Encoding); err != nil {
		bad("encoding", o.Encoding, err.Error())
	}
	named := map[string]byte{"comma": ',', "semicolon": ';', "tab": '\t', `\t`: '\t', "pipe": '|'}
	switch s.separator = named[strings.ToLower(o.Separator)]; {
	case o.Separator == "" || s.separator != 0:
	case len(o.Separator) == 1 && validSeparator(o.Separator[0]):
		s.separator = o.Separator[0]
	default:
		bad("separator", o.Separator, "use comma, semicolon, tab, pipe or one punctuation character")
	}
	marks := map[string]byte{Point: '.', "dot": '.', ".": '.', Comma: ',', ",": ','}
	if s.decimal = marks[strings.ToLower(o.Decimal)]; s.decimal == 0 && o.Decimal != "" {
		bad("decimal", o.Decimal, "use point (1,234.50) or comma (1.234,50)")
	}
	if s.order != "" && s.order != DayFirst && s.order != MonthFirst && s.order != YearFirst {
		bad("date-order", o.DateOrder, "use dmy (31/12/2026), mdy (12/31/2026) or ymd (26/12/31)")
	}
	if o.Zone != "" {
		if s.zone, err = zones.Load(zones.Latest, o.Zone); err != nil {
			bad("zone", o.Zone, "use a time zone name such as Europe/Berlin or UTC")
		}
	}
	return s, errors.Join(errs...)
}

func validSeparator(c byte) bool { return strings.IndexByte(",;\t|:^~!@$%&*=/\\", c) >= 0 }

// Column is a column that the caller wants. A header matches it regardless of letter case, spaces and punctuation.
type Column struct {
	Name    string
	Aliases []string // other headers for it; a header that is Name itself wins
	// Resembles has parts of headers, in lower case and separated by spaces. An unknown header with one is an error.
	Resembles string

	Required bool // the header must have it; its cells may still be empty
	Money    bool // the header may end with a currency, as in "Balance, EUR"; Row.Money checks it, and is stricter about 1,250
	Secret   bool // messages about this file never quote a cell that might be of this column
}

// Schema describes the table that the caller expects.
type Schema struct {
	Columns []Column
	// Comments makes a line that begins with # a comment. A first cell such as #1001 or #N/A is still data.
	Comments bool
	// AssumePoint reads 1.234 as a decimal, with a warning, where nothing else in a file settles it. It is for formats
	// that have always been read that way. Without it such a value is an error.
	AssumePoint bool
	// OwnFields also takes the columns whose header is "fields." and a key. Row.OwnValues has their cells.
	OwnFields bool
	// Lenient refuses only the rows in which a wanted column has invalid text. Without it, such text in any row ends
	// the file. It is for logs, into which anyone can write.
	Lenient bool
	// Empty lists the values that read as an empty cell, such as NULL.
	Empty []string

	anyColumns bool // see Headers
}

// Error is a problem with a file, a row or a cell. Warnings have the same form.
type Error struct {
	File   string `json:"file"`
	Line   int    `json:"line"`             // from 1; the row number in a worksheet; 0 for the file as a whole
	Column string `json:"column,omitempty"` // Column.Name
	Value  string `json:"value,omitempty"`  // shortened; empty for a secret
	What   string `json:"what"`             // continues a sentence that Value begins, if there is one
	Remedy string `json:"remedy"`
}

// Error formats the problem as `file:line: column: "value" what: remedy`.
func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString(e.File)
	if e.Line > 0 {
		b.WriteString(":" + strconv.Itoa(e.Line))
	}
	if b.Len() > 0 {
		b.WriteString(": ")
	}
	if e.Column != "" {
		b.WriteString(e.Column + ": ")
	}
	if e.Value != "" {
		b.WriteString(strconv.Quote(e.Value) + " ")
	}
	b.WriteString(e.What)
	if e.Remedy != "" {
		b.WriteString(": " + e.Remedy)
	}
	return b.String()
}

// EncodingError adds the remedy to a problem of a file's encoding.
func EncodingError(e *charset.Error) *Error {
	return &Error{Line: e.Line, What: e.What, Remedy: charset.Remedy}
}

// shorten cuts a value to the length that a message repeats.
func shorten(s string) string {
	const most = 80
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}
