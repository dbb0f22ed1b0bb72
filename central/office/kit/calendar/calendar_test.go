//meridian:norace

package calendar_test

import (
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/kit/calendar"
)

func TestNext(t *testing.T) {
	c, err := calendar.Calendar{Weekend: []string{"saturday", "friday"}, Holidays: []string{"2027-03-07", "03-08"}, FromHour: 9, UntilHour: 17}.Checked()
	if err != nil {
		t.Fatal(err)
	}
	zone := time.FixedZone("", 5*3600+1800)
	for from, want := range map[string]string{
		"2027-03-03 10:15": "2027-03-03 10:15",
		"2027-03-03 08:59": "2027-03-03 09:00",
		"2027-03-03 17:00": "2027-03-04 09:00",
		"2027-03-04 17:30": "2027-03-09 09:00", // the weekend and two holidays
		"2028-03-07 18:00": "2028-03-09 09:00", // the yearly holiday
	} {
		at, _ := time.ParseInLocation("2006-01-02 15:04", from, zone)
		if got := c.Next(at).Format("2006-01-02 15:04"); got != want {
			t.Errorf("after %s: %s, want %s", from, got, want)
		}
	}
}

func TestBadCalendars(t *testing.T) {
	for _, c := range []struct {
		field string
		calendar.Calendar
	}{
		{"weekend", calendar.Calendar{Weekend: calendar.Weekdays()}},
		{"weekend", calendar.Calendar{Weekend: []string{"Sat"}}},
		{"holidays", calendar.Calendar{Holidays: []string{"02-30"}}},
		{"until_hour", calendar.Calendar{FromHour: 9, UntilHour: 9}},
	} {
		_, err := c.Checked()
		if faults := fault.List(err); len(faults) != 1 || faults[0].Field != c.field {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
