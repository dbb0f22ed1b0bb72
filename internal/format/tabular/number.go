package tabular

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/internal/pure/money"
)

// number is a cell cut into its parts. The digits still have their decimal and grouping marks.
type number struct {
	negative bool
	digits   string
	exponent int
	unit     string // before or after the digits: MB, €
}

func isDigit(c rune) bool { return c >= '0' && c <= '9' }

// splitNumber accepts -5, 5-, (5), €5, -€5, 5 MB and 5E+3.
func splitNumber(s string) (n number, ok bool) {
	s = strings.Map(func(c rune) rune {
		switch c {
		case '−', '–', '－':
			return '-'
		case '’', '٬':
			return '\''
		case '．':
			return '.'
		}
		return c
	}, s)
	signs := 0
	if len(s) > 2 && s[0] == '(' && s[len(s)-1] == ')' {
		s, n.negative, signs = s[1:len(s)-1], true, 1
	}
	from := strings.IndexFunc(s, isDigit)
	if from < 0 {
		return n, false
	}
	if from > 0 && (s[from-1] == '.' || s[from-1] == ',') {
		if !strings.HasSuffix(strings.TrimLeft(s[:from-1], "+- "), " ") && strings.ContainsFunc(s[:from-1], unicode.IsLetter) {
			return n, false // Rs.50 is not 0.50
		}
		from--
	}
	to := strings.LastIndexFunc(s, isDigit) + 1
	n.digits = s[from:to]
	if i := strings.IndexAny(n.digits, "eE"); i > 0 {
		exponent, err := strconv.Atoi(n.digits[i+1:])
		if err != nil || exponent > 30 || exponent < -30 {
			return n, false
		}
		n.digits, n.exponent = n.digits[:i], exponent
	}
	for _, side := range []string{s[:from], s[to:]} {
		signs += strings.Count(side, "-") + strings.Count(side, "+")
		n.negative = n.negative || strings.Contains(side, "-")
		if side = strings.Trim(side, "+- "); side != "" {
			if n.unit != "" || strings.ContainsFunc(side, notOfUnit) || side[0] == '.' {
				return n, false
			}
			n.unit = side
		}
	}
	return n, signs <= 1 && len(n.digits) <= 64 && strings.Trim(n.digits, "0123456789.,' ٫") == ""
}

func notOfUnit(c rune) bool {
	return !unicode.IsLetter(c) && !unicode.Is(unicode.Sc, c) && c != '%' && c != '.'
}

// value reads the number with the given decimal mark. It returns a plain decimal such as -1234.50.
func (n number) value(mark byte) (string, bool) {
	whole, fraction, has := strings.Cut(strings.Replace(n.digits, "٫", string(mark), 1), string(mark))
	if has && !allDigits(fraction) {
		return "", false
	}
	if i := strings.IndexFunc(whole, func(c rune) bool { return !isDigit(c) }); i >= 0 {
		groups := strings.Split(whole, whole[i:i+1])
		if !validGroups(groups, whole[i] == ',') {
			return "", false
		}
		whole = strings.Join(groups, "")
	}
	if n.exponent != 0 {
		const room = 31
		digits, at := strings.Repeat("0", room)+whole+fraction+strings.Repeat("0", room), room+len(whole)+n.exponent
		whole, fraction = strings.TrimLeft(digits[:at], "0"), strings.TrimRight(digits[at:], "0")
	}
	text := cmp.Or(whole, "0")
	if fraction != "" {
		text += "." + fraction
	}
	if n.negative {
		text = "-" + text
	}
	return text, true
}

// validGroups accepts groups of three digits and, with commas, India's 12,34,567.
func validGroups(groups []string, indian bool) bool {
	for i, g := range groups {
		switch {
		case !allDigits(g) || len(g) > 3:
			return false
		case i == 0:
			if g[0] == '0' {
				return false
			}
		case len(g) != 3 && (!indian || len(g) != 2 || i == len(groups)-1):
			return false
		}
	}
	return true
}

// columnMark returns the decimal mark that the first rows of a column show: 0 if none does, '?' if they show both.
func (r *Reader) columnMark(i int) byte {
	mark, known := r.marks[i]
	if known {
		return mark
	}
	for _, rec := range r.sample {
		if i >= len(rec.cells) || rec.comment || r.book.numeric(rec.cells[i]) { // a number does not show how text was typed
			continue
		}
		n, ok := splitNumber(Clean(rec.cells[i]))
		_, point := n.value('.')
		_, comma := n.value(',')
		if !ok || point == comma {
			continue
		}
		seen := byte('.')
		if comma {
			seen = ','
		}
		if mark != 0 && mark != seen {
			mark = '?'
			break
		}
		mark = seen
	}
	r.marks[i] = mark
	return mark
}

