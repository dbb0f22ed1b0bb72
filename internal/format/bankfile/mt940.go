package bankfile

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// field is a tag of a SWIFT message with its lines.
type field struct {
	tag   string
	line  int
	lines []string
}

var (
	tagStart = regexp.MustCompile(`^\s*:(20|21|25P?|28[CD]?|13D?|34F|60[FM]?|61|62[FM]?|64|65|86|90[CD]|NS|94[02]):`)
	// A balance: mark, date, currency, amount.
	balanceField = regexp.MustCompile(`^([CD]) ?(\d{6}) ?([A-Z]{3})? ?(-?[\d,.]+)`)
	// An entry: value date, booking day, mark, funds code, amount, type, references.
	entryField = regexp.MustCompile(`^(\d{6})(\d{4}| {4})? ?([RE]?[CD])([A-Z])? ?(\d[\d,.]*|,\d+) *([A-Z][A-Z0-9 ]{3})?(.*)$`)
	// An entry that is wrapped before its amount.
	wrappedEntry = regexp.MustCompile(`^\d{6}[\d ]{0,4}R?[CD][A-Z]?$`)
)

// swiftFields drops the envelopes and whatever else stands between messages.
func swiftFields(text string) ([]field, error) {
	if !strings.ContainsAny(strings.TrimSpace(text), "\r\n") { // the line end of German online banking
		text = strings.ReplaceAll(text, "@@", "\n")
	}
	var fields []field
	open, entries := false, 0
	for n, line := range lines(text) {
		line = strings.Trim(line, "\x00\x01\x02\x03\x1a\ufeff")
		if _, body, found := strings.Cut(line, "{4:"); found {
			line, open = body, false
		}
		m, bare := tagStart.FindStringSubmatch(line), strings.TrimSpace(line)
		switch {
		case m != nil:
			if m[1] == "61" {
				entries++
			}
			if entries > MaxTransactions || len(fields) > 4*MaxTransactions {
				return nil, tooMany()
			}
			fields, open = append(fields, field{tag: m[1], line: n, lines: []string{line[len(m[0]):]}}), true
		case bare == "-" || strings.HasPrefix(bare, "-}"):
			open = false
		case open && bare != "" && len(fields[len(fields)-1].lines) < maxField:
			last := &fields[len(fields)-1]
			last.lines = append(last.lines, line)
		}
	}
	return fields, nil
}

// readMT940 reads MT940 and MT942 messages, which one file may mix.
func readMT940(text string) (*File, error) {
	fields, err := swiftFields(text)
	if err != nil {
		return nil, err
	}
	f := &File{Format: MT940}
	var s Statement
	var report []field // the fields of s that MT942 has
	begun := func() bool { return s.Opening != nil || s.Closing != nil || len(s.Entries) > 0 }
	next := func() { // some banks leave out the header of a further page
		if s.readReport(report); begun() || s.Format == MT942 {
			f.Statements, s = append(f.Statements, s), Statement{ID: s.ID, Account: s.Account}
		}
		report = nil
	}
	for i, x := range fields {
		switch first := strings.TrimSpace(x.lines[0]); x.tag[:2] {
		case "20":
			next()
			s.ID = first
		case "25":
			next()
			s.Account = strings.TrimPrefix(first, "/")
		case "13", "34", "90":
			report = append(report, x)
		case "60":
			if begun() {
				next()
			}
			s.Opening, s.From, err = swiftBalance(x)
		case "62":
			s.Closing, s.To, err = swiftBalance(x)
		case "61":
			err = s.addSwiftEntry(x, fields[i+1:])
		}
		if err != nil {
			return nil, err
		}
		if len(f.Statements) > MaxStatements {
			return nil, tooMany()
		}
	}
	if next(); len(f.Statements) == 0 {
		return nil, problem(0, "the file has no MT940 statement or MT942 report", downloadAgain)
	}
	return f, nil
}

func swiftBalance(x field) (*Balance, string, error) {
	if m := balanceField.FindStringSubmatch(strings.TrimSpace(x.lines[0])); m != nil {
		if amount, ok := parseAmount(m[4]); ok {
			if m[1] == "D" && amount > 0 {
				amount = -amount
			}
			day, _ := swiftDate(m[2]) // a first statement may have 000000
			return &Balance{Amount: amount, Currency: currencyCode(m[3])}, isoDay(day), nil
		}
	}
	return nil, "", problem(x.line, "the balance (:"+x.tag+":) is not of the form C270131EUR1234,56", downloadAgain)
}

func isoDay(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.DateOnly)
}

// swiftDate reads six digits as YYMMDD.
func swiftDate(digits string) (time.Time, bool) {
	year, _ := strconv.Atoi(digits[:2])
	if year += 2000; year >= 2080 {
		year -= 100
	}
	return dayIn(year, digits[2:])
}

// dayIn reads MMDD. The 30th of February, from the banks' 30/360 calendar, becomes the month's last day.
func dayIn(year int, digits string) (time.Time, bool) {
	n, err := strconv.Atoi(digits)
	month, day := time.Month(n/100), n%100
	if err != nil || month < 1 || month > 12 || day < 1 || day > 31 {
		return time.Time{}, false
	}
	last := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
	return time.Date(year, month, min(day, last), 0, 0, 0, 0, time.UTC), true
}

// bookingDay gives MMDD the year that brings it closest to the value date.
func bookingDay(value time.Time, digits string) time.Time {
	const halfYear = 183 * 24 * time.Hour
	for year := value.Year() - 1; year <= value.Year()+1; year++ {
		if day, ok := dayIn(year, digits); ok && day.Sub(value).Abs() <= halfYear {
			return day
		}
	}
	return value
}

// addSwiftEntry reads a field 61, and the fields 86 or NS that follow it.
func (s *Statement) addSwiftEntry(x field, following []field) error {
	first, more := strings.TrimSpace(x.lines[0]), x.lines[1:]
	if wrappedEntry.MatchString(first) && len(more) > 0 {
		first, more = first+more[0], more[1:]
	}
	bad := problem(x.line, "the entry (:61:) is not of the form 2701310131C1234,56NTRF…", downloadAgain)
	m := entryField.FindStringSubmatch(first)
	if m == nil {
		return bad
	}
	value, validDate := swiftDate(m[1])
	amount, validAmount := parseAmount(m[5])
	if !validDate || !validAmount {
		return bad
	}
	mark := m[3]
	if mark[0] == 'E' { // expected
		s.Pending++
		return nil
	}
	e := Entry{
		Date: isoDay(bookingDay(value, m[2])), ValueDate: isoDay(value), Debit: mark[0] == 'D' ||
			mark == "RC", Reversal: mark[0] == 'R' || m[6] == "NRTI",
	}
	e.Amount = amount
	e.Reference, e.BankReference, _ = strings.Cut(m[7], "//")
	e.BankReference, _, _ = strings.Cut(e.BankReference, "/TRCD/")
	var narrative []string
	for i := 0; i < len(following) && (following[i].tag == "86" || following[i].tag == "NS"); i++ {
		narrative = append(narrative, following[i].lines...)
	}
	readNarrative(&e, narrative)
	if details := strings.TrimSpace(strings.Join(more, " ")); iban.FindString(details) == details {
		e.PartyAccount = cmp.Or(e.PartyAccount, details)
	} else if len(narrative) == 0 {
		e.Text = details
	}
	s.Entries = append(s.Entries, e)
	return nil
}
