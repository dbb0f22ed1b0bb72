package demo

import (
	"strings"
	"testing"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/pure/money"
)

func TestAPaymentArrivesExactlyOnce(t *testing.T) {
	const cent = money.Amount(money.Micro / 100)
	type lines = []apiclient.StatementLine
	first, paid := lines{{Kind: "payment", Amount: "0.01"}}, apiclient.StatementLine{Kind: "payment", Amount: "1.00"}
	cleared := apiclient.StatementLine{Kind: "debt_paid", Amount: "-0.25", Owed: "-0.25"}
	for _, c := range []struct {
		name    string
		more    lines
		closing string
		atEdge  money.Amount
		want    string // part of the error, empty for none
	}{
		{"whole", lines{paid}, "1.01", 101 * cent, ""},
		{"it cleared overrun", lines{paid, cleared}, "0.76", 76 * cent, ""},
		{"the region still has what cleared the overrun", lines{paid, cleared}, "0.76", 101 * cent, "the region has 1.01"},
		{"a millionth is missing", lines{paid}, "1.01", 101*cent - 1, "the region has 1.009999"},
		{"not at the region", lines{paid}, "1.01", cent, "the region has 0.01"},
		{"twice at the region", lines{paid}, "1.01", 201 * cent, "the region has 2.01"},
		{"not booked", nil, "0.01", cent, "has paid 0.01 now"},
		{"booked twice", lines{paid, paid}, "2.01", 201 * cent, "has paid 2.01 now"},
	} {
		b, err := bookedIn(&apiclient.Statement{Credits: c.closing, Closing: c.closing, Lines: append(c.more, first...)})
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		err = payment{who: 7, before: cent, amount: 100 * cent}.arrived(b, c.atEdge)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
}
