//meridian:norace

package sla_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/office/kit/calendar"
	"meridian/central/office/support/tickets/sla"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	out, err := time.Parse("2006-01-02 15:04 -0700", text)
	if err != nil {
		t.Fatal(err)
	}
	return out.UTC()
}

func TestDeadlines(t *testing.T) {
	office := func(weekend string, holidays ...string) *calendar.Calendar {
		return &calendar.Calendar{Weekend: strings.Fields(weekend), Holidays: holidays, FromHour: 9, UntilHour: 18}
	}
	const berlin, west, gulf = "Europe/Berlin", "saturday sunday", "friday saturday"
	night := &calendar.Calendar{UntilHour: 6}
	for _, c := range []struct {
		name, zone string
		week       *calendar.Calendar // nil for around the clock
		from       string
		hours      int
		due        string
	}{
		{"ends with the day", berlin, office(west), "2027-03-01 14:00 +0100", 4, "2027-03-01 18:00 +0100"},
		{"opened at night", berlin, office(west), "2027-03-01 23:17 +0100", 4, "2027-03-02 13:00 +0100"},
		{"weekend with clocks forward", berlin, office(west), "2027-03-26 16:30 +0100", 4, "2027-03-29 11:30 +0200"},
		{"weekend with clocks back", berlin, office(west), "2027-10-29 16:30 +0200", 4, "2027-11-01 11:30 +0100"},
		{"clocks forward and a holiday", berlin, office(west, "2027-03-29"), "2027-03-26 16:30 +0100", 4, "2027-03-30 11:30 +0200"},
		{"yearly holiday", berlin, office(west, "01-01"), "2026-12-31 17:00 +0100", 2, "2027-01-04 10:00 +0100"},
		{"around the clock, forward", berlin, nil, "2027-03-27 23:00 +0100", 8, "2027-03-28 08:00 +0200"},
		{"around the clock, back", berlin, nil, "2027-10-30 23:00 +0200", 8, "2027-10-31 06:00 +0100"},
		{"a shift loses an hour", berlin, night, "2027-03-28 00:00 +0100", 6, "2027-03-29 01:00 +0200"},
		{"a shift gains an hour", berlin, night, "2027-10-31 00:00 +0200", 7, "2027-10-31 06:00 +0100"},
		{"Friday and Saturday off", "Asia/Riyadh", office(gulf), "2027-03-04 16:00 +0300", 4, "2027-03-07 11:00 +0300"},
		{"a holiday before that weekend", "Asia/Riyadh", office(gulf, "09-23"), "2027-09-22 17:00 +0300", 4, "2027-09-26 12:00 +0300"},
		{"that weekend without its midnight", "Africa/Cairo", office(gulf), "2024-04-25 17:00 +0200", 4, "2024-04-28 12:00 +0300"},
		{"an offset that is no whole hour", "Asia/Kathmandu", office(west), "2027-03-01 17:10 +0545", 1, "2027-03-02 09:10 +0545"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := sla.Policy{Zone: c.zone, Calendar: *cmp.Or(c.week, office(west)),
				Targets: []sla.Target{{Priority: "low", ResponseMinutes: c.hours * 60, ResolutionMinutes: c.hours * 60, AroundTheClock: c.week == nil}}}
			timer, due := sla.Start(p, "low", at(t, c.from)), at(t, c.due)
			if !timer.Due().Equal(due) {
				t.Errorf("due %s, want %s", timer.Due(), due)
			}
			if timer.Level(due) != sla.Warning || timer.Level(due.Add(time.Second)) != sla.Breach {
				t.Error("the breach does not begin just after the deadline")
			}
			if timer.Pause(due); timer.Used != time.Duration(c.hours)*time.Hour {
				t.Errorf("%s is used at the deadline", timer.Used)
			}
		})
	}
}

func TestPausesAndChanges(t *testing.T) {
	march := func(text string) time.Time { return at(t, "2027-03-"+text+" +0000") }
	p := sla.Default("UTC", "EUR")
	timer := sla.Start(p, "high", march("01 09:00"))
	want := func(now, alerts, due string) {
		t.Helper()
		if got := fmt.Sprint(timer.Advance(march(now))); got != alerts || !timer.Due().Equal(march(due)) {
			t.Fatalf("at %s: %s, due %s; want %s, due %s", now, got, timer.Due(), alerts, due)
		}
	}
	want("01 10:45", "[{response warning}]", "01 11:00")
	want("01 11:00", "[]", "01 11:00")
	timer.Response.Done = true
	timer.Pause(march("01 11:00"))
	want("05 16:00", "[]", "01 18:00")
	timer.Resume(march("05 16:00")) // a Friday, with seven hours left
	want("08 12:00", "[{resolution warning}]", "08 14:00")
	timer.Change(p, "normal", march("08 12:00")) // 20 of 27 hours are left
	want("10 13:00", "[]", "10 14:00")
	want("10 15:00", "[{resolution breach}]", "10 14:00")
	timer.Change(p, "low", march("10 15:00"))
	want("30 15:00", "[]", "10 14:00")
	if next := timer.NextCheck(march("30 15:00")); next != nil {
		t.Errorf("a breached ticket is checked again at %s", next)
	}
}
