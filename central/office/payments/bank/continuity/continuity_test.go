//meridian:norace

package continuity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/format/bankfile"
)

// filesOf reads statements of the form "format account from to opening closing", where - stands for nothing.
func filesOf(text string) (files []file) {
	for line := range strings.SplitSeq(text, ";") {
		f := strings.Fields(line)
		balance := func(text string) *string {
			if text == "-" {
				return nil
			}
			return new(text + ".00")
		}
		files = append(files, file{Format: f[0], Statements: []bankfile.Summary{{Account: f[1], Currency: "EUR",
			From: "2027-" + f[2], To: "2027-" + f[3], Opening: balance(f[4]), Closing: balance(f[5])}}})
	}
	return files
}

func TestMissingStatementsOfMarch(t *testing.T) {
	for _, c := range []struct{ name, statements, want string }{
		{"complete, in any order", "MT940 A 03-16 03-31 20 30; MT940 A 02-01 02-28 0 10; MT940 a 03-01 03-15 10 20", ""},
		{"one is missing", "MT940 A 03-01 03-10 10 20; MT940 A 03-21 03-31 25 30", "statement_gap A 03-10 03-21 5.00"},
		{"the first is missing", "MT940 A 02-01 02-28 0 10; MT940 A 03-08 03-31 4 9", "statement_gap A 02-28 03-08 -6.00"},
		{"the last is missing", "MT940 A 03-01 03-20 0 10; MT940 A 04-01 04-02 12 9", "statement_gap A 03-20 04-01 2.00"},
		{"all are missing", "MT940 A 02-01 02-28 0 10; MT940 A 04-01 04-02 12 9", "statement_gap A 02-28 04-01 2.00"},
		{"one of April is missing", "MT940 A 03-01 03-31 0 10; MT940 A 04-05 04-06 12 9", ""},
		{"one of February is missing", "MT940 A 02-01 02-10 0 10; MT940 A 02-20 03-31 12 9", ""},
		{"an old balance comes again", "MT940 A 03-01 03-05 0 10; MT940 A 03-06 03-10 10 20; MT940 A 03-21 03-31 10 9",
			"statement_gap A 03-10 03-21 -10.00"},
		{"a file imported twice", "MT940 A 03-01 03-10 0 10; MT940 A 03-21 03-31 7 7; MT940 A 03-21 03-31 7 7",
			"statement_gap A 03-10 03-21 -3.00"},
		{"pages of one day", "MT940 A 03-30 03-30 0 10; MT940 A 03-31 03-31 5 7; MT940 A 03-31 03-31 10 5", ""},
		{"a day's last page is missing", "MT940 A 03-29 03-30 0 10; MT940 A 03-30 03-31 15 7",
			"statement_gap A 03-30 03-30 5.00"},
		{"downloads that overlap", "table A 03-01 03-15 0 10; table A 03-15 03-25 8 12; table A 03-20 03-31 11 9", ""},
		{"two accounts", "MT940 A 03-01 03-31 0 10; MT940 B 03-01 03-15 0 50; MT940 B 03-16 03-31 10 9",
			"statement_gap B 03-15 03-16 -40.00"},
		{"two accounts without names", "table - 02-01 02-28 0 10; table - 02-01 02-26 0 50; table - 03-01 03-31 50 9", ""},
		{"an intraday report fills no gap", "camt.053 A 03-01 03-10 0 10; camt.052 A 03-11 03-11 10 12; " +
			"camt.053 A 03-12 03-31 12 9", "statement_gap A 03-10 03-12 2.00"},
		{"no balances", "table A 03-01 03-05 - -; table A 03-10 03-12 - -", "uncovered_days A 03-05 03-10 last_statement A 03-12"},
		{"no balances, and a long weekend", "table A 03-01 03-05 - -; table A 03-09 03-31 - -", ""},
		{"after one without balances", "table A 03-01 03-05 0 5; table A 03-06 03-12 - -; table A 03-13 03-31 8 9", ""},
		{"nothing after the 27th", "MT940 A 03-01 03-27 0 10", "last_statement A 03-27"},
		{"nothing after a long weekend", "MT940 A 03-01 03-28 0 10", ""},
		{"nothing since February", "MT940 A 02-01 02-28 0 10", "last_statement A 02-28"},
		{"an account that is no longer used", "MT940 A 01-01 01-31 0 10", ""},
	} {
		var got []string
		for _, r := range missing(filesOf(c.statements), time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)) {
			got = append(got, strings.Fields(fmt.Sprintln(r.Kind, r.ID, r.Since, r.Day, r.Amount))...)
		}
		if text := strings.ReplaceAll(strings.Join(got, " "), "2027-", ""); text != c.want {
			t.Errorf("%s: got %q, want %q", c.name, text, c.want)
		}
	}
}
