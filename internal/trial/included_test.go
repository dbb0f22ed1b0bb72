package trial

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/why"
)

// Each period has 30 days, and a gigabyte beyond the allowance costs 1.00.
func TestVolumeFollowsItsFee(t *testing.T) {
	const (
		byDays = "every: month, anchor: calendar, proration: actual-days, cancel: unused"
		data   = "{name: data, unit: bytes, rates: [{price: 1.00 per GB}]}"
		capped = "usage: [{name: data, unit: bytes, counted: period, max_period: 10.00, rates: [{price: 1.00 per GB}]}]"
		start  = ",2026-04-01T00:00:00Z\n"
	)
	plan := func(id, fee, more string) string {
		return fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}\n"+
			"reservation: {quota: 10MB, ttl: 180s}\nrecurring: [{name: fee, price: %s}]\n%s\n", id, fee, more)
	}
	includes := func(terms string) string {
		return "usage: [" + data + ", {name: pack, unit: events, rates: [{price: '5.00'}]}]\n" +
			"allowances: [{name: included, unit: bytes, amount: " + terms + "}, " +
			"{name: bought, unit: bytes, amount: 8GB, sold_by: pack, valid_for: 30 days}]"
	}
	offerings, err := sheet.Read("plans.yaml", []byte(strings.Join([]string{
		plan("small", "30.00, "+byDays, includes("60GB, every: month")),
		plan("large", "60.00, "+byDays, includes("300GB, every: month")),
		plan("late", "30.00, every: 30 days", includes("20GB, every: 30 days")),
		plan("bare", "30.00, "+byDays, "usage: ["+data+"]"),
		plan("rated", "30.00, "+byDays, "usage: ["+data+", {name: pack, unit: events, rates: [{price: '5.00'}]}, "+
			"{name: pack price, unit: bytes, rates: [{price: 0.10 per GB}]}]\n"+
			"allowances: [{name: bought, unit: bytes, amount: 8GB, sold_by: pack, rated_by: pack price, filter: {usage: [data]}}]"),
		plan("one", "30.00, "+byDays, capped),
		plan("two", "30.00, "+byDays, capped),
	}, "---\n")), nil)
	if err != nil {
		t.Fatal(err)
	}
	use := func(day, quantity string) string { return ",,2026-" + day + "T00:00:00Z," + quantity + ",data\n" }
	for _, c := range []struct{ name, money, events, want string }{
		{"an upgrade", "", "activate,small" + start + use("04-02", "20GB") + "change,large,2026-04-11T00:00:00Z\n" + use("04-12", "201GB"),
			"30.00 0.00 -20.00 40.00 1.00"},
		{"a late renewal", "30.00", "activate,late" + start + "top-up,,2026-05-21T00:00:00Z,100.00\n" +
			use("05-22", "20GB") + use("06-05", "1GB") + use("06-21", "20GB"), "30.00 0.00 0.00 30.00 0.00 1.00 30.00 0.00"},
		{"a pack", "", "activate,small" + start + ",,2026-04-02T00:00:00Z,1,pack\nchange,bare,2026-04-11T00:00:00Z\n" + use("04-12", "10GB"),
			"30.00 5.00 -20.00 20.00 2.00"},
		{"a pack with prices", "", "activate,rated" + start + ",,2026-04-02T00:00:00Z,1,pack\nchange,bare,2026-04-11T00:00:00Z\n" +
			use("04-12", "10GB"), "30.00 5.00 -20.00 20.00 2.80"},
		{"a cap", "", "activate,one" + start + use("04-02", "8GB") + "change,two,2026-04-11T00:00:00Z\n" + use("04-12", "8GB"),
			"30.00 8.00 -20.00 20.00 2.00"},
		{"an end", "", "activate,small" + start + use("04-02", "50GB") + "cancel,,2026-04-11T00:00:00Z\n", "30.00 0.00 -5.00"},
	} {
		x, err := New(offerings, nil)
		if err != nil {
			t.Fatal(err)
		}
		in, err := ReadUsage("life.csv", []byte("event,offering,start,quantity,usage\n"+c.events))
		if err != nil {
			t.Fatal(err)
		}
		if c.money != "" {
			if err := x.Start("balances", []Balance{{Balance: "money", Value: c.money}}); err != nil {
				t.Fatal(err)
			}
		}
		rated, err := x.Rate("life.csv", in.Usage, why.English)
		var costs []string
		for _, r := range rated {
			costs = append(costs, r.CostText)
		}
		if got := strings.Join(costs, " "); got != c.want || err != nil {
			t.Errorf("%s: got %s (%v), want %s", c.name, got, err, c.want)
		}
	}
}
