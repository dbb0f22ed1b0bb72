package trial

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// What a later version changes of allowances holds as at the edges: terms from its start, the
// amount from the next period on; what it adds is given at once, what it leaves out pays no
// more. By hand, calls at 1 a second.
func TestAVersionChangesAllowances(t *testing.T) {
	sheet := func(from, usage, allowances string) string {
		return "id: m\nname: M\ncurrency: EUR\nservice: voice\n" + from + "usage: [" + usage + "{name: calls, unit: seconds, rates: [{price: 1.00 per second}]}]\n" +
			"allowances: [" + allowances + "]\nprofile: {session_limit: 1, interim: 60s}\nreservation: {quota: 5m, ttl: 180s}\noverrun: owed\n"
	}
	const later, monthly = "valid_from: 2026-05-01T00:00:00Z\n", "every: month, anchor: calendar"
	for _, c := range []struct{ name, old, new, first, want string }{
		{"a greater amount", "{name: a, unit: seconds, amount: 100s, " + monthly + "}", "{name: a, unit: seconds, amount: 250s, " + monthly + "}", "", "a 100s, money 200.00; a 250s, money 50.00"},
		{"what is left is kept by the new version's rule", "{name: a, unit: seconds, amount: 400s, " + monthly + "}",
			"{name: a, unit: seconds, amount: 100s, " + monthly + ", rollover: {max: 40s, add: true}}", "", "a 300s; a 140s, money 160.00"},
		{"a new one", "{name: a, unit: seconds, amount: 100s}", "{name: a, unit: seconds, amount: 100s}, {name: b, unit: seconds, amount: 30s}", "", "a 100s, money 200.00; b 30s, money 270.00"},
		{"one is gone", "{name: a, unit: seconds, amount: 400s}", "{name: b, unit: seconds, amount: 10s}", "", "a 300s; b 10s, money 290.00"},
		{"a component comes before the others", "{name: a, unit: seconds, amount: 400s, filter: {usage: [calls]}}", "{name: a, unit: seconds, amount: 400s, filter: {usage: [calls]}}",
			"{name: other, unit: seconds, rates: [{price: 2.00 per second}]}, ", "a 300s; a 100s, money 200.00"},
		{"a shared one", "{name: a, unit: seconds, amount: 100s, " + monthly + ", shared: {pool: p}}", "{name: a, unit: seconds, amount: 250s, " + monthly + ", shared: {pool: p, per_child: 200s}}", "",
			"a 100s, money 200.00; a 200s, money 100.00"},
	} {
		rows := try(t, sheet("", "", c.old)+"---\n"+sheet(later, c.first, c.new), "subscription,usage,start,quantity\ns,calls,2026-04-10T00:00:00Z,300s\ns,calls,2026-05-20T00:00:00Z,300s\n", "", why.Language(""))
		var got []string
		for i := range rows {
			var paid []string
			for _, p := range rows[i].Payments {
				amount := p.Amount
				if p.Unit == tariff.Seconds {
					amount = fmt.Sprintf("%ds", p.Counts)
				}
				paid = append(paid, p.Balance+" "+amount)
			}
			got = append(got, strings.Join(paid, ", "))
		}
		if s := strings.Join(got, "; "); s != c.want {
			t.Errorf("%s: got %s, want %s", c.name, s, c.want)
		}
	}
}

// Fees are those of the version that is in force when they fall due, however late one looks; who
// comes back after a lapse pays by the one that holds then.
func TestFeesOfVersions(t *testing.T) {
	sheet := func(from, price string) string {
		return "id: m\nname: M\ncurrency: EUR\nservice: internet\n" + from + "recurring: [{name: fee, price: " + price + ", every: month}]\nprofile: {session_limit: 1, interim: 60s}\noverrun: owed\n"
	}
	both := sheet("", "10") + "---\n" + sheet("valid_from: 2026-03-01T00:00:00Z\n", "20")
	for _, c := range []struct{ events, money, want string }{
		{"activate,s,2026-01-01T00:00:00Z,\nrenew,s,2026-04-01T00:00:00Z,\n", "", "10.00 10.00 20.00 20.00"},
		{"activate,s,2026-01-01T00:00:00Z,\nrenew,s,2026-02-01T00:00:00Z,\ntop-up,s,2026-03-10T00:00:00Z,25\n", "s,money,15\n", "10.00 0.00 0.00 20.00"}, // lapses, has a top-up
	} {
		var got []string
		for _, r := range try(t, both, "event,subscription,start,quantity\n"+c.events, "subscription,balance,value\n"+c.money, why.Language("")) {
			got = append(got, r.CostText)
		}
		if all := strings.Join(got, " "); all != c.want {
			t.Errorf("%s: got %s, want %s", c.events, all, c.want)
		}
	}
}

