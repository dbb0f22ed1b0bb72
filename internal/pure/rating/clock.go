package rating

import (
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Local splits an instant (Unix seconds) into the day number and the second of the
// day in the offering's zone.
func (p *Plan) Local(t int64) (day, second int64) {
	day, second, _ = p.local(t)
	return day, second
}

// DaysSince returns how many days of a calendar period lie on or after the day of an instant, and how many it has.
func (p *Plan) DaysSince(since, from, until int64) (days, of int64) {
	first, _ := p.Local(from)
	last, _ := p.Local(until - 1)
	start, _ := p.Local(max(since, from))
	return max(last-start+1, 0), last - first + 1
}

// DaysOff returns how many days of a calendar period a pause takes: its first day, and not the day on which it ends.
func (p *Plan) DaysOff(begins, ends, from, until int64) int64 {
	first, _ := p.Local(max(begins, from))
	next, _ := p.Local(min(ends, until))
	return max(next-first, 0)
}

// Instant is when the offering's zone shows a second of a day: the first of two
// when the clocks are put back, and as long after the change as it would have been
// when they are put forward.
func (p *Plan) Instant(day, second int64) int64 {
	want := day*86400 + second
	before, _ := p.zone.at(want - 2*86400)
	t := want - before
	if now, _ := p.zone.at(t); now == before {
		return t
	}
	after, _ := p.zone.at(t)
	if now, _ := p.zone.at(want - after); now == after {
		return want - after
	}
	return t
}

// Period is the period that holds a day: the day numbers on which it begins and on
// which the next one does. Calendar periods of several months or years are
// counted from the year 0, others from the day of start.
func Period(every tariff.Period, calendar bool, start, day int64) (begin, next int64) {
	g := grid{every: every, start: start, billDay: 1, calendar: calendar}
	return g.around(day)
}

// Around is the period that holds now (Unix seconds), from first on: one of the calendar
// begins with a day of the offering's zone, others at first's time of the day.
func (p *Plan) Around(every tariff.Period, calendar bool, first, now int64) (from, until int64) {
	origin, second := p.Local(first)
	if calendar {
		second = 0
	}
	day, _ := p.Local(now)
	begin, next := Period(every, calendar, origin, day)
	if p.Instant(begin, second) > now { // the period before goes on until that time of the day
		begin, next = Period(every, calendar, origin, begin-1)
	}
	return p.Instant(begin, second), p.Instant(next, second)
}

// Weigh is for which part of its period a change of level at an instant counts, in parts of
// the component's weight scale: what is left of the period by the clocks of the offering's
// zone. A part that has begun is paid: it counts for units that come, not for those that go.
func (p *Plan) Weigh(component int, every tariff.Period, until, at int64, comes bool) int64 {
	from, _ := p.Around(every, true, until-1, until-1)
	clock := func(t int64) int64 {
		day, second := p.Local(t)
		return day*86400 + second
	}
	begin, end := clock(from), clock(until)
	left, mode := min(max(end-clock(max(at, from)), 0), end-begin), money.Floor
	if comes {
		mode = money.Ceil
	}
	n, err := money.MulDiv(p.components[component].weightScale, left, end-begin, mode)
	invariant.Check(err == nil, "%d of %d s of a period: %v", left, end-begin, err) // it is no more than the scale
	return n
}

// Billing is the period of a recurring component that holds a day, as Period: calendar
// months begin on the component's day, quarters and years with its month.
func Billing(r *tariff.Recurring, start, day int64) (begin, next int64) {
	calendar := r.Anchor == tariff.Calendar
	g := grid{every: r.Every, start: start, billDay: int64(max(r.Day, 1)), month: int64(max(r.Month, 1) - 1), calendar: calendar}
	return g.around(day)
}

// Days counts the days from one to another day of a period by a proration rule.
func Days(p tariff.Proration, begin, next, from, to int64) int64 {
	if p != tariff.Fixed30 {
		return to - from
	}
	_, _, first := tariff.Civil(begin)
	_, _, last := tariff.Civil(next)
	begins := max(first, last)
	return day30(to, begins) - day30(from, begins)
}
