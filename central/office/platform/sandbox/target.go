package sandbox

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/kit/calendar"
	"meridian/internal/process/clockfile"
)

// maxYears is the longest single advance. The clock never goes back, so a mistyped year must not be taken.
const maxYears = 5

var span = regexp.MustCompile(`^(\d{1,6}) ?(minute|hour|day|week|month|year)s?$`)

// target returns the instant that a request names. Days and longer units keep the time of day in now's zone.
func target(to, by string, now time.Time) (at time.Time, err error) {
	field, value := "to", to
	switch {
	case (to == "") == (by == ""):
		return at, fault.Bad("to", to, "exactly one of to and by is needed", "give to, such as 2027-03-01, or by, such as 3months")
	case by != "":
		field, value = "by", by
		at, err = after(by, now)
	default:
		at, err = instant(to, now.Location())
	}
	switch {
	case err != nil:
		return at, err
	case !at.After(now):
		return at, fault.Bad(field, value, "the clock only moves forward", "give a time after "+now.Format(time.RFC3339))
	case at.After(now.AddDate(maxYears, 0, 0)) || at.UTC().Year() > clockfile.LastYear:
		return at, fault.Bad(field, value, "that is too far ahead",
			fmt.Sprintf("advance by at most %d years at a time, and not beyond %d", maxYears, clockfile.LastYear))
	}
	return at, nil
}

func instant(text string, zone *time.Location) (time.Time, error) {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.Truncate(time.Microsecond), nil
	}
	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return day, fault.Bad("to", text, "this is not a time", "write 2027-03-01 or 2027-03-01T09:30:00Z")
	}
	return startOfDay(day.Year(), day.Month(), day.Day(), zone), nil
}

// startOfDay is midnight, or the hour after it where summer time begins then.
func startOfDay(year int, month time.Month, day int, zone *time.Location) time.Time {
	at := time.Date(year, month, day, 0, 0, 0, 0, zone)
	if at.Hour() == 23 {
		_, at = at.ZoneBounds()
	}
	return at
}

func after(text string, now time.Time) (time.Time, error) {
	parts := span.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if parts == nil {
		return now, fault.Bad("by", text, "this is not a length of time",
			"write a number with minutes, hours, days, weeks, months or years, such as 3months")
	}
	n, _ := strconv.Atoi(parts[1]) // at most six digits
	switch parts[2] {
	case "minute":
		return now.Add(time.Duration(n) * time.Minute), nil
	case "hour":
		return now.Add(time.Duration(n) * time.Hour), nil
	case "day":
		return now.AddDate(0, 0, n), nil
	case "week":
		return now.AddDate(0, 0, 7*n), nil
	case "month":
		return calendar.AddMonths(now, n), nil
	}
	return calendar.AddMonths(now, 12*n), nil
}
