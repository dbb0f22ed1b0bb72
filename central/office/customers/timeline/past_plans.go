package timeline

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// pastPlans has the versions that have charged some services.
type pastPlans struct {
	catalog *Catalog
	found   map[*tariff.Offering]*pastPlan
}

// pastPlan is a version with its time zone.
type pastPlan struct {
	contract.Plan
	zone *time.Location
}

func newPastPlans(c *Catalog) pastPlans { return pastPlans{c, map[*tariff.Offering]*pastPlan{}} }

func readPastPlans(ctx context.Context, tx store.Tx, services []pastService) (pastPlans, error) {
	var ids []string
	for i := range services {
		ids = append(ids, services[i].Offering, cmp.Or(services[i].firstPlan, services[i].Offering))
		for k := range services[i].charged {
			ids = append(ids, services[i].charged[k].Offering)
		}
	}
	plans := newPastPlans(&Catalog{})
	return plans, plans.catalog.ReadKnown(ctx, tx, ids)
}

// find returns a version. In place of an unknown one it takes the version that was on sale at an instant. It returns nil
// for an unknown offering, which a restore of the database can leave.
func (all pastPlans) find(id string, version uint32, at int64) (*pastPlan, error) {
	o := cmp.Or(all.catalog.Version(id, version), tariff.OnSale(all.catalog.Versions(id), at))
	if o == nil || all.found[o] != nil {
		return all.found[o], nil
	}
	plan, err := all.catalog.Compile(o)
	if err != nil {
		return nil, err
	}
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		return nil, err
	}
	all.found[o] = &pastPlan{*plan, zone}
	return all.found[o], nil
}
