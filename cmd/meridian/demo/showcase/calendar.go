package showcase

import "time"

// A history has four weeks in each month, which begin on the days 1, 8, 15 and 22. Weeks count from 0.
const (
	weeksPerMonth = 4
	// fullWeeks is how many weeks every history has. Those of the last month depend on the date.
	fullWeeks = 12 * weeksPerMonth
	// today is the week of those who join after the history.
	today = -1

	takeoverWeek = 8*weeksPerMonth + 1
	forecastWeek = 8*weeksPerMonth + 3
	firstMove    = 10 * weeksPerMonth // the first wave's invoices are issued a month later
	detailWeek   = 11 * weeksPerMonth // from here on, customers have more sessions
	outageWeek   = detailWeek + 1
)

// dailyFor is how long before its end a history begins to stop at every midnight, because pages show those days.
const dailyFor = 24 * 24 * time.Hour

// step is an instant at which the clock waits for the staff's requests.
type step struct {
	at   time.Time
	week int
	// repairs marks the step at which the past outage ends. Every other step begins its week.
	repairs bool
	// strideDays is the pace of the advance to it.
	strideDays int
	// closes is the month whose books are closed at this step, as 2027-01, or "".
	closes string
}

// HistoryStart is when a history begins that ends at an instant: on the first of the same month, a year earlier.
func HistoryStart(end time.Time) time.Time { return weekStart(end, 0) }

func weekStart(end time.Time, week int) time.Time {
	last := end.UTC().Add(-12 * time.Hour) // the first week of the last month begins before the end
	month, day := last.Month()+time.Month(week/weeksPerMonth-12), 1+7*(week%weeksPerMonth)
	return time.Date(last.Year(), month, day, 10, 0, 0, 0, time.UTC)
}

// calendar returns the steps of a history that ends at an instant, in their order.
func calendar(end time.Time) (steps []step) {
	for week := 0; weekStart(end, week).Add(time.Hour).Before(end); week++ {
		s := step{at: weekStart(end, week), week: week, strideDays: 7}
		if end.Sub(s.at) < dailyFor {
			s.strideDays = 1
		}
		// The last month that has been billed stays open, for the visitor to close.
		if keepsBooks(week) && monthStart(s.at).Before(lastMonthEnd(end)) {
			s.closes = monthStart(s.at).AddDate(0, -1, 0).Format("2006-01")
		}
		steps = append(steps, s)
		if week == outageWeek {
			steps = append(steps, step{at: s.at.Add(9 * time.Hour), week: week, repairs: true, strideDays: 1})
		}
	}
	return steps
}

// keepsBooks reports whether finance works on the month before in a week.
func keepsBooks(week int) bool { return week > weeksPerMonth && week%weeksPerMonth == 1 }

func monthStart(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), 1, 0, 0, 0, 0, time.UTC)
}

// lastMonthEnd is the end of the last month that has been billed by an instant. A run waits for the regions' watermarks.
func lastMonthEnd(now time.Time) time.Time { return monthStart(now.UTC().Add(-3 * time.Hour)) }
