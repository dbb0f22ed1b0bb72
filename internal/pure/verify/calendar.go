package verify

import (
	"slices"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// calendar tells which rate is in force, by the clocks of the offering's zone.
type calendar struct {
	zone     *time.Location // nil = this build does not know it
	windows  []tariff.Window
	holidays []tariff.Date
}

func newCalendar(o *tariff.Offering) *calendar {
	c := &calendar{zone: time.UTC, windows: o.Windows, holidays: o.Holidays}
	if o.Zoned() {
		c.zone, _ = zones.Load(o.TZData, o.Zone)
	}
	return c
}

// rate is the one of a zone's rates that is in force at an instant: of the heaviest window,
// then of the one that begins latest in the day, then the first; without any the rate that
// always holds.
func (c *calendar) rate(rates []*tariff.Rate, at int64) (best *tariff.Rate) {
	var in *tariff.Window
	t := time.Unix(at, 0).In(c.zone)
	for _, r := range rates {
		if r.Window == "" {
			if in == nil {
				best = r
			}
			continue
		}
		w := &c.windows[slices.IndexFunc(c.windows, func(w tariff.Window) bool { return w.Name == r.Window })]
		if c.in(w, t) && (in == nil || w.Weight > in.Weight || w.Weight == in.Weight && w.From > in.From) {
			best, in = r, w
		}
	}
	return best
}

// in tells whether a window is in force: one that runs over midnight is of the day on
// which it began.
func (c *calendar) in(w *tariff.Window, t time.Time) bool {
	second, to := t.Hour()*3600+t.Minute()*60+t.Second(), w.To
	if to == 0 {
		to = 86400
	}
	if to > w.From {
		return second >= w.From && second < to && c.on(w, t)
	}
	return second >= w.From && c.on(w, t) || second < to && c.on(w, time.Date(t.Year(), t.Month(), t.Day()-1, 12, 0, 0, 0, time.UTC))
}

// on tells whether a window may begin on a day.
func (c *calendar) on(w *tariff.Window, t time.Time) bool {
	day := tariff.Date(t.Format(time.DateOnly))
	weekday := tariff.Weekdays()[(int(t.Weekday())+6)%7]
	return (len(w.Days) == 0 || slices.Contains(w.Days, weekday)) &&
		(len(w.Months) == 0 || slices.Contains(w.Months, int(t.Month()))) &&
		(len(w.MonthDays) == 0 || slices.Contains(w.MonthDays, t.Day())) &&
		(len(w.Dates) == 0 || slices.Contains(w.Dates, day)) &&
		(!w.Holidays || slices.Contains(c.holidays, day))
}

// holds tells whether a rate is in force from one instant to another: it is looked for at
// both, at each full hour and wherever a window begins or ends.
func (c *calendar) holds(rates []*tariff.Rate, r *tariff.Rate, from, to int64) bool {
	for at := from; ; {
		if c.rate(rates, at) != r {
			return false
		}
		if at >= to {
			return true
		}
		t := time.Unix(at, 0).In(c.zone)
		second := t.Hour()*3600 + t.Minute()*60 + t.Second()
		next := second/3600*3600 + 3600
		for i := range c.windows {
			for _, edge := range [...]int{c.windows[i].From, c.windows[i].To} {
				if edge > second {
					next = min(next, edge)
				}
			}
		}
		at = min(at+int64(next-second), to)
	}
}

// timely tells whether steps were used while their rate was in force. A step runs to its
// end whatever begins meanwhile. Volume lies evenly between two reports.
func (b *bill) timely(l line, x *journal.PaidSlice) bool {
	if len(b.rates) < 2 || b.lost > 0 || b.zone == nil {
		return true
	}
	t, step := &b.at, l.bands[l.band].step
	if b.Unit == tariff.Seconds {
		at := b.start + t.Free - t.Lost + t.Covered - t.Base
		return b.calendar.holds(b.rates, l.rate, at, at+x.Charged-step)
	}
	begun := max(x.Quantity-x.Charged, 0) // the rest of a step of other prices, which may be a longer one
	first, last := t.Quantity-b.from+begun+step-1, t.Quantity-b.from+x.Quantity-step
	for i := range b.uses {
		u := &b.uses[i]
		switch lo, hi := max(first, 0), min(last, u.Quantity-1); {
		case lo > hi:
		case u.To <= u.From:
			if b.calendar.rate(b.rates, u.From) != l.rate {
				return false
			}
		default:
			from, to := u.From+during(lo+1, u), u.From+during(hi, u)
			if from <= to && !b.calendar.holds(b.rates, l.rate, from, to) {
				return false
			}
		}
		first, last = first-u.Quantity, last-u.Quantity
	}
	return true
}

// during is how many seconds after the report before a count was used.
func during(count int64, u *rating.Use) int64 {
	n, err := money.MulDiv(count, u.To-u.From, u.Quantity, money.Floor)
	if err != nil {
		return 0
	}
	return n
}
