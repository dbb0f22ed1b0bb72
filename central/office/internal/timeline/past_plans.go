package timeline

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/catalog"
	"meridian/central/office/db"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/rating"
	"meridian/internal/zones"
)

// pastPlans has the versions of some offerings by id, oldest first.
type pastPlans map[string][]*pastPlan

// pastPlan is a version, which is compiled when it is first needed.
type pastPlan struct {
	contract.Plan
	zone *time.Location
}

func readPastPlans(ctx context.Context, tx store.Tx, services []pastService) (pastPlans, error) {
	plans := pastPlans{}
	for i := range services {
		plans[services[i].Offering] = nil
		for k := range services[i].charged {
			plans[services[i].charged[k].Offering] = nil
		}
	}
	rows, err := db.Rows[struct{ Body, Names string }](ctx, tx, "read the plans of past periods", `SELECT body, names
		FROM published.offerings WHERE id = ANY($1::TEXT[]) ORDER BY id, version`, slices.Sorted(maps.Keys(plans)))
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		o, err := catalog.Decode(row.Body, row.Names)
		if err != nil {
			return nil, err
		}
		plans[o.ID] = append(plans[o.ID], &pastPlan{Plan: contract.Plan{Offering: &o}})
	}
	return plans, nil
}

// find returns a version. In place of an unknown one it takes the version that was on sale at an instant. It returns nil
// for an unknown offering, which a restore of the database can leave.
func (all pastPlans) find(id string, version uint32, at int64) (found *pastPlan, err error) {
	for _, p := range all[id] {
		if p.Version == version {
			found = p
			break
		}
		if found == nil || p.ValidFrom <= at {
			found = p
		}
	}
	if found == nil || found.zone != nil {
		return found, nil
	}
	if found.Rating, err = rating.Compile(found.Offering, rating.Env{NoTables: true}); err != nil {
		return nil, fmt.Errorf("compile offering %s: %w", id, err)
	}
	found.zone, err = zones.Load(found.TZData, found.Zone)
	return found, err
}
