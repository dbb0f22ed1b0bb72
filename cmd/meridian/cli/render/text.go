package render

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Text escapes every character that could move a terminal's cursor, change its state or reorder the
// rest of the line: control characters, line separators and bidirectional controls.
func Text(s string) string {
	var b strings.Builder
	for _, r := range s {
		if unicode.IsControl(r) || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r) // an invalid byte becomes U+FFFD
		}
	}
	return b.String()
}

// Lines is Text for a message of several lines: line feeds stay.
func Lines(s string) string {
	lines := strings.Split(s, "\n")
	for i := range lines {
		lines[i] = Text(lines[i])
	}
	return strings.Join(lines, "\n")
}

// width counts the columns that text takes, assuming that no character is double-width.
func width(text string) int {
	n := 0
	for _, r := range text {
		if !unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
			n++
		}
	}
	return n
}

// isAmount reports whether the APIs send this field as a whole number of a bucket's unit, which for
// money is a millionth.
func isAmount(key string) bool {
	return slices.Contains([]string{
		"credited", "debited", "granted", "taken", "spent", "returned", "borrowed", "repaid", "reclaim_to",
		"amount", "served", "available", "held", "uncut", "lentunpaid",
	}, strings.ToLower(key))
}

// countsMoney reports whether an object's amounts are money. An object without a unit of its own,
// such as a lease, has that of the bucket around it. A claim is always money.
func countsMoney(o object, inherited bool) bool {
	if unit, ok := o.get("unit").(string); ok {
		return journal.Unit(unit).IsMoney()
	}
	return inherited || o.get("served") != nil && o.get("amount") != nil
}

// scalar formats a value that is neither an object nor an array.
func (p *printer) scalar(key string, v any, isMoney bool) string {
	switch v := v.(type) {
	case bool:
		if v {
			return "yes"
		}
		return "no"
	case json.Number:
		n, err := v.Int64()
		switch {
		case err == nil && isMoney && isAmount(key):
			return money.Amount(n).String()
		case err == nil && key == "Expires" && n > 0: // a node's buckets use Unix seconds
			return p.time(time.Unix(n, 0))
		}
		return v.String()
	case string:
		if t, err := time.Parse(time.RFC3339, v); err == nil {
			return p.time(t)
		}
		return Text(v)
	}
	return ""
}

func (p *printer) time(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.In(p.Zone).Format("2006-01-02 15:04:05 MST")
}

// label turns a JSON key into words.
func label(key string) string { return Text(strings.ReplaceAll(key, "_", " ")) }
