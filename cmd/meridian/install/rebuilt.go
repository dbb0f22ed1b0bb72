package install

import (
	"context"
	"errors"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/cockroach"
)

// foundRebuiltRegion lets the node of a one-machine installation start without its data, if it was its region's only
// node and the region has a new epoch that waits for empty directories. Otherwise it returns lost.
func (s *supervisor) foundRebuiltRegion(ctx context.Context, lost error) error {
	if s.Node == nil || !s.Node.Founder {
		return lost
	}
	var awaited bool
	err := s.inStore(ctx, func(ctx context.Context, db *cockroach.DB, tx store.Tx) error {
		region, err := db.Regions(tx).Get(ctx, s.Node.Region, false)
		if err != nil || region.Epoch == 1 || !region.Untaken() {
			return err
		}
		opening, err := db.Regions(tx).Opening(ctx, region.Name, region.Epoch)
		if err != nil {
			return err
		}
		nodes, err := db.Enrolment(tx).Nodes(ctx, region.Name)
		others := slices.ContainsFunc(nodes, func(n enrolment.Node) bool { return n.Name != s.Node.Name && n.ReplacedAt == nil })
		awaited = opening.Heir == regions.Heir{} && opening.ReadyAt != 0 && !others
		return err
	})
	if err != nil || !awaited {
		return errors.Join(lost, err)
	}
	s.log.Warn("the node founds its rebuilt region again", "region", s.Node.Region)
	s.Node.Member = false
	return s.save()
}
