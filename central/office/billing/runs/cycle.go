package runs

import (
	"time"
)

// Lengths of billing cycles.
const (
	HalfMonthly = "half_monthly"
	Monthly     = "monthly"
	Quarterly   = "quarterly"
	Yearly      = "yearly"
)

// cycle divides time into billing periods, which begin at midnight in its zone.
type cycle struct {
	length string
	month  time.Month // in which a quarter or year begins
	day    int        // on which a period begins; a shorter month uses its last day
	zone   *time.Location
}

// newCycle follows the calendar, unless anniversary is a date.
func newCycle(length, anniversary string, zone *time.Location) cycle {
	c := cycle{length: length, month: time.January, day: 1, zone: zone}
	if date, err := time.Parse(time.DateOnly, anniversary); err == nil {
		_, c.month, c.day = date.Date()
	}
	return c
}

// start returns the start of period n. Period 0 begins in the year 0.
func (c cycle) start(n int) time.Time {
	const half = 15
	months, day := n, c.day
	switch c.length {
	case HalfMonthly:
		months, day = n/2, (c.day-1)%half+1+n%2*half
	case Quarterly:
		months = 3*n + int(c.month-1)%3
	case Yearly:
		months = 12*n + int(c.month-1)
	}
	year, month := months/12, time.Month(months%12+1)
	day = min(day, time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day())
	t := time.Date(year, month, day, 0, 0, 0, 0, c.zone)
	if t.Day() != day { // the clocks skipped midnight
		t = t.Add(time.Hour)
	}
	return t
}

// period returns the bounds of the period that contains t.
func (c cycle) period(t time.Time) (start, end time.Time) {
	year, month, _ := t.In(c.zone).Date()
	n := 12*year + int(month-1)
	switch c.length {
	case HalfMonthly:
		n = 2*n + 1
	case Quarterly:
		n /= 3
	case Yearly:
		n /= 12
	}
	for c.start(n).After(t) {
		n--
	}
	return c.start(n), c.start(n + 1)
}

// lastEnd returns the end of the last period that is over at t.
func (c cycle) lastEnd(t time.Time) time.Time {
	start, _ := c.period(t)
	return start
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
