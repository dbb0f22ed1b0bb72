package tabular

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Row is a data row. Its methods take a Column.Name. A column that the file or the row lacks reads as an empty cell, and
// an empty cell gives the zero value without an error. Their errors are of type *Error.
type Row struct {
	Line int   // where the row begins, from 1
	Err  error // not nil if the row is malformed: report it and do not use the cells

	reader *Reader
	cells  []string
	shown  []string
}

func (r *Row) position(column string) int {
	if i, has := r.reader.header.index[column]; has && i < len(r.cells) {
		return i
	}
	return -1
}

// Raw returns a cell exactly as the file has it, decoded and unquoted. Use it for passwords.
// In a file whose header has a space after each separator, that one space is not part of the cell.
func (r *Row) Raw(column string) string {
	i := r.position(column)
	if i < 0 || slices.Contains(r.reader.schema.Empty, strings.TrimSpace(r.cells[i])) {
		return ""
	}
	if r.reader.padded && i > 0 {
		return strings.TrimPrefix(r.cells[i], " ")
	}
	return r.cells[i]
}

// Text returns a cell after Clean. It may contain tabs and line breaks, but no other control characters.
func (r *Row) Text(column string) string { return Clean(r.Raw(column)) }

var (
	scientific       = regexp.MustCompile(`^\+?\d([.,]\d+)?[Ee]\+\d+$`)
	spreadsheetError = regexp.MustCompile(`^#(N/A|Н/Д|[\p{Lu}/0]+[!?]|#+)$`)
)

// Code returns the Text of an identifier such as a login or a phone number. It refuses what a spreadsheet makes of one:
// 4.93012E+11, whose digits are lost, and error values such as #N/A.
func (r *Row) Code(column string) (string, error) {
	text := r.Text(column)
	if strings.Contains(text, "+") && scientific.MatchString(text) {
		return "", r.Problem(column, "is a number that a spreadsheet has shortened", "format the column as text and export it again")
	}
	if r.reader.book != nil && len(text) > 16 && allDigits(text) && strings.Trim(text[15:], "0") == "" {
		r.reader.warn("digits", r.Problem(column, "may have lost digits, since Excel keeps 15 of a number", "check it, and format the column as text"))
	}
	if strings.HasPrefix(text, "#") && spreadsheetError.MatchString(text) {
		return "", r.Problem(column, "is a spreadsheet's error value", "correct the cell")
	}
	return text, nil
}

// Percent returns the Text of a cell that holds per cent. A worksheet stores 0.23 where it shows 23%, which gives "23%".
func (r *Row) Percent(column string) string {
	text, i := r.Text(column), r.position(column)
	if i < 0 || i >= len(r.shown) || !strings.Contains(r.shown[i], "%") || !storedFloat.MatchString(text) {
		return text
	}
	n, _ := splitNumber(text)
	n.exponent = min(n.exponent+2, 30)
	percent, _ := n.value('.')
	return percent + "%"
}

// Bool reads yes or no, true or false, 1 or 0, and the Russian, German and Arabic words for them.
func (r *Row) Bool(column string) (bool, error) {
	value, ok := ParseBool(r.Text(column))
	if !ok {
		return false, r.Problem(column, "is neither yes nor no", "write yes or no")
	}
	return value, nil
}

// ParseBool reads a word for yes or no. An empty text is no.
func ParseBool(text string) (value, ok bool) {
	switch strings.ToLower(text) {
	case "1", "true", "yes", "y", "on", "да", "истина", "ja", "wahr", "نعم":
		return true, true
	case "", "0", "false", "no", "n", "off", "нет", "ложь", "nein", "falsch", "لا":
		return false, true
	}
	return false, false
}

// Problem makes an error about a cell, for a caller's own checks. The text of what follows the quoted value.
func (r *Row) Problem(column, what, remedy string) *Error {
	e := &Error{File: r.reader.name, Line: r.Line, Column: column, What: what, Remedy: remedy}
	secret := slices.ContainsFunc(r.reader.schema.Columns, func(c Column) bool { return c.Name == column && c.Secret })
	if !secret && !strings.HasPrefix(column, fieldPrefix) { // an own field may be personal
		e.Value = shorten(r.Text(column))
	}
	return e
}

// Clean removes what a person does not see or mean in a cell: surrounding spaces, direction marks, and Excel's '0123 and
// ="0123". It turns Arabic, Persian and full-width digits into ASCII, other spaces into plain ones, and composes
// accents (NFC).
func Clean(cell string) string {
	for i := range len(cell) {
		if cell[i] >= utf8.RuneSelf {
			cell = norm.NFC.String(strings.Map(plainRune, cell))
			break
		}
	}
	cell = strings.TrimSpace(cell)
	switch {
	case len(cell) > 1 && cell[0] == '\'' && strings.IndexByte("+-=@0123456789", cell[1]) >= 0:
		return cell[1:]
	case len(cell) > 2 && strings.HasPrefix(cell, `="`) && strings.IndexByte(cell[2:], '"') == len(cell)-3:
		return strings.TrimSpace(cell[2 : len(cell)-1])
	}
	return cell
}

func plainRune(c rune) rune {
	for _, zero := range []rune{'٠', '۰', '０'} {
		if c >= zero && c <= zero+9 {
			return '0' + c - zero
		}
	}
	switch {
	case unicode.Is(unicode.Bidi_Control, c), c == '\u200b', c == '\ufeff', c == '\u2060', c == '\u00ad':
		return -1
	case unicode.Is(unicode.Zs, c):
		return ' '
	}
	return c
}

func allDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
