// Package tz gives the installation's time zone, in which the office counts days.
package tz

import (
	"cmp"
	"time"

	"meridian/central/api"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/zones"
)

// Of returns the installation's zone, which the centre has validated at its start. Its String is the IANA name.
func Of(i api.Installation) *time.Location {
	zone, err := Named(i, "")
	invariant.Check(err == nil, "the installation's zone %q is unknown", i.Zone)
	return zone
}

// Named returns the zone that a user or a record names. An empty name means the installation's.
func Named(i api.Installation, name string) (*time.Location, error) {
	return zones.Load(zones.Latest, cmp.Or(name, i.Zone))
}
