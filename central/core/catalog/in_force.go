package catalog

import (
	"context"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// SoldAtTx returns the version of an offering that a subscriber gets who joins at an instant: the newest that is valid
// then, or else the first. It returns nil for an unknown offering.
func (s *Service) SoldAtTx(ctx context.Context, tx store.Tx, id string, at int64) (sold *tariff.Offering, err error) {
	var versions []*tariff.Offering
	err = s.eachVersion(ctx, tx, id, func(o *tariff.Offering) bool {
		versions = append(versions, o)
		return true
	})
	return tariff.OnSale(versions, at), err
}
