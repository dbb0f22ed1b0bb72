//meridian:norace

package showcase

import (
	"slices"
	"testing"
	"time"
)

func closedMonths(steps []step) (months []string) {
	for _, s := range steps {
		if s.closes != "" {
			months = append(months, s.closes)
		}
	}
	return months
}

func TestTheCalendarOfSomeDates(t *testing.T) {
	const minute = "2006-01-02 15:04"
	for _, c := range []struct{ end, start, lastStep, lastClosed string }{
		{"2027-01-04 20:00", "2026-01-01 10:00", "2027-01-01 10:00", "2026-11"},
		{"2027-01-01 00:00", "2025-12-01 10:00", "2026-12-22 10:00", "2026-10"}, // December is not billed yet
		{"2027-01-01 03:00", "2025-12-01 10:00", "2026-12-22 10:00", "2026-11"},
		{"2027-01-01 12:00", "2026-01-01 10:00", "2027-01-01 10:00", "2026-11"},
		{"2027-03-31 23:59", "2026-03-01 10:00", "2027-03-22 10:00", "2027-01"},
		{"2027-06-08 10:30", "2026-06-01 10:00", "2027-06-01 10:00", "2027-04"},
		{"2028-02-29 15:00", "2027-02-01 10:00", "2028-02-22 10:00", "2027-12"},
		{"2028-03-01 06:00", "2027-02-01 10:00", "2028-02-22 10:00", "2028-01"},
		{"2029-02-28 15:00", "2028-02-01 10:00", "2029-02-22 10:00", "2028-12"},
	} {
		end, err := time.Parse(minute, c.end)
		if err != nil {
			t.Fatal(err)
		}
		steps := calendar(end)
		closed := closedMonths(steps)
		got := []string{HistoryStart(end).Format(minute), steps[len(steps)-1].at.Format(minute), closed[len(closed)-1]}
		if want := []string{c.start, c.lastStep, c.lastClosed}; !slices.Equal(got, want) {
			t.Errorf("a history until %s has %q, want %q", c.end, got, want)
		}
	}
}

func TestEveryDateHasAWholeHistory(t *testing.T) {
	tokyo := time.FixedZone("", 9*3600) // the machine's zone must not matter
	for day := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC); day.Year() < 2031; day = day.AddDate(0, 0, 1) {
		for _, hour := range []int{0, 2, 3, 10, 11, 12, 23} {
			end := day.Add(time.Duration(hour) * time.Hour).In(tokyo)
			if problem := checkHistory(end); problem != "" {
				t.Fatalf("a history until %s: %s", end.UTC(), problem)
			}
		}
	}
}

func checkHistory(end time.Time) (problem string) {
	const day = 24 * time.Hour
	steps := calendar(end)
	weeks := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.repairs })
	for i := 1; i < len(steps); i++ {
		if steps[i].at.Sub(steps[i-1].at) < time.Hour {
			return "its steps are out of order"
		}
	}
	var months []string // all before the last one that is billed
	for m := monthStart(steps[0].at); m.AddDate(0, 1, 0).Before(lastMonthEnd(end)); m = m.AddDate(0, 1, 0) {
		months = append(months, m.Format("2006-01"))
	}
	switch last := steps[len(steps)-1].at; {
	case !steps[0].at.Equal(HistoryStart(end)) || end.Sub(steps[0].at) < 365*day:
		return "it does not begin a year earlier"
	case len(weeks) <= fullWeeks || len(steps) != len(weeks)+1:
		return "a week or the outage's end is missing"
	case end.Sub(last) < time.Hour || end.Sub(last) > 11*day:
		return "its last step is not shortly before the end"
	case !slices.Equal(closedMonths(steps), months):
		return "it closes the wrong months"
	case weeks[firstMove].at.Sub(weeks[forecastWeek].at) < 31*day:
		return "the first wave gives less than 30 days' notice"
	case weeks[firstMove].at.AddDate(0, 1, 2).After(end):
		return "the first wave is not invoiced"
	}
	return ""
}

func TestCustomersJoinEvenly(t *testing.T) {
	joiners := map[int]int{}
	for _, l := range historicLines() {
		if l.joins >= fullWeeks {
			t.Errorf("%s joins in week %d, which some histories lack", l.id, l.joins)
		}
		if l.payer == "" {
			joiners[l.joins]++
		}
	}
	for week, n := range joiners {
		if n+joinersPerWeek > 12 {
			t.Errorf("%d customers join in week %d", n+joinersPerWeek, week)
		}
	}
}
