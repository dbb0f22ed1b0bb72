package agenda

import "time"

// DailyWhile is the period of a daily job that is scheduled only while a setting asks for it.
func DailyWhile(wanted func() bool) func(now time.Time) (start, end time.Time) {
	const day = 24 * time.Hour
	return func(now time.Time) (start, end time.Time) {
		if !wanted() {
			return start, end
		}
		return now.Truncate(day), now.Truncate(day).Add(day)
	}
}
