package cdr

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/numbers"
)

// Limits of one record. More is taken for a wrong column or unit.
const (
	MaxCallSeconds = 86400
	MaxSeconds     = 31 * 86400
	MaxBytes       = 1 << 42
)

// Record is a finished call or data session.
type Record struct {
	ID, Subscriber, Called string
	Start                  time.Time // in the zone in which it was written
	Seconds                int64
	Up, Down               uint64
}

// SessionID names the record in the ledger, and is the same each time it is read. A record without an id is known by
// its subscription and values. Changing this would charge imported records again.
func (r *Record) SessionID(subscription string) string {
	if r.ID != "" {
		return "cdr-" + Digest(r.ID)
	}
	return "cdr-" + Digest(subscription, strings.TrimLeft(r.Called, "+0"), r.Start.Format(time.DateTime), fmt.Sprint(r.Seconds, r.Up, r.Down))
}

// Digest is a short name for a list of texts.
func Digest(parts ...string) string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendf(nil, "%x", parts)))
}

var (
	clock     = regexp.MustCompile(`^(\d{1,3}):([0-5]\d):([0-5]\d)$`)
	shortened = regexp.MustCompile(`^\+?\d([.,]\d+)?[Ee]\+\d+$`)
)

// Parse reads a row's values. It returns neither a record nor a problem if there is nothing to charge.
func (l *Layout) Parse(row Row) (*Record, *Problem) {
	v := row.Values
	if row.Malformed != "" {
		return nil, &Problem{
			Malformed, "", row.Malformed, "enter its values by hand, or check the source's format and separator; " +
				"another column order needs the format csv with numbered columns",
		}
	}
	if row.Unanswered {
		return nil, nil
	}
	notASCII := func(s string) bool { return utf8.RuneCountInString(s) < len(s) }
	if slices.ContainsFunc(l.Only, notASCII) && strings.ContainsRune(v[Filter], utf8.RuneError) { // it may be one of them
		return nil, l.invalidText(Filter)
	}
	if len(l.Only) > 0 && !slices.ContainsFunc(l.Only, func(s string) bool { return strings.EqualFold(s, v[Filter]) }) {
		return nil, nil
	}
	for _, field := range Fields() {
		if len(v[field]) > MaxValue {
			return nil, invalid(field, fmt.Sprintf("the value is longer than %d bytes", MaxValue), "correct it")
		}
		if shortened.MatchString(v[field]) {
			return nil, invalid(field, fmt.Sprintf("%q is a number that a spreadsheet has shortened", v[field]), "enter all its digits")
		}
	}
	r := &Record{ID: v[ID], Subscriber: v[Subscriber]}
	if p := r.readUsage(v); p != nil || r.Seconds == 0 && r.Up+r.Down == 0 {
		return nil, p
	}
	var err error
	if r.Start, err = tabular.ParseTime(v[Start], l.DateOrder, l.zone); err != nil {
		return nil, invalid(Start, fmt.Sprintf("%q %v", v[Start], err), "write it like 2027-02-01T09:30:00+01:00, or set the source's date order")
	}
	if r.Start.Before(l.from) {
		return nil, nil
	}
	if strings.ContainsRune(r.Subscriber, utf8.RuneError) {
		return nil, l.invalidText(Subscriber)
	}
	var isNumber bool
	if r.Called, isNumber = numbers.Clean(v[Called]); !isNumber && v[Called] != "" {
		return r, invalid(Called, fmt.Sprintf("%q is not a telephone number", v[Called]), "correct it, or leave such calls out with the source's filter")
	}
	return r, nil
}

func (l *Layout) invalidText(field string) *Problem {
	return invalid(field, "the value is not "+l.encoding.String()+" text", EncodingRemedy)
}

func (r *Record) readUsage(v map[string]string) *Problem {
	for i, to := range []*uint64{&r.Up, &r.Down} {
		field := []string{BytesUp, BytesDown}[i]
		var err error
		if *to, err = strconv.ParseUint(cmp.Or(v[field], "0"), 10, 64); err != nil || *to > MaxBytes {
			return invalid(field, fmt.Sprintf("%q is not a number of bytes", v[field]), "write a whole number, up to 4 TiB")
		}
	}
	most := int64(MaxSeconds)
	if r.Up+r.Down == 0 && v[Called] != "" {
		most = MaxCallSeconds
	}
	seconds, err := strconv.ParseInt(v[Seconds], 10, 64)
	if clock.MatchString(v[Seconds]) {
		var d time.Duration
		d, err = time.ParseDuration(clock.ReplaceAllString(v[Seconds], "${1}h${2}m${3}s"))
		seconds = int64(d / time.Second)
	}
	if r.Seconds = seconds; err != nil || seconds < 0 || seconds > most {
		return invalid(Seconds, fmt.Sprintf("%q is not a duration of 0 to %d seconds", v[Seconds], most), "write whole seconds, or 00:01:30")
	}
	return nil
}
