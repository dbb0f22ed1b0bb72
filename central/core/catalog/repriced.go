package catalog

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// RepricedTx returns the ids of the drafts that change what their offering's subscribers would pay. It compares each
// draft with every version that it displaces, so moving a price in time is a change too.
func (s *Service) RepricedTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering) (ids []string, _ error) {
	numbered, _, err := s.numberTx(ctx, tx, drafts) // it pins the newest destination tables
	if err != nil {
		return nil, err
	}
	for i := range numbered {
		draft := &numbered[i]
		var versions []tariff.Offering
		if err := s.eachVersion(ctx, tx, draft.ID, func(o *tariff.Offering) bool {
			versions = append(versions, *o)
			return true
		}); err != nil {
			return nil, err
		}
		if !slices.Contains(ids, draft.ID) && reprices(draft, versions, s.now().Unix()) {
			ids = append(ids, draft.ID)
		}
	}
	return ids, nil
}

// reprices takes the published versions, oldest first.
func reprices(draft *tariff.Offering, versions []tariff.Offering, now int64) bool {
	if !slices.ContainsFunc(versions, func(o tariff.Offering) bool { return !o.Grandfathered || o.ValidUntil != 0 }) {
		return false // every subscriber keeps a version for ever
	}
	start := max(draft.ValidFrom, now)
	instants := []int64{start}
	for i := range versions {
		instants = append(instants, versions[i].ValidFrom, versions[i].ValidUntil)
	}
	want := prices(*draft)
	return slices.ContainsFunc(instants, func(at int64) bool {
		return at >= start && (at == start || !draft.Ended(at)) && prices(*tariff.OnSale(tariff.Pointers(versions), at)) != want
	})
}

// prices hashes an offering without the fields that change no charge. A field that is added later counts as a price.
func prices(o tariff.Offering) [32]byte {
	o.Version, o.Name, o.ValidFrom, o.ValidUntil, o.Grandfathered, o.TZData = 0, "", 0, 0, false, ""
	o.Profile, o.Profiles, o.Switches, o.Reservation = tariff.Profile{}, nil, nil, tariff.Reservation{}
	o.Eligibility, o.Excludes = tariff.Eligibility{}, nil
	o.DropRequirements()
	return o.Hash()
}
