package bankfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

var (
	// Field 34F, the smallest amount that is reported: currency, mark, amount.
	floorField = regexp.MustCompile(`^([A-Z]{3}) ?[CD]? ?([\d,.]*)`)
	// Fields 90C and 90D, the entries of one direction: count, currency, sum.
	sumField = regexp.MustCompile(`^\d+ ?([A-Z]{3}) ?([\d,.]+)`)
	// Field 13D, the time of the report.
	timeField = regexp.MustCompile(`^\d{6}`)
)

// readReport completes a message with its fields 13, 34 and 90, if they make it an MT942.
func (s *Statement) readReport(fields []field) {
	hasFloor := slices.ContainsFunc(fields, func(x field) bool { return x.tag == "34F" })
	if len(fields) == 0 || !hasFloor && (s.Opening != nil || s.Closing != nil) {
		return
	}
	s.Format, s.excerpt = MT942, true
	if strings.HasPrefix(s.ID, "STARTDISP") { // German banks list the entries that are not booked yet under this name
		s.Pending, s.Entries = s.Pending+len(s.Entries), nil
	}
	complete := s.Pending == 0 // banks differ in whether their sums cover what the report leaves out
	sums := map[bool]money.Amount{}
	for _, x := range fields {
		text := strings.TrimSpace(x.lines[0])
		if m := floorField.FindStringSubmatch(text); x.tag == "34F" && m != nil {
			s.Currency, complete = currencyCode(m[1]), complete && strings.Trim(m[2], "0,.") == ""
		} else if m := sumField.FindStringSubmatch(text); x.tag[:2] == "90" && m != nil {
			s.Currency = cmp.Or(s.Currency, currencyCode(m[1]))
			sums[x.tag == "90D"], _ = parseAmount(m[2]) // one that cannot be read differs from the entries
		} else if digits := timeField.FindString(text); x.tag[:2] == "13" && digits != "" && len(s.Entries) == 0 {
			day, _ := swiftDate(digits) // the period then stays unknown
			s.From, s.To = isoDay(day), isoDay(day)
		}
	}
	listed := map[bool]money.Amount{}
	for i := range s.Entries {
		listed[s.Entries[i].Debit] += s.Entries[i].Amount
	}
	for i, side := range []string{"credits", "debits"} {
		if sum, stated := sums[i == 1]; complete && stated && sum != listed[i == 1] {
			s.Problems = append(s.Problems, fmt.Sprintf("the report gives its %s as %s, but lists %s", side,
				s.Currency.Exact(sum), s.Currency.Exact(listed[i == 1])))
		}
	}
}
