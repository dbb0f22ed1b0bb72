package care

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"meridian/central/core/statements/statement"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

func TestRowsOfAStatement(t *testing.T) {
	at := func(day, hour, second int) int64 {
		return time.Date(2026, time.March, day, hour, 0, second, 0, time.UTC).UnixMicro()
	}
	usage := func(at int64, cut uint32, kind statement.LineKind, amount, owed money.Amount) statement.Line {
		return statement.Line{
			At: at, Kind: kind, Subscription: "s", Session: "x", Cut: cut, Amount: amount * money.Micro,
			Owed: owed * money.Micro, Source: fmt.Sprint("entry/", cut),
		}
	}
	st := &statement.Statement{Opening: 10 * money.Micro, Lines: []statement.Line{
		usage(at(1, 10, 0), 1, statement.LineCharge, -1, 0),
		usage(at(1, 12, 0), 2, statement.LineCharge, -2, 0),
		usage(at(1, 23, 0), 3, statement.LineCharge, -7, 0), // the next day, two hours east
		usage(at(1, 23, 0), 3, statement.LineOverrun, 0, 1),
		{At: at(3, 9, 0), Kind: statement.LineFee, Subscription: "s", Text: "s/fee/1772528400: 5 of 30 days", Amount: -20 * money.Micro, Source: "entry/4"},
		{At: at(3, 9, 1), Kind: statement.LinePayment, Amount: 30 * money.Micro, Source: "payment/p"},
	}}
	for name, c := range map[string]struct {
		itemized, fromPayment bool
		want                  []string
	}{
		"by day": {want: []string{"10.00", "-3.00 7.00 ", "-8.00 -1.00 entry/3", "30.00 29.00 payment/p", "-20.00 9.00 entry/4"}},
		"itemized": {itemized: true, want: []string{
			"10.00", "-1.00 9.00 entry/1", "-2.00 7.00 entry/2", "-8.00 -1.00 entry/3", "30.00 29.00 payment/p",
			"-20.00 9.00 entry/4",
		}},
		"since payment": {fromPayment: true, want: []string{"-1.00", "30.00 29.00 payment/p", "-20.00 9.00 entry/4"}},
	} {
		a := summarize(st, groupLines(st.Lines, time.FixedZone("east", 2*3600), c.itemized), c.fromPayment)
		got := append([]string{a.Opening}, db.Column(a.Rows, func(r ActivityRow) string { return r.Amount + " " + r.Balance + " " + r.Source })...)
		if !slices.Equal(got, c.want) || a.Closing != "9.00" {
			t.Errorf("%s: got %q, closing %s; want %q", name, got, a.Closing, c.want)
		}
	}
}
