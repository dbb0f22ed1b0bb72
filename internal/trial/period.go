package trial

import (
	"time"

	"meridian/internal/pure/tariff"
)

// within is the period that holds t, as the edges count them: of the calendar in the
// offering's zone, or counted from the activation.
func (v *version) within(p tariff.Period, anchor tariff.Anchor, activation, t time.Time) (from, until time.Time) {
	begin, next := v.plan.Around(p, anchor == tariff.Calendar, activation.Unix(), t.Unix())
	return time.Unix(begin, 0).In(v.zone), time.Unix(next, 0).In(v.zone)
}

// after is the end of a period that begins at an instant.
func (v *version) after(at int64, p tariff.Period) int64 {
	_, until := v.plan.Around(p, false, at, at)
	return until
}
