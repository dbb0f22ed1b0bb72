package extract

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// resultCell is one value of a query's result.
type resultCell struct {
	column string
	kind   string // the database's name of its type
	text   string
	place  func() pack.Origin
}

// plain undoes what a driver adds to a value: a zone to local times, and digits or an exponent to floats.
func (c resultCell) plain() string {
	switch c.kind {
	case "DATE":
		return strings.TrimSuffix(c.text, "T00:00:00Z")
	case "TIMESTAMP":
		return strings.TrimSuffix(c.text, "Z")
	case "FLOAT4":
		return withoutExponent(c.text, 32)
	case "FLOAT8", "DOUBLE":
		return withoutExponent(c.text, 64)
	}
	return strings.TrimSpace(c.text)
}

// withoutExponent returns the shortest decimal that is stored as the same float of so many bits.
func withoutExponent(text string, bits int) string {
	if f, err := strconv.ParseFloat(text, bits); err == nil {
		return strconv.FormatFloat(f, 'f', -1, bits)
	}
	return text
}

var textKind = regexp.MustCompile(`TEXT|CHAR|BLOB|BINARY`)

// checkNumber refuses a text such as 1.234, and a rounded FLOAT, for a field that is a number.
func (c resultCell) checkNumber(field any) error {
	switch field.(type) {
	case *int64, *money.Amount:
		if c.kind == "FLOAT" {
			return errors.New("is a FLOAT, of which the server sends only six digits, and needs CAST(… AS DECIMAL(18, 2))")
		}
		if unclearNumber.MatchString(c.plain()) && textKind.MatchString(c.kind) {
			return errors.New("is text whose point may be a decimal mark or a thousands separator")
		}
	}
	return nil
}

// fill sets a field that pack.Bind has returned. Its error continues a sentence that the value begins.
func (r *queryReader) fill(field any, c resultCell) (err error) {
	if secret, isText := field.(*string); isText && pack.IsSecret(c.column) {
		*secret = c.text
		return nil
	}
	text := c.plain()
	if text == "" {
		return nil
	}
	if err := c.checkNumber(field); err != nil {
		return err
	}
	switch v := field.(type) {
	case pack.OwnField:
		v.Set(r.decode(text, c.place))
	case *string:
		*v, err = r.resultText(text, c)
	case *bool:
		*v, err = resultFlag(text)
	case *int64:
		whole, fraction, _ := strings.Cut(text, ".")
		*v, err = strconv.ParseInt(whole, 10, 64)
		if err != nil || strings.Trim(fraction, "0") != "" {
			return errors.New("is not a whole number")
		}
	case **money.Amount:
		*v = new(money.Amount)
		return r.fill(*v, c)
	case *money.Amount:
		var ok bool
		if *v, ok = r.amount(text); !ok {
			return errors.New("is not an amount")
		}
	case *time.Time:
		zone := r.zone
		if c.kind == "TIMESTAMP" {
			zone = r.sessionZone
		}
		*v, err = resultTime(text, zone)
	}
	return err
}

func (r *queryReader) resultText(stored string, c resultCell) (string, error) {
	text := r.decode(stored, c.place)
	switch c.column {
	case "note":
		text = withoutCards(text)
	case "ip_address", "nas":
		text = addressOf(text)
	case "login":
		if text != stored {
			r.note("Some logins were converted to UTF-8: their routers may have to be reconfigured.")
		}
	case "discount_percent", "tax_rate":
		if percent, ok := r.amount(text); ok { // a division in SQL gives many decimals
			text = percent.String()
		}
	}
	return pack.Normal(c.column, text)
}

func resultFlag(text string) (bool, error) {
	switch strings.ToLower(text) {
	case "1", "\x01", "true", "t", "yes", "y":
		return true, nil
	case "0", "\x00", "false", "f", "no", "n":
		return false, nil
	}
	return false, errors.New("is neither true nor false")
}

// resultTime reads an ISO date or time, or Unix seconds. Those have 9 or 10 digits, unlike 20261231 or milliseconds.
func resultTime(text string, zone *time.Location) (time.Time, error) {
	if text == "0" || isZeroDate(text) {
		return time.Time{}, nil
	}
	whole, _, _ := strings.Cut(text, ".")
	if seconds, err := strconv.ParseInt(whole, 10, 64); err == nil && seconds >= 1e8 && seconds < 1e10 {
		return time.Unix(seconds, 0), nil
	}
	for _, layout := range []string{time.DateOnly, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07"} {
		t, err := time.ParseInLocation(layout, strings.Replace(text, "T", " ", 1), zone)
		if err != nil {
			continue
		}
		if t.Unix() == 0 { // to_timestamp(0), west of Greenwich
			return time.Time{}, nil
		}
		return bounded(t), nil
	}
	return time.Time{}, errors.New("is neither a date such as 2026-12-31, nor a time, nor Unix seconds")
}
