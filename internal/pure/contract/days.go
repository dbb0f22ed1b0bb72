package contract

import (
	"time"

	"meridian/internal/pure/tariff"
)

const secondsPerDay = 86400

// Days counts the days from one instant to another in the zone of from, as a fee does: a day that has begun counts.
// Calendar days begin at midnight, and anniversary days at the time of day of to. A change of the clocks makes no
// difference. The result is not positive if to lies before the day of from.
func Days(from, to time.Time, anchor tariff.Anchor) int64 {
	return newClock(location{from.Location()}, anchor, to.Unix()).count(from.Unix(), to.Unix())
}

// count is the number of days that the time from..to touches.
func (c clock) count(from, to int64) int64 { return c.begun(to) - c.day(from) }

// zone converts between Unix seconds and the day number and second of a wall clock, as rating.Plan does.
type zone interface {
	Local(t int64) (day, second int64)
	Instant(day, second int64) int64
}

// location is the zone of a time.Time.
type location struct{ in *time.Location }

func (l location) offset(t int64) int64 {
	_, seconds := time.Unix(t, 0).In(l.in).Zone()
	return int64(seconds)
}

// Local implements zone.
func (l location) Local(t int64) (day, second int64) {
	t += l.offset(t)
	second = (t%secondsPerDay + secondsPerDay) % secondsPerDay
	return (t - second) / secondsPerDay, second
}

// Instant implements zone. It takes the first of two equal wall times, and moves a skipped one forward.
func (l location) Instant(day, second int64) int64 {
	wall := day*secondsPerDay + second
	before := l.offset(wall - 2*secondsPerDay)
	if after := l.offset(wall - before); l.offset(wall-after) == after {
		return wall - after
	}
	return wall - before
}