// Quantity reads a number and the unit or currency beside it, if any: "1 234,5 MB" gives "1234.5" and "MB".
// The number has an optional minus, digits and an optional decimal point.
func (r *Row) Quantity(column string) (value, unit string, err error) {
	text := r.Text(column)
	if text == "" || allDigits(text) {
		return text, "", nil
	}
	n, ok := splitNumber(text)
	withPoint, point := n.value('.')
	withComma, comma := n.value(',')
	mark := r.reader.settings.decimal
	if ok && n.exponent > 0 && scientific.MatchString(text) {
		r.reader.warn("exponent", r.Problem(column, "may have been rounded by a spreadsheet", "show all digits of the column and export it again"))
	}
	switch {
	case !ok || !point && !comma:
		return "", "", r.Problem(column, "is not a number", "write it like 1234.50")
	case point && r.reader.book.numeric(r.Raw(column)):
		mark = '.'
	case mark == '.' && !point, mark == ',' && !comma:
		return "", "", r.Problem(column, "does not have the decimal mark that --decimal names", "correct the cell or the flag")
	case mark == 0 && point != comma, withPoint == withComma:
		return cmp.Or(withPoint, withComma), n.unit, nil
	}
	if mark == 0 {
		if mark, err = r.ambiguousMark(column, n, withPoint, withComma); err != nil {
			return "", "", err
		}
	}
	if mark == ',' {
		return withComma, n.unit, nil
	}
	return withPoint, n.unit, nil
}

// ambiguousMark settles 1.234 and 1,234 by the rest of the column, or by the separator.
func (r *Row) ambiguousMark(column string, n number, withPoint, withComma string) (byte, error) {
	reader := r.reader
	mark := reader.columnMark(r.position(column))
	if mark == '.' || mark == ',' {
		return mark, nil
	}
	if mark == 0 && strings.Contains(n.digits, ".") {
		if reader.text != nil && reader.text.separator == ',' { // where the comma is the decimal mark, it is no separator
			return '.', nil
		}
		if reader.schema.AssumePoint && reader.text != nil {
			reader.warn("decimal", r.Problem(column, "was read with a decimal point", "if it means "+withComma+", pass --decimal comma"))
			return '.', nil
		}
	}
	return 0, r.Problem(column, "can be read in two ways", fmt.Sprintf("pass --decimal point for %s or --decimal comma for %s", withPoint, withComma))
}

// Decimal reads a number without a unit, and returns it in the form of Quantity.
func (r *Row) Decimal(column string) (string, error) {
	value, unit, err := r.Quantity(column)
	if err == nil && unit != "" {
		return "", r.Problem(column, "is not a plain number", "remove "+strconv.Quote(shorten(unit)))
	}
	return value, err
}

// Int reads a whole number.
func (r *Row) Int(column string) (int64, error) {
	value, err := r.Decimal(column)
	if err != nil || value == "" {
		return 0, err
	}
	whole, fraction, _ := strings.Cut(value, ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil || strings.Trim(fraction, "0") != "" {
		return 0, r.Problem(column, "is not a whole number of at most 18 digits", "correct the cell")
	}
	return n, nil
}

// Money reads an amount of a currency, given by its ISO 4217 code. The cell may have that code or the currency's sign.
func (r *Row) Money(column, currency string) (money.Amount, error) {
	value, unit, err := r.Quantity(column)
	if err != nil || value == "" {
		return 0, err
	}
	if unit != "" && !IsCurrency(unit, currency) {
		return 0, r.Problem(column, "is not an amount in "+currency, "write the amount in "+currency+", like 12.50")
	}
	if err := r.checkMoney(column, currency, value); err != nil {
		return 0, err
	}
	amount, err := money.Parse(value)
	if bad, ok := errors.AsType[*money.SyntaxError](err); ok {
		return 0, r.Problem(column, bad.Why, "write the amount like 12.50")
	} else if err != nil {
		return 0, r.Problem(column, "is too large", "correct the cell")
	}
	return amount, nil
}

// IsCurrency reports whether a unit that Quantity returned is the code or a usual sign of the currency.
func IsCurrency(unit, currency string) bool {
	unit = strings.ToLower(strings.TrimSuffix(unit, "."))
	var signs string
	switch currency {
	case "EUR":
		signs = "€ euro"
	case "USD", "CAD", "AUD", "NZD", "MXN", "SGD":
		signs = "$"
	case "GBP":
		signs = "£"
	case "RUB", "BYN":
		signs = "₽ р руб"
	case "UAH":
		signs = "₴ грн"
	case "KZT":
		signs = "₸ тг"
	case "INR":
		signs = "₹ rs"
	case "TRY":
		signs = "₺ tl"
	case "SAR":
		signs = "﷼ ر.س ريال sr"
	case "AED":
		signs = "د.إ درهم"
	case "EGP":
		signs = "ج.م جنيه"
	default:
		signs = localSign(currency)
	}
	return strings.EqualFold(unit, currency) || slices.Contains(strings.Fields(signs), unit)
}
