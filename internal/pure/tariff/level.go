package tariff

import "slices"

// newestLevel is the first feature level whose nodes all know the fields that Level names.
const newestLevel = 10

// Level returns the feature level that every region needs to read the offering, and the field that needs it. It is 0
// if the previous release can read it.
func (o *Offering) Level() (level uint64, field string) {
	switch {
	case len(o.RequiresOneOf) > 0:
		return newestLevel, "requires_one_of"
	case o.RequiresService != "":
		return newestLevel, "requires_service"
	case o.IntoDebt != "":
		return newestLevel, "into_debt"
	case o.WholePeriods:
		return newestLevel, "whole_periods"
	case slices.ContainsFunc(o.Recurring, func(r Recurring) bool { return r.InShares() }):
		return newestLevel, "recurring.monthly_price"
	}
	return 0, ""
}
