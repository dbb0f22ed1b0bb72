package sheet

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
)

func TestQuantitiesAreExact(t *testing.T) {
	for _, c := range []struct {
		text string
		unit tariff.Unit
		want int64 // -1 = refused
	}{
		{"1.5GB", tariff.Bytes, 1_500_000_000},
		{"0.5 KiB", tariff.Bytes, 512},
		{"1.0001kB", tariff.Bytes, -1},
		{"0.000000000001TB", tariff.Bytes, 1},
		{"1.5h", tariff.Seconds, 5400},
		{"1.5s", tariff.Seconds, -1},
		{"10000000000TB", tariff.Bytes, -1},
		{".GB", tariff.Bytes, -1},
		{"1.-5GB", tariff.Bytes, -1},
		{"1.5", tariff.Events, -1},
		{"100 minutes", tariff.Seconds, 6000},
		{"15 min", tariff.Seconds, 900},
		{"1 hour", tariff.Seconds, 3600},
		{"minutes", tariff.Seconds, -1},
		{"1.5", tariff.Units, 1_500_000},
	} {
		if n, err := ParseQuantity(c.text, c.unit); err == nil && n != c.want || err != nil && c.want >= 0 {
			t.Errorf("%s %s is %d, %v; want %d", c.text, c.unit, n, err, c.want)
		}
	}
}

// A price is read as people write it.
func TestPricesAsPeopleWriteThem(t *testing.T) {
	for _, c := range []struct {
		text string
		unit tariff.Unit
		want tariff.Price // without Per = refused
	}{
		{"0.10 per minute", tariff.Seconds, tariff.Price{Amount: 100_000, Per: 60}},
		{"0.10/min", tariff.Seconds, tariff.Price{Amount: 100_000, Per: 60}},
		{"0.10 per h", tariff.Seconds, tariff.Price{Amount: 100_000, Per: 3600}},
		{"2.50 / GB", tariff.Bytes, tariff.Price{Amount: 2_500_000, Per: 1e9}},
		{"0.05 per SMS", tariff.Events, tariff.Price{Amount: 50_000, Per: 1}},
		{"0.05 per MB", tariff.Events, tariff.Price{}},
		{"0.05 per month", tariff.Seconds, tariff.Price{}},
		{"0.05 per ", tariff.Events, tariff.Price{}},
		{"0.05/", tariff.Seconds, tariff.Price{}},
	} {
		if p, err := parsePrice(c.text, c.unit); p != c.want || (err == nil) != (c.want.Per > 0) {
			t.Errorf("%q is %+v, %v; want %+v", c.text, p, err, c.want)
		}
	}
}

func TestCalendarAsPeopleWriteIt(t *testing.T) {
	for text, want := range map[string]tariff.Period{"monthly": {Unit: tariff.Month, Count: 1}, "weekly": {Unit: tariff.Week, Count: 1}, "daily": {Unit: tariff.Day, Count: 1},
		"quarter": {Unit: tariff.Month, Count: 3}, "2 weeks": {Unit: tariff.Week, Count: 2}, "2 monthly": {}, "1 quarter": {}, "quarter x": {}, "moon": {}} {
		if p, err := parsePeriod(text); p != want || (err == nil) != (want.Count > 0) {
			t.Errorf("%q is %+v, %v; want %+v", text, p, err, want)
		}
	}
	for text, want := range map[string]string{"sat": "[sat]", "Saturday": "[sat]", "Fri-mon": "[fri sat sun mon]", "tues": "[tue]", "su": "[]", "saturn": "[]", "": "[]"} {
		if days, _ := parseWeekdays(text); fmt.Sprint(days) != want {
			t.Errorf("%q is %v, want %s", text, days, want)
		}
	}
	for text, want := range map[string]int64{"6:00": 21600, "06:00": 21600, "6:0": -1, "006:00": -1, ":00": -1} {
		if n, err := parseTimeOfDay(text); err == nil && n != want || err != nil && want >= 0 {
			t.Errorf("%q is %d, %v", text, n, err)
		}
	}
}

// Who writes another system's word for a field is told ours.
func TestWordsOfOtherSystems(t *testing.T) {
	for record, words := range map[string]map[string]string{
		"offering":    {"timezone": "zone", "bundles": "allowances"},
		"recurring":   {"interval": "every", "prorated": "proration", "in_advance": "due"},
		"rate":        {"connect_fee": "fee", "increment": "next"},
		"tier":        {"to_value": "up_to", "from": "begins where", "flat_amount": "flat"},
		"usage":       {"price": "rates", "tiers": "rates"},
		"allowance":   {"weight": "priority", "expires": "valid_for"},
		"promotion":   {"valid-from": "from", "percent_off": "percent"},
		"profile":     {"speed": "down"},
		"threshold":   {"type": "metric"},
		"one_time":    {"amount": "price"},
		"tenure":      {"discount": "percent"},
		"eligibility": {"segment": "segments"},
	} {
		for word, field := range words {
			r := &reader{faults: &sink{}}
			for _, x := range language() {
				if x.name == record {
					r.unknown(&x, &entry{key: word, value: &node{kind: text}}, word)
				}
			}
			if len(r.faults.list) != 1 || !strings.Contains(r.faults.list[0].Remedy, field) {
				t.Errorf("%s.%s: %v, want %s", record, word, Faults(r.faults.list), field)
			}
		}
	}
	names := map[string]bool{}
	for _, x := range language() {
		for _, f := range x.fields {
			names[f.name] = true
		}
	}
	for name := range elsewhere() {
		if !names[name] {
			t.Errorf("%s is no field", name)
		}
	}
}
