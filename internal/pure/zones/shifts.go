package zones

import (
	"sync"
	"time"
)

// firstYear and lastYear bound the changes that Shifts lists. Beyond them the nearest offset holds.
const firstYear, lastYear = 2000, 2100

// Shift is a change of a zone's offset from UTC. Both fields are in seconds.
type Shift struct{ At, Offset int64 }

// shifts has the zones that were read, by version and name. Reading one takes longer than compiling a tariff.
var shifts sync.Map

// Shifts lists the offsets of a zone in ascending order. Callers share the list, and must not change it.
// Its arguments and errors are those of Load.
func Shifts(version, name string) ([]Shift, error) {
	key := [2]string{version, name}
	if known, ok := shifts.Load(key); ok {
		return known.([]Shift), nil
	}
	location, err := Load(version, name)
	if err != nil {
		return nil, err
	}
	list := readShifts(location)
	shifts.Store(key, list)
	return list, nil
}

func readShifts(location *time.Location) (list []Shift) {
	t := time.Date(firstYear, 1, 1, 0, 0, 0, 0, time.UTC).In(location)
	end := time.Date(lastYear, 1, 1, 0, 0, 0, 0, time.UTC)
	for t.Before(end) {
		_, offset := t.Zone()
		if n := len(list); n == 0 || list[n-1].Offset != int64(offset) {
			list = append(list, Shift{t.Unix(), int64(offset)})
		}
		_, next := t.ZoneBounds()
		if next.IsZero() {
			break
		}
		if !next.After(t) { // on the last day of a leap year, the bound may not lie ahead
			next = t.Add(time.Hour)
		}
		t = next
	}
	return list
}
