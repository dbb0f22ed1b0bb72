package trial

import (
	"slices"
	"testing"

	"meridian/internal/pure/why"
)

// Usage that lasts over the instant at which an allowance is given anew is paid by what
// there was at each time. By hand: of 2 minutes over midnight the old 60 s pay one, the
// new 60 s the other; of 3 days from noon on by 30 MB, 10 MB a day, 5, 10, 10 and 5 MB
// fall on four days, each of which has 8 MB free: 0 + 2 + 2 + 0 cost 0.01 each.
func TestUsageOverARenewal(t *testing.T) {
	t.Parallel()
	const head = "id: r\nname: R\ncurrency: EUR\nservice: main\nprofile: {session_limit: 1, interim: 60s}\noverrun: owed\n"
	for _, c := range []struct {
		name, offering, usage string
		want                  []string
	}{
		{"time", head + "reservation: {quota: 60s, ttl: 180s}\nusage: [{name: c, unit: seconds, rates: [{price: 0.01 per 1s}]}]\nallowances: [{name: v, unit: seconds, amount: 60s, every: month, anchor: calendar}]\n",
			"start,quantity\n2026-01-31T23:59:00Z,2m\n2026-02-01T00:01:00Z,10s\n", []string{"0.00 v=2m", "0.10 money=0.10"}},
		{"volume", head + "reservation: {quota: 1MB, ttl: 180s}\nusage: [{name: c, unit: bytes, rates: [{price: 0.01 per MB}]}]\nallowances: [{name: v, unit: bytes, amount: 8MB, every: day, anchor: calendar}]\n",
			"start,end,quantity\n2026-01-01T12:00:00Z,2026-01-04T12:00:00Z,30MB\n2026-01-04T12:00:00Z,,4MB\n", []string{"0.04 v=26MB money=0.04", "0.01 v=3MB money=0.01"}},
		{"a pool, by two", head + "reservation: {quota: 60s, ttl: 180s}\nusage: [{name: c, unit: seconds, rates: [{price: 0.01 per 1s}]}]\nallowances: [{name: v, unit: seconds, amount: 60s, every: month, anchor: calendar, shared: {pool: f}}]\n",
			"subscription,start,quantity\na,2026-01-31T23:59:30Z,1m\nb,2026-02-01T00:01:00Z,40s\n", []string{"0.00 v=1m", "0.10 v=30s money=0.10"}},
	} {
		var got []string
		for _, r := range try(t, c.offering, c.usage, "", why.English) {
			got = append(got, told(&r, false))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// Three minutes from 22:59: one at 1.00 and half off, two at 2.00.
func TestEveryKindOfEventIsCutWhereHappyHoursEnd(t *testing.T) {
	t.Parallel()
	const offering = `{id: h, name: H, currency: EUR, service: main, profile: {session_limit: 1, interim: 60s}, overrun: owed, reservation: {quota: 60s, ttl: 180s},
  windows: [{name: w, from: "19:00", to: "23:00"}], promotions: [{id: p, name: P, kind: happy-hours, window: w, percent: 50%}],
  usage: [{name: c, unit: seconds, rates: [{window: w, price: 1 per minute}, {price: 2 per minute}]}]}`
	usage := "event,start,quantity\nactivate,2026-03-01T00:00:00Z,\n"
	for _, event := range []string{"authorize", "debit", "debit", "debit-max"} {
		usage += event + ",2026-03-02T22:59:00Z,3m\n"
	}
	var got []string
	for _, r := range try(t, offering, usage, "balance,value\nmoney,7\n", why.English) {
		got = append(got, told(&r, false))
	}
	if want := []string{"4.50 paid=3m money=4.50", "4.50 paid=3m money=4.50", "0.00 paid=0s refused=insufficient credit", "2.50 paid=2m money=2.50"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
