package api

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

func proposalWarning(offering, what string) string { return "warning: " + offering + ": " + what }

// keepScheduled refuses drafts that would cancel a scheduled version, unless that was asked for. asked gets the
// warning as a proposal has it, so that an approval cancels only what its proposal names.
func (a *API) keepScheduled(ctx context.Context, tx store.Tx, drafts []tariff.Offering, asked func(string) bool) error {
	overtaken, err := a.Catalog.OvertakenTx(ctx, tx, drafts)
	if err != nil {
		return err
	}
	var faults fault.Collector
	for _, id := range slices.Sorted(maps.Keys(overtaken)) {
		if !asked(proposalWarning(id, overtaken[id])) {
			faults.Add(fault.New(fault.Conflict, "cancel_scheduled", id, "publishing would cancel a scheduled version of the plan",
				"start on that version's day or later, repeat that version in the same file, or publish with ?cancel_scheduled=true"))
		}
	}
	return faults.Err()
}

// checkRegions refuses the unknown regions in drafts and their promotions. A name that the newest version has already
// may stay, because a promotion's terms outlast its regions.
func (a *API) checkRegions(ctx context.Context, tx store.Tx, drafts []tariff.Offering) error {
	if !slices.ContainsFunc(drafts, func(o tariff.Offering) bool { return len(namedRegions(&o)) > 0 }) {
		return nil
	}
	regions, err := a.Registry.ListTx(ctx, tx)
	if err != nil {
		return err
	}
	known := make([]string, len(regions))
	for i := range regions {
		known[i] = regions[i].Name
	}
	remedy := "create the region first"
	if len(known) > 0 {
		remedy += ", or use one of: " + strings.Join(known, ", ")
	}
	var faults fault.Collector
	for i := range drafts {
		o := &drafts[i]
		newest, err := a.Catalog.Latest(ctx, tx, "id", o.ID)
		if err != nil && !fault.Is(err, fault.NotFound) {
			return err
		}
		allowed := slices.Concat(known, slices.Concat(slices.Collect(maps.Values(namedRegions(&newest)))...))
		named := namedRegions(o)
		for _, path := range slices.Sorted(maps.Keys(named)) {
			for _, name := range named[path] {
				faults.Need(slices.Contains(allowed, name), o.ID+"."+path, name, "no region has this name", remedy)
			}
		}
	}
	return faults.Err()
}

// namedRegions returns an offering's lists of regions, by their path.
func namedRegions(o *tariff.Offering) map[string][]string {
	named := map[string][]string{"eligibility.regions": o.Eligibility.Regions}
	for i := range o.Promotions {
		if offer := o.Promotions[i].Offer; offer != nil {
			named[fmt.Sprintf("promotions[%d].offer.regions", i)] = offer.Regions
		}
	}
	maps.DeleteFunc(named, func(_ string, regions []string) bool { return len(regions) == 0 })
	return named
}
