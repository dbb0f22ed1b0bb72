package fsm

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

const lines = `id: lines
name: Lines
currency: EUR
service: voice
usage: [{name: calls, unit: seconds, rates: [{price: 0.10 per minute}]}]
recurring: [{name: fee, price: "5.00", every: month, anchor: calendar}]
promotions: [%]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 10m, ttl: 180s}
overrun: owed
`

// What a person may have of a promotion is for all the account's subscriptions together. By
// hand, of calls of ten minutes, 1.00 each, of two lines of an account and one of another; each
// begins with a fee of 5.00.
func TestWhatAPersonMayHaveIsTheAccounts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, promotion, want string }{
		{"the first two calls half price", `{id: a, name: A, kind: discount, percent: 50%, per_person: 2, applies: [calls]}`,
			"5000000 5000000 5000000 500000 500000 500000 1000000 1000000 500000"},
		{"a fifth off, at most 0.50", `{id: a, name: A, kind: discount, percent: 20%, budget_per_person: "0.50", applies: [calls]}`,
			"5000000 5000000 5000000 800000 800000 800000 900000 1000000 800000"},
		{"one fee free", `{id: a, name: A, kind: discount, percent: 100%, per_person: 1, applies: [fee]}`,
			" 5000000  1000000 1000000 1000000 1000000 1000000 1000000"},
	} {
		at := func(n int64) string { return instantOf(t0 + n*3600) }
		events := []trial.Event{
			{Event: "activate", Subscription: "one", Account: "f", Start: at(0)},
			{Event: "activate", Subscription: "two", Account: "f", Start: at(1)},
			{Event: "activate", Subscription: "other", Start: at(2)},
		}
		for i, sub := range []string{"one", "two", "other", "one", "two", "other"} {
			events = append(events, trial.Event{Subscription: sub, Start: at(3 + int64(i)), Quantity: "600"})
		}
		o := read(t, strings.Replace(lines, "%]", c.promotion+"]", 1))
		var paid []string
		for _, x := range same(t, []tariff.Offering{*o}, nil, events) {
			paid = append(paid, strings.TrimPrefix(x, "money "))
		}
		if got := strings.Join(paid, " "); !slices.Equal(strings.Split(got, " "), strings.Split(c.want, " ")) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
