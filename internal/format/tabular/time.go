package tabular

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	// The time of day ends a value: 11:00, 11:00:00.5 PM, 11:00:00+01, 11:00 UTC.
	clockPattern = regexp.MustCompile(
		`(?i)(?:^|T|,? +|_)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)? ?(AM|PM|ص|م)? ?(Z|UTC|GMT)? ?(?:([+-])(\d\d?)(?::?(\d\d))?)?$`)
	datePattern = regexp.MustCompile(`^(\d{1,4}|\pL+)([-./, ]+)(\d{1,2}|\pL+)[-./, ]+(\d{1,4})(?: ?г\.?)?$`)
	// 20260305, 20260305110000, 20260305T110000Z.
	compactPattern  = regexp.MustCompile(`^((?:19|2[01])\d\d)(\d\d)(\d\d)(?:T?(\d\d)(\d\d)(\d\d)(Z|[+-]\d{4})?)?$`)
	serialPattern   = regexp.MustCompile(`^\d{1,5}([.,]\d+)?$`)
	durationPattern = regexp.MustCompile(`^(\d{1,6}):([0-5]\d)(?::([0-5]\d)(?:[.,]0+)?)?$`)
)

// stamp is a date and time as written.
type stamp struct {
	wall   time.Time // the written fields, as if they were UTC
	offset int       // seconds east of UTC
	zoned  bool      // the offset is known
}

func atoi(digits string) int {
	n, _ := strconv.Atoi(digits) // patterns have checked the digits; none is 0
	return n
}

func notADate() *Error {
	return &Error{What: "is not a date or time", Remedy: "write it like 2026-03-05 11:00:00 or 2026-03-05T10:00:00Z"}
}

// parseStamp reads a cleaned cell. It calls order only for a date such as 05/03/2026.
func parseStamp(s string, order func(dotted bool) string, book *workbook) (stamp, *Error) {
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		_, offset := t.Zone()
		return stamp{t.UTC().Add(time.Duration(offset) * time.Second), offset, true}, nil
	}
	if m := compactPattern.FindStringSubmatch(s); m != nil {
		s = fmt.Sprintf("%s-%s-%s %02d:%02d:%02d%s", m[1], m[2], m[3], atoi(m[4]), atoi(m[5]), atoi(m[6]), m[7])
	} else if st, ok := numericStamp(s, book); ok {
		return st, nil
	}
	var st stamp
	var clock time.Duration
	if m := clockPattern.FindStringSubmatch(s); m != nil {
		hour, minute, second := atoi(m[1]), atoi(m[2]), atoi(m[3])
		if hour > 23 || minute > 59 || second > 59 || m[5] != "" && hour > 12 || atoi(m[8]) > 14 || atoi(m[9]) > 59 {
			return st, notADate()
		}
		if m[5] != "" {
			if hour %= 12; strings.EqualFold(m[5], "PM") || m[5] == "م" {
				hour += 12
			}
		}
		clock = time.Duration(hour*3600+minute*60+second)*time.Second + time.Duration(atoi((m[4] + "000000000")[:9]))
		if st.offset = atoi(m[8])*3600 + atoi(m[9])*60; m[7] == "-" {
			st.offset = -st.offset
		}
		s, st.zoned = strings.TrimSuffix(s, m[0]), m[6] != "" || m[7] != ""
	}
	day, bad := parseDate(s, order)
	st.wall = day.Add(clock)
	return st, bad
}

// numericStamp reads Unix time in seconds or milliseconds, and Excel's count of days. In a text file only the counts of
// the years 1954 to 2119 are taken as dates.
func numericStamp(s string, book *workbook) (stamp, bool) {
	if allDigits(s) && (len(s) == 10 || len(s) == 13) {
		n, err := strconv.ParseInt((s + "000")[:13], 10, 64)
		return stamp{wall: time.UnixMilli(n).UTC(), zoned: true}, err == nil && s[0] != '0'
	}
	if !serialPattern.MatchString(s) {
		return stamp{}, false
	}
	days, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	if book != nil && book.from1904 {
		days += 1462
	}
	if err != nil || days > 80_000 || days < 3_000 || book == nil && days < 20_000 {
		return stamp{}, false
	}
	const unixDay = 25_569 // 1970-01-01
	return stamp{wall: time.Unix(int64(math.Round((days-unixDay)*86_400)), 0).UTC()}, true
}

