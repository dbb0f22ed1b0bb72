package feed

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// levelOffers is the feature level of bundles, and of promotions with an offer or a rule for part-periods.
const levelOffers = 7

// LevelOfOffering is the feature level that a region needs for an offering, or 0 if every level has what it uses.
func LevelOfOffering(o *tariff.Offering) uint64 {
	newer := func(p tariff.Promotion) bool { return p.PartPeriod != "" || p.Offer != nil }
	if o.Bundle() != nil || slices.ContainsFunc(o.Promotions, newer) {
		return levelOffers
	}
	return 0
}
