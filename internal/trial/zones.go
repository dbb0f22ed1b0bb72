package trial

import (
	"errors"
	"fmt"
	"slices"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// knownZones tells of zones that no table or list of destinations has, where shared tables are
// given; else Validate has told.
func knownZones(o *tariff.Offering, tables map[string]*rating.Prefixes) error {
	var faults []error
	has := func(u *tariff.Usage, zone string) bool {
		t := tables[u.TableKey()]
		return slices.ContainsFunc(u.Destinations, func(d tariff.Destination) bool { return d.Zone == zone }) || t != nil && slices.Contains(t.Zones, zone)
	}
	shared := false
	for i := range o.Usage {
		u := &o.Usage[i]
		if u.Table == "" || tables[u.TableKey()] == nil {
			continue
		}
		shared = true
		for k := range u.Rates {
			if z := u.Rates[k].Zone; z != "" && !has(u, z) {
				faults = append(faults, &tariff.Fault{Path: fmt.Sprintf("usage[%d].rates[%d].zone", i, k), Value: z, Remedy: "no destination of table " + u.Table + " is in this zone: name one of its zones"})
			}
		}
	}
	for _, z := range o.NamedZones() {
		if shared && !slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return has(&u, z.ID) }) {
			faults = append(faults, &tariff.Fault{Path: z.Path, Value: z.ID, Remedy: "no table that the offering names has this zone: name one of their zones"})
		}
	}
	return errors.Join(faults...)
}