func parseDate(s string, order func(dotted bool) string) (time.Time, *Error) {
	m := datePattern.FindStringSubmatch(s)
	if m == nil {
		return time.Time{}, notADate()
	}
	a, b, c := m[1], m[3], m[4]
	var year, month, day string
	switch {
	case !allDigits(a):
		month, day, year = a, b, c
	case len(a) == 4:
		year, month, day = a, b, c
	case !allDigits(b):
		day, month, year = a, b, c
	default:
		switch chosen := order(m[2] == "."); {
		case chosen == YearFirst:
			year, month, day = a, b, c
		case chosen == MonthFirst, chosen == "" && atoi(b) > 12:
			month, day, year = a, b, c
		case chosen == DayFirst, atoi(a) > 12, atoi(a) == atoi(b):
			day, month, year = a, b, c
		default:
			return time.Time{}, &Error{What: "can be read with the day or the month first", Remedy: "pass --date-order dmy or --date-order mdy"}
		}
	}
	y, mo := atoi(year), monthNumber(month)
	if len(year) == 2 {
		y = 1950 + (y+50)%100
	}
	t := time.Date(y, time.Month(mo), atoi(day), 0, 0, 0, 0, time.UTC)
	if len(year) != 2 && len(year) != 4 || int(t.Month()) != mo || t.Day() != atoi(day) {
		return t, &Error{What: "is not a day of the calendar", Remedy: "correct it, or pass --date-order if day and month are in another order"}
	}
	return t, nil
}

// monthNumber reads a month's number, or its English, Russian, German or Arabic name, which may be cut to three letters.
func monthNumber(name string) int {
	if allDigits(name) {
		return atoi(name)
	}
	if name = strings.ToLower(name); len([]rune(name)) < 3 {
		return 0
	}
	for i, names := range []string{
		"january января январь januar يناير", "february февраля февраль februar فبراير", "march марта märz mrz مارس",
		"april апреля апрель أبريل ابريل", "may мая май mai مايو", "june июня июнь juni يونيو", "july июля июль juli يوليو",
		"august августа أغسطس اغسطس", "september сентября сентябрь سبتمبر", "october октября октябрь oktober أكتوبر اكتوبر",
		"november ноября ноябрь نوفمبر", "december декабря декабрь dezember ديسمبر",
	} {
		if strings.Contains(" "+names, " "+name) {
			return i + 1
		}
	}
	return 0
}

// columnOrder returns the order of day and month that the first rows of a column show: "" if none does, and "?" if they
// show both.
func (r *Reader) columnOrder(i int) string {
	order, known := r.orders[i]
	if known {
		return order
	}
	for _, rec := range r.sample {
		if i >= len(rec.cells) || rec.comment {
			continue
		}
		m := datePattern.FindStringSubmatch(clockPattern.ReplaceAllString(Clean(rec.cells[i]), ""))
		if m == nil || len(m[1]) > 2 || !allDigits(m[1]+m[3]) || (atoi(m[1]) > 12) == (atoi(m[3]) > 12) {
			continue
		}
		seen := DayFirst
		if atoi(m[3]) > 12 {
			seen = MonthFirst
		}
		if order != "" && order != seen {
			order = "?"
			break
		}
		order = seen
	}
	r.orders[i] = order
	return order
}

// fileOrder is columnOrder for all columns of the schema together.
func (r *Reader) fileOrder() string {
	order := ""
	for _, i := range r.header.index {
		if seen := r.columnOrder(i); order == "" {
			order = seen
		} else if seen != "" && seen != order {
			return "?"
		}
	}
	return order
}

func (r *Row) stamp(column string) (stamp, *Error) {
	text := r.Text(column)
	if r.reader.settings.order == "" && strings.IndexByte(text, '-') == 2 && shortDashed.MatchString(text) {
		return stamp{}, &Error{What: "does not show which number is the year", Remedy: "pass --date-order dmy, mdy or ymd"}
	}
	return parseStamp(text, func(dotted bool) string {
		if order := r.reader.settings.order; order != "" {
			return order
		}
		order := r.reader.columnOrder(r.position(column))
		if order == "" && !dotted {
			order = r.reader.fileOrder()
		}
		if order == "" && dotted { // no country writes month.day.year
			return DayFirst
		}
		return strings.TrimSuffix(order, "?")
	}, r.reader.book)
}

