package trial

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/why"
)

const slowInDebt = `{id: d, name: D, currency: EUR, service: main, profile: {session_limit: 1, interim: 60s}, overrun: owed,
  usage: [{name: u, unit: events, rates: [{price: 1000000}]}],
  profiles: [{name: slow, down: 1Mbit, up: 1Mbit}], switches: [{when: [{kind: balance-negative}], profile: slow}]}`

func TestAPaymentEndsANegativeBalance(t *testing.T) {
	t.Parallel()
	const usage = `event,start,quantity
activate,2026-01-01T00:00:00Z,
,2026-01-02T00:00:00Z,1
top-up,2026-01-03T00:00:00Z,2000000
,2026-01-04T00:00:00Z,1
`
	rated := slices.DeleteFunc(try(t, slowInDebt, usage, "balance,value\nmoney,0\n", why.English), func(r Rated) bool { return r.Event != "" })
	if rated[0].Profile != "slow" || rated[1].Profile != "" {
		t.Errorf("profile %q in debt, %q after the payment", rated[0].Profile, rated[1].Profile)
	}
}

func TestADebtThatDoesNotFitIsAFault(t *testing.T) {
	t.Parallel()
	offerings, err := sheet.Read("t.yaml", []byte(slowInDebt), nil)
	if err != nil {
		t.Fatal(err)
	}
	x, err := New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = x.Rate("u.csv", slices.Repeat([]Event{{Line: 7, Start: "2026-01-01T00:00:00Z", Quantity: "2000000"}}, 6), why.English)
	if err == nil || !strings.Contains(err.Error(), "u.csv:7") {
		t.Error(err)
	}
}
