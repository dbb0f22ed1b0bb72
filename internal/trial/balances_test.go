package trial

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/why"
)

const grantsHead = `id: grants
name: Grants
currency: EUR
service: main
usage: [{name: u, unit: units, rates: [{price: 1.00}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 1, ttl: 180s}
overrun: owed
allowances:
`

// standing is what an event balances tells.
func standing(r *Rated) string {
	var list []string
	for _, l := range r.Balances {
		s := l.Balance + "=" + l.Left
		if l.Owed != "" {
			s += " owed=" + l.Owed
		}
		list = append(list, s)
	}
	return strings.Join(list, ", ")
}

// Grants of credit burn down by priority and expiry; each case by hand, what is left
// shown at its end.
func TestGrantsBurnDown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, allowances, balances string
		usage                      []string // day, hour and units
		want                       string
	}{
		{"weekly from the fourth day on: 20 of g1 each before the second day, then 20 of g2, given anew twice",
			"  - {name: g1, unit: units, amount: 100, priority: -1}\n  - {name: g2, unit: units, amount: 100, priority: -3, every: week}\n",
			",g1,80,,2024-01-31T00:00:00Z,\n,g2,100,2024-01-02T00:00:00Z,2024-02-01T00:00:00Z,2024-01-04T00:00:00Z\n",
			[]string{"01T01:00:00Z,20", "01T23:59:59Z,20", "02T00:00:00Z,20", "04T00:00:00Z,20", "11T00:00:00Z,"}, "g1=40, g2=100, money= owed=0.00"},
		{"the same an hour before it is given anew",
			"  - {name: g1, unit: units, amount: 100, priority: -1}\n  - {name: g2, unit: units, amount: 100, priority: -3, every: week}\n",
			",g1,80,,2024-01-31T00:00:00Z,\n,g2,100,2024-01-02T00:00:00Z,2024-02-01T00:00:00Z,2024-01-04T00:00:00Z\n",
			[]string{"01T01:00:00Z,20", "01T23:59:59Z,20", "02T00:00:00Z,20", "04T00:00:00Z,20", "10T23:00:00Z,"}, "g1=40, g2=80, money= owed=0.00"},
		{"a daily grant that ends after three days is given three times",
			"  - {name: g, unit: units, amount: 10, every: day, valid_for: 3 days}\n", "",
			[]string{"01T00:00:00Z,15", "02T00:00:00Z,10", "03T00:00:00Z,4", "04T00:00:00Z,1", "05T00:00:00Z,"}, "g=0, money= owed=6.00"},
		{"use before the grant is taken from it: 100 - 25 - 25",
			"  - {name: g, unit: units, amount: 100, every: year, carry_overage: true}\n", ",g,100,2024-01-02T00:00:00Z,,\n",
			[]string{"01T23:00:00Z,25", "02T01:00:00Z,25", "03T00:00:00Z,"}, "g=50, money= owed=0.00"},
		{"a reset after five hours rolls 50 of 90 over",
			"  - {name: g, unit: units, amount: 100, every: month, rollover: {max: 50}}\n", ",g,100,,,2024-01-01T05:00:00Z\n",
			[]string{"01T01:00:00Z,10", "02T00:00:00Z,"}, "g=50, money= owed=0.00"},
		{"and with overage: 110 of 100, 50 kept less 10",
			"  - {name: g, unit: units, amount: 100, every: month, rollover: {max: 50, min: 50}, carry_overage: true}\n", ",g,100,,,2024-01-01T05:00:00Z\n",
			[]string{"01T01:00:00Z,10", "01T02:00:00Z,100", "02T00:00:00Z,"}, "g=40, money= owed=0.00"},
		{"of 5.00 a week 7.00 are used, so the next has 3.00",
			"  - {name: g, unit: money, amount: 5.00, every: week, anchor: calendar, carry_overage: true}\n", "",
			[]string{"02T00:00:00Z,7", "08T00:00:00Z,"}, "g=3.00, money= owed=0.00"},
		{"of a pool of 10 a week its child has 12, ahead or not; the next has 8",
			"  - {name: g, unit: units, amount: 10, every: week, anchor: calendar, carry_overage: true, shared: {pool: p, per_child: 12}}\n", "",
			[]string{"02T00:00:00Z,11", "02T00:00:00Z,4", "08T00:00:00Z,"}, "g=8, money= owed=3.00"},
		{"what nothing pays is owed, the rest of the money stays",
			"  - {name: g, unit: units, amount: 10}\n", ",money,2.50,,,\n",
			[]string{"01T01:00:00Z,15", "02T00:00:00Z,"}, "g=0, money=0.00 owed=2.50"},
	} {
		usage := "start,quantity,event\n"
		for _, u := range c.usage {
			event := ","
			if strings.HasSuffix(u, ",") {
				event += eventBalances
			}
			usage += "2024-01-" + u + event + "\n"
		}
		rated := try(t, grantsHead+c.allowances, usage, "subscription,balance,value,from,expires,renews\n"+c.balances, why.English)
		if got := standing(&rated[len(rated)-1]); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// A zone that has no rate of its own is priced as every destination, and is still the one
// that an allowance is for and a profile bars: 40 s of 50 are the bundle's, 10 cost 1.00
// each; the island cannot be called.
func TestAZoneWithoutARateIsAZone(t *testing.T) {
	t.Parallel()
	const offering = `id: zones
name: Zones
currency: EUR
service: voice
usage: [{name: c, unit: seconds, destinations: [{zone: uk, prefixes: [447956]}, {zone: island, prefixes: [+354]}], rates: [{price: 1.00 per 1s}]}]
allowances: [{name: v, unit: seconds, amount: 40s, filter: {zones: [uk]}}]
profile: {session_limit: 1, interim: 60s, bar_zones: [island]}
reservation: {quota: 60s, ttl: 180s}
overrun: owed
`
	var got []string
	for _, r := range try(t, offering, "start,quantity,destination\n2026-03-02T10:00:00Z,10s,33\n2026-03-02T10:00:00Z,50s,447956933443\n2026-03-02T10:00:00Z,1s,+3541\n", "subscription,balance,value\n,money,21\n", why.English) {
		got = append(got, told(&r, false)+" "+r.Barred)
	}
	if want := []string{"10.00 money=10.00 ", "10.00 v=40s money=10.00 ", "0.00 the offering's own profile bars zone island"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// JSON has numbers as they are written, with quotes and without.
func TestUsageInJSON(t *testing.T) {
	t.Parallel()
	in, err := ReadUsage("u.json", []byte(`{"balances": [{"balance": "money", "value": 0.10}], "usage": [{"start": "2026-03-02T10:00:00Z", "quantity": 65, "session": null}, {"quantity": "1.50"}]}`))
	if err != nil || in.Balances[0].Value != "0.10" || in.Usage[0].Quantity != "65" || in.Usage[0].Session != "" || in.Usage[1].Quantity != "1.50" {
		t.Errorf("got %+v, %v", in, err)
	}
	for _, wrong := range []string{`[{"quantity": [1]}]`, `[{"quantity": true}]`, `[{"amount": 1}]`, `[7]`} {
		if _, err := ReadUsage("u.json", []byte(wrong)); err == nil || !strings.Contains(err.Error(), "u.json:1:1: usage[0]") {
			t.Errorf("%s: got %v", wrong, err)
		}
	}
}

// An invoice that has been unpaid for two days slows, to the second, until it is paid; a second
// one does not begin the days anew.
func TestAnOverdueInvoiceSwitchesTheProfile(t *testing.T) {
	t.Parallel()
	sheet := strings.Replace(grantsHead, "allowances:\n", "profiles: [{name: late, up: 1Mbit, down: 1Mbit}]\nswitches: [{when: [{kind: overdue, days: 2}], profile: late}]\n", 1)
	list := try(t, sheet, "start,event,quantity\n2024-01-01T08:00:00Z,,1\n2024-01-01T09:00:00Z,overdue,\n2024-01-02T09:00:00Z,overdue,\n"+
		"2024-01-03T08:59:59Z,,1\n2024-01-03T09:00:00Z,,1\n2024-01-03T10:00:00Z,paid,\n2024-01-03T10:00:00Z,,1\n", "", why.English)
	var got []string
	for i := range list {
		if list[i].Event == "" {
			got = append(got, list[i].Profile)
		}
	}
	if want := []string{"", "", "late", ""}; !slices.Equal(got, want) {
		t.Errorf("profiles %q, want %q", got, want)
	}
}
