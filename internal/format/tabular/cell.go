package tabular

import (
	"errors"
	"time"
)

// ParseTime is Row.Time for a value on its own, which has no other rows to show the order of day and month.
// order is a value of Options.DateOrder. The error continues a sentence that the value begins.
func ParseTime(text, order string, zone *time.Location) (time.Time, error) {
	if text = Clean(text); order == "" && shortDashed.MatchString(text) {
		return time.Time{}, errors.New("does not show which number is the year")
	}
	st, bad := parseStamp(text, func(dotted bool) string {
		if order == "" && dotted {
			return DayFirst
		}
		return order
	}, nil)
	var t time.Time
	if bad == nil {
		t, bad = st.in(zone)
	}
	if bad != nil {
		return time.Time{}, errors.New(bad.What)
	}
	return t, nil
}
