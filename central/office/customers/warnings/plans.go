package warnings

import (
	"time"

	"meridian/internal/pure/tariff"
)

// dateIn is the date of an instant in a plan's time zone.
func dateIn(o *tariff.Offering, unix int64) string { return timeIn(o, unix).Format(time.DateOnly) }

func timeIn(o *tariff.Offering, unix int64) time.Time {
	zone, err := time.LoadLocation(o.Zone)
	if err != nil {
		zone = time.UTC
	}
	return time.Unix(unix, 0).In(zone)
}
