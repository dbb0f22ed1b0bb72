package catalog

import (
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/internal/pure/tariff"
)

// checkBundle compares an offering's parts with those of its previous version, and with the offerings on which they go
// on. find returns the zero value for an unknown id.
func checkBundle(o, before *tariff.Offering, find func(id string) tariff.Offering, faults *fault.Collector) {
	if fee, changed := o.Resplit(before); changed {
		i := slices.IndexFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == fee })
		faults.Add(fault.Bad(fmt.Sprintf("%s.recurring[%d].parts", o.ID, i), fee,
			"the fee's parts differ from the previous version, by which running periods were divided",
			"keep the parts' names, services and percentages, and after a grandfathered version also without; or publish under another id"))
	}
	for i := range o.Recurring {
		parts := o.Recurring[i].Parts
		for k, p := range parts {
			rest := find(p.Without)
			if p.Without == "" || rest.ID == "" {
				continue
			}
			field := fmt.Sprintf("%s.recurring[%d].parts[%d].without", o.ID, i, k)
			shared := slices.ContainsFunc(parts, func(x tariff.BundlePart) bool { return x.Service == p.Service && x.Name != p.Name })
			faults.Need(rest.Currency == o.Currency && (rest.Company == "" || rest.Company == o.Company), field, rest.ID,
				"the bundle's subscribers cannot have this offering", "choose one in the same currency that is no other company's special price")
			faults.Need(shared || !rest.Provides(p.Service), field, rest.ID,
				"this offering still has the service of the part that ends", "choose one without "+p.Service)
			faults.Need(rest.Access() || !o.Access(), field, rest.ID, "this offering is not network access, so it cannot replace the bundle",
				"choose another, or let the whole bundle end")
		}
	}
}
