package catalog

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// Stage says whether a version applies now or will apply.
type Stage string

// Stages of a version.
const (
	InForce       Stage = "in_force"
	ToCome        Stage = "to_come"
	Superseded    Stage = "superseded"    // newer versions cover all its remaining time
	Grandfathered Stage = "grandfathered" // superseded, but its subscribers keep it
	Ended         Stage = "ended"
)

// stages returns the stage of each version of a page, which is ordered by offering and version.
func (s *Service) stages(ctx context.Context, tx store.Tx, page []Version) ([]Stage, error) {
	if len(page) == 0 {
		return nil, nil
	}
	now := s.now().Unix()
	terms := map[string][]term{}
	add := func(o *tariff.Offering) {
		terms[o.ID] = append(terms[o.ID], term{o.Version, max(o.ValidFrom, now), o.ValidUntil})
	}
	for i := range page {
		add(&page[i].Offering)
	}
	last := &page[len(page)-1].Offering // its newer versions may be on the next page
	if err := s.eachVersion(ctx, tx, last.ID, func(o *tariff.Offering) bool {
		if o.Version > last.Version {
			add(o)
		}
		return true
	}); err != nil {
		return nil, err
	}
	out := make([]Stage, len(page))
	for i := range page {
		o := &page[i].Offering
		list := terms[o.ID]
		out[i] = stageOf(o, list[slices.IndexFunc(list, func(t term) bool { return t.version == o.Version }):], now)
	}
	return out, nil
}

// stageOf takes the remaining terms of a version and of the newer ones.
func stageOf(o *tariff.Offering, terms []term, now int64) Stage {
	switch {
	case o.Ended(now):
		return Ended
	case terms[0].valid(now) && !slices.ContainsFunc(terms[1:], func(t term) bool { return t.valid(now) }):
		return InForce
	case o.Grandfathered && o.ValidFrom <= now:
		return Grandfathered
	case holds(terms, 0):
		return ToCome
	}
	return Superseded
}
