package pack

import (
	"slices"
	"time"
)

// What the dates in a column of ends mean.
const (
	LastCovered    = "last_covered_day"
	FirstUncovered = "first_uncovered_day"
)

// MappingVersion is the Version of a mapping that must say what each of its end dates means.
const MappingVersion = 2

// EndChoices lists what the dates of a field can mean. It is nil for a field that is not the end of something.
func EndChoices(field string) []string {
	if isReleasedEnd(field) || field == "discount_until" || field == "term_until" || field == "paused_until" {
		return []string{LastCovered, FirstUncovered}
	}
	return nil
}

// isReleasedEnd reports whether mappings without a version had the field, which they read as FirstUncovered.
func isReleasedEnd(field string) bool {
	return slices.Contains([]string{"paid_until", "free_until", "ends_at", "credit_until", "closed_at"}, field)
}

// EndOf returns what a column's end dates mean, or "" if that is open.
func (m *Mapping) EndOf(c MappedColumn) string {
	if c.End == "" && m.Version == 0 && isReleasedEnd(c.Field) {
		return FirstUncovered
	}
	return c.End
}

// endOfDay returns the next midnight. It keeps the dates that stand for none or for never.
func endOfDay(t time.Time, zone *time.Location) time.Time {
	year, month, day := t.In(zone).Date()
	if year <= 1970 || year >= 9999 {
		return t
	}
	next := time.Date(year, month, day+1, 0, 0, 0, 0, zone)
	if next.Day() == day { // the clocks skip that midnight
		_, next = next.ZoneBounds()
	}
	return next.UTC()
}