// What a version adds begins with it, also for who has had nothing to pay before; so does a shorter
// cycle, and a minimum with the next month. The last month of one that is left out is charged.
func TestAVersionAddsFees(t *testing.T) {
	sheet := func(from, fees, least string) string {
		return "id: m\nname: M\ncurrency: EUR\nservice: voice\n" + from + "recurring: [" + fees + "]\nusage: [{name: calls, unit: seconds, " + least + "rates: [{price: 0.01 per second}]}]\n" +
			"profile: {session_limit: 1, interim: 60s}\nreservation: {quota: 5m, ttl: 180s}\noverrun: owed\n"
	}
	const year, month, least = "{name: fee, price: 10, every: year, due: arrears}", "{name: fee, price: 1, every: month, due: arrears}", "counted: period, min_period: 2, "
	for _, c := range []struct{ name, old, new, least, leastLater, want string }{
		{"a first fee", "", "{name: fee, price: 3, every: month}", "", "", "fee 01-20 3.00, fee 02-20 3.00"},
		{"a shorter cycle", year, month, "", "", "fee 01-10 0.27, fee 01-20 1.00"}, // 10 of 365 days
		{"a minimum", "", "", "", least, "calls 02-01 2.00"},
		{"no minimum", "", "", least, "", "calls 01-01 1.42"}, // 22 of 31 days
	} {
		rows := try(t, sheet("", c.old, c.least)+"---\n"+sheet("valid_from: 2026-01-20T00:00:00Z\n", c.new, c.leastLater),
			"event,subscription,start\nactivate,s,2026-01-10T00:00:00Z\nrenew,s,2026-03-15T00:00:00Z\n", "", why.Language(""))
		var got []string
		for _, r := range rows {
			got = append(got, r.Usage+" "+r.From[5:10]+" "+r.CostText)
		}
		if all := strings.Join(got, ", "); all != c.want {
			t.Errorf("%s: got %s, want %s", c.name, all, c.want)
		}
	}
}

// 930.00 a month: 10 days of January and 10 of March.
func TestAPauseRefundsItsDays(t *testing.T) {
	const sheet = `{id: p, name: P, currency: EUR, zone: UTC, service: internet, overrun: owed, profile: {session_limit: 1, interim: 60s},
  recurring: [{name: fee, price: 930, every: month, anchor: calendar, proration: actual-days, cancel: unused}]}`
	events := "event,start\nactivate,2027-01-01T00:00:00Z\npause,2027-01-11T00:00:00Z\nresume,2027-03-22T00:00:00Z\n"
	var got []string
	for _, r := range try(t, sheet, events, "", why.Language("")) {
		got = append(got, r.CostText)
	}
	if all := strings.Join(got, " "); all != "930.00 -630.00 300.00" {
		t.Errorf("got %s", all)
	}
}

// On account more may be given back than is owed: 30 were paid by a top-up before 20 of them
// come back.
func TestGivenBackMoreThanOwed(t *testing.T) {
	sheet := func(id, more string) string {
		return "id: " + id + "\nname: M\ncurrency: EUR\nservice: voice\n" + more + "usage: [{name: calls, unit: seconds, rates: [{price: 0.01 per second}]}]\nprofile: {session_limit: 1, interim: 60s}\nreservation: {quota: 5m, ttl: 180s}\noverrun: owed\n"
	}
	rows := try(t, sheet("a", "recurring: [{name: fee, price: 30, every: month, proration: actual-days, cancel: unused}]\n")+"---\n"+sheet("b", ""),
		"event,offering,start,quantity\nactivate,a,2026-04-01T00:00:00Z,\ntop-up,,2026-04-02T00:00:00Z,30\nchange,b,2026-04-11T00:00:00Z,\n,,2026-04-12T00:00:00Z,10s\n", "", why.Language(""))
	if last := rows[len(rows)-1]; len(rows) != 4 || rows[2].CostText != "-20.00" || last.CostText != "0.10" {
		t.Errorf("%+v", rows)
	}
}

// Numbers that are called may be written as people do; one that a spreadsheet has rounded is told.
func TestNumbersThatAreCalled(t *testing.T) {
	const text = "id: m\nname: M\ncurrency: EUR\nservice: voice\nusage: [{name: calls, unit: seconds, destinations: [{zone: de, prefixes: [+49]}, {zone: mobile, prefixes: [+4915]}], " +
		"rates: [{zone: de, price: 1 per second}, {zone: mobile, price: 2 per second}, {price: 9 per second}]}]\nprofile: {session_limit: 1, interim: 60s}\nreservation: {quota: 5m, ttl: 180s}\noverrun: owed\n"
	var got []string
	for _, r := range try(t, text, "start,quantity,destination\n2026-03-02T10:00:00Z,1s,+49 151/23-4\n2026-03-02T10:00:00Z,1s,+49 (30) 1\n2026-03-02T10:00:00Z,1s,*any\n", "", why.Language("")) {
		got = append(got, r.Zone+" "+r.CostText)
	}
	if all := strings.Join(got, ", "); all != "mobile 2.00, de 1.00,  9.00" {
		t.Error(all)
	}
	offerings, err := sheet.Read("t.yaml", []byte(text), nil)
	if err != nil {
		t.Fatal(err)
	}
	x, err := New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = x.Rate("u.csv", []Event{{Line: 2, Start: "2026-03-02T10:00:00Z", Quantity: "1s", Destination: "4.91512E+11"}}, "")
	if err == nil || !strings.Contains(err.Error(), `u.csv:2:1: destination: "4.91512E+11" is a number that a spreadsheet has rounded`) {
		t.Errorf("got %v", err)
	}
}
