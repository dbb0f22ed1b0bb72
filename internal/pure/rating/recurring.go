package rating

import "meridian/internal/pure/tariff"

// day30 numbers days by months of thirty. A month without the day on which periods begin
// has it with its last, so that each of theirs has thirty.
func day30(day, begins int64) int64 {
	y, m, d := tariff.Civil(day)
	if d == tariff.DaysIn(y, m) {
		d = max(d, begins)
	}
	return y*360 + m*30 + min(d, 30)
}

// grid is the days on which periods begin.
type grid struct {
	every    tariff.Period
	start    int64
	billDay  int64
	month    int64 // of the year with which several months begin, 0 = January
	calendar bool
}

// around gives the period's begin at or before a day, and the next one.
func (g *grid) around(day int64) (begin, next int64) {
	count := int64(max(g.every.Count, 1))
	switch g.every.Unit {
	case tariff.Day, tariff.Week:
		if g.every.Unit == tariff.Week {
			count *= 7
		}
		origin := g.start
		if g.calendar {
			origin = 4 // 1970-01-05, a Monday
		}
		begin = day - mod(day-origin, count)
		return begin, begin + count
	case tariff.HalfMonth:
		y, m, d := tariff.Civil(day)
		if d < 16 {
			return tariff.DayNumber(y, m, 1), tariff.DayNumber(y, m, 16)
		}
		return tariff.DayNumber(y, m, 16), monthDay(y*12+m, 1)
	}
	return g.months(day, count)
}

// months are periods of months, which begin on one day of the month; those of the calendar
// are counted from a month of the year 0, others from the month of start. The period
// before a begin that a short month has brought forward is as long as if it had
// begun on that day of the month.
func (g *grid) months(day, count int64) (begin, next int64) {
	y, m, anchor := tariff.Civil(g.start)
	origin := y*12 + m - 1
	if g.calendar {
		anchor, origin = g.billDay, g.month
	}
	if g.every.Unit == tariff.Year {
		count *= 12
		if g.calendar {
			anchor = 1
		}
	}
	y, m, _ = tariff.Civil(day)
	month := y*12 + m - 1
	month -= mod(month-origin, count)
	if monthDay(month, anchor) > day {
		month -= count
	} else if monthDay(month+count, anchor) <= day {
		month += count
	}
	begin, next = monthDay(month, anchor), monthDay(month+count, anchor)
	if begin < g.start && g.start < next { // the lead-in
		_, _, d := tariff.Civil(next)
		begin = monthDay(month, d)
	}
	return begin, next
}

// monthDay is a day of a month (year·12 + month − 1), or the month's last.
func monthDay(month, day int64) int64 {
	y, m := month/12, month%12+1
	return tariff.DayNumber(y, m, min(day, tariff.DaysIn(y, m)))
}

func mod(a, b int64) int64 { return (a%b + b) % b }