var shortDashed = regexp.MustCompile(`^\d\d-\d\d-\d\d($|\D)`)

// Time reads an instant. A time without an offset is local to Options.Zone, or else to zone; with neither it is an error.
// So is a local time that a clock change skips or repeats. A date alone means the start of that day.
func (r *Row) Time(column string, zone *time.Location) (time.Time, error) {
	if r.Text(column) == "" {
		return time.Time{}, nil
	}
	st, bad := r.stamp(column)
	var t time.Time
	if bad == nil {
		t, bad = st.in(cmp.Or(r.reader.settings.zone, zone))
	}
	if bad != nil {
		return time.Time{}, r.Problem(column, bad.What, bad.Remedy)
	}
	return t, nil
}

func (st stamp) in(zone *time.Location) (time.Time, *Error) {
	if st.zoned {
		return st.wall.Add(-time.Duration(st.offset) * time.Second).In(time.FixedZone("", st.offset)), nil
	}
	if zone == nil {
		return time.Time{}, &Error{What: "has no time zone", Remedy: "pass --zone, such as --zone Europe/Berlin or --zone UTC"}
	}
	var found []time.Time
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := st.wall.Add(near).In(zone).Zone()
		t := st.wall.Add(-time.Duration(offset) * time.Second).In(zone)
		if _, actual := t.Zone(); actual == offset && (len(found) == 0 || !found[0].Equal(t)) {
			found = append(found, t)
		}
	}
	switch len(found) {
	case 0:
		return time.Time{}, &Error{
			What:   fmt.Sprintf("does not exist in %s, where the clocks went forward then", zone),
			Remedy: "add its offset from UTC, or pass another --zone",
		}
	case 1:
		return found[0], nil
	}
	return time.Time{}, &Error{What: fmt.Sprintf("occurs twice in %s, where the clocks went back then", zone),
		Remedy: fmt.Sprintf("write %s or %s", found[0].Format(time.RFC3339), found[1].Format(time.RFC3339))}
}

// Date reads a day of the calendar as it is written, and returns its midnight in UTC. A time of day is dropped.
func (r *Row) Date(column string) (time.Time, error) {
	if r.Text(column) == "" {
		return time.Time{}, nil
	}
	st, bad := r.stamp(column)
	if bad != nil {
		return time.Time{}, r.Problem(column, bad.What, bad.Remedy)
	}
	year, month, day := st.wall.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC), nil
}

// IsClock reports whether a cell is written with colons, as 00:01:30 is, or is a worksheet's cell that is shown so.
func (r *Row) IsClock(column string) bool {
	i := r.position(column)
	return i >= 0 && (strings.Contains(r.cells[i], ":") || i < len(r.shown) && strings.Contains(r.shown[i], ":"))
}

// Duration reads a length of time in whole seconds: 00:01:30, 1m30s, a worksheet's time, or a number of seconds.
func (r *Row) Duration(column string) (time.Duration, error) {
	text := r.Text(column)
	if m := durationPattern.FindStringSubmatch(text); m != nil {
		if m[3] == "" {
			return 0, r.Problem(column, "can be hours and minutes or minutes and seconds", "write hours, minutes and seconds, like 00:01:30")
		}
		return time.Duration(atoi(m[1])*3600+atoi(m[2])*60+atoi(m[3])) * time.Second, nil
	}
	if d, err := time.ParseDuration(text); err == nil && d >= 0 && d%time.Second == 0 {
		return d, nil
	}
	if r.IsClock(column) {
		if days, err := strconv.ParseFloat(text, 64); err == nil && days >= 0 && days < 20_000 {
			return time.Duration(math.Round(days*86_400)) * time.Second, nil
		}
	} else if seconds, err := r.Int(column); err == nil && seconds >= 0 && seconds < math.MaxInt32 {
		return time.Duration(seconds) * time.Second, nil
	}
	return 0, r.Problem(column, "is not a duration in whole seconds", "write it like 00:01:30 or 90s")
}
