package calendar

import "time"

// AddMonths returns the same day and time n months later, or the last day of a month that is too short.
func AddMonths(t time.Time, n int) time.Time {
	end := t.AddDate(0, n, 0)
	if end.Day() != t.Day() {
		return end.AddDate(0, 0, -end.Day())
	}
	return end
}
