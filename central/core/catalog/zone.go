package catalog

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// DefaultZoneTx gives a time zone to each draft that names none, and returns those other than UTC by
// offering. A new offering gets zone. A published one keeps the zone of its latest version, so that a
// change of the default moves no running billing period. An empty zone changes nothing.
func (s *Service) DefaultZoneTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering, zone string) (map[string]string, error) {
	given := map[string]string{}
	if zone == "" {
		return given, nil
	}
	if zone == "UTC" {
		zone = ""
	}
	for i := range drafts {
		o := &drafts[i]
		if o.Zone != "" {
			continue
		}
		latest, err := s.stores(tx).Latest(ctx, []string{o.ID})
		if err != nil {
			return nil, fmt.Errorf("read the latest version of offering %s: %w", o.ID, err)
		}
		if o.Zone = zone; len(latest) > 0 {
			o.Zone = latest[0].Offering.Zone
		}
		if o.Zone != "" && o.Zone != "UTC" {
			given[o.ID] = o.Zone
		}
	}
	return given, nil
}
