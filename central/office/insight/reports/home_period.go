package reports

import (
	"slices"
	"time"
)

// homePeriod is a named period of the reports that the home page offers. Each is made of whole months, for which the
// reports have roll-ups.
type homePeriod struct {
	name  string // empty for this month
	long  bool   // it has several months
	ended bool   // it ends before this month
}

func homePeriods() []homePeriod {
	return []homePeriod{
		{},
		{name: "last_month", ended: true},
		{name: "this_year", long: true},
		{name: "last_12_months", long: true, ended: true},
	}
}

// homePeriodNamed returns this month for an unknown name.
func homePeriodNamed(name string) homePeriod {
	all := homePeriods()
	return all[max(slices.IndexFunc(all, func(p homePeriod) bool { return p.name == name }), 0)]
}

// monthsAgo is how far the period's latest month lies before this one.
func (p homePeriod) monthsAgo() int {
	if p.ended {
		return 1
	}
	return 0
}

// lastWhole is how far the last whole month lies before the period's latest month.
func (p homePeriod) lastWhole() int { return 1 - p.monthsAgo() }

// latestMonth returns the first day of the period's last month that has begun.
func (p homePeriod) latestMonth(today time.Time) time.Time {
	return monthOf(today).AddDate(0, -p.monthsAgo(), 0)
}

// query asks for the period by its dates, so that a figure that is kept into the next month is not used there.
func (p period) query(by string) ReportQuery {
	return ReportQuery{By: by, From: p.first.Format(time.DateOnly), Through: p.last().Format(time.DateOnly)}
}
