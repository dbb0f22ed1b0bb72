package branches

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/money"
)

func TestDueDates(t *testing.T) {
	day := func(month time.Month, n int) time.Time { return time.Date(2027, month, n, 0, 0, 0, 0, time.UTC) }
	fee := func(month time.Month) oldEntry {
		return oldEntry{Side: charge, At: day(month, 1), Amount: 100 * money.Micro}
	}
	bill := func(month time.Month, open money.Amount, due time.Time) oldEntry {
		return oldEntry{Side: invoice, At: day(month, 2), Due: due, Open: open * money.Micro, Reference: month.String()}
	}
	for _, test := range []struct {
		name    string
		debt    money.Amount
		entries []oldEntry
		want    string
	}{
		{"credit", -5, []oldEntry{fee(1)}, ""},
		{"no history", 850, nil, ""},
		{"invoices", 850, []oldEntry{bill(1, 500, day(1, 20)), bill(2, 350, time.Time{})}, "01-20 500.00 January; 02-16 350.00 February"},
		{"the newest invoices are the unpaid ones", 400, []oldEntry{bill(1, 500, day(1, 20)), bill(2, 350, day(2, 20))},
			"01-20 50.00 January; 02-20 350.00 February"},
		{"charges only", 150, []oldEntry{fee(1), fee(2), fee(3)}, "02-01 50.00; 03-01 100.00"},
		{"daily charges", 250, []oldEntry{fee(1), fee(2), {Side: charge, At: day(2, 2), Amount: 100 * money.Micro}}, "01-01 50.00; 02-01 200.00"},
		{"more than the open invoices", 300, []oldEntry{fee(1), fee(2), fee(3), bill(3, 100, day(3, 20))}, "01-01 100.00; 02-01 100.00; 03-20 100.00 March"},
		{"older than the history", 850, []oldEntry{fee(2), fee(3)}, "02-01 750.00; 03-01 100.00"},
		{"running charges", 200, []oldEntry{fee(2), bill(2, 100, day(2, 20)), fee(3)}, "02-20 100.00 February; 03-24 100.00"},
	} {
		var got []string
		for _, p := range dueDates(test.debt*money.Micro, test.entries, 14, time.Time{}, day(3, 10), time.UTC) {
			got = append(got, strings.TrimSpace(fmt.Sprint(p.Due.Format("01-02"), " ", p.Amount, " ", p.Invoice)))
		}
		if text := strings.Join(got, "; "); text != test.want {
			t.Errorf("%s: %q, want %q", test.name, text, test.want)
		}
	}
}
