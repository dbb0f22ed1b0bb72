package sheet

import (
	"reflect"
	"time"

	"meridian/internal/pure/zones"
)

// plainDate sets v to the start of a date in the offering's zone, and reports whether text is a date. The file must name
// the zone: the centre's default is unknown here, and publishing must give the same instant as validate and rate.
func (r *reader) plainDate(n *node, path, text string, v reflect.Value) bool {
	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return false
	}
	name := r.root.textOf("zone")
	zone, err := zones.Load(zones.Latest, name)
	if name == "" || err != nil {
		r.fault(n, path, "is a date, but the offering names no valid time zone",
			"add your zone, such as `zone: Europe/Moscow`, and the date means midnight there")
		return true
	}
	start := time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone)
	if start.Day() != day.Day() { // summer time starts at midnight, so this day starts an hour later
		_, start = start.ZoneBounds()
	} else if before := start.Add(-time.Hour); before.Day() == day.Day() { // the first hour occurs twice
		start = before
	}
	v.SetInt(start.Unix())
	return true
}
