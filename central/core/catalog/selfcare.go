package catalog

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// FindStaffPlans sets how the offerings that grant a staff sign-in are found. Call it before the service is used.
func (s *Service) FindStaffPlans(find func(ctx context.Context, tx store.Tx) ([]string, error)) {
	s.staffPlans = find
}

// SelfCareTx reads the facts that decide which offerings customers may choose themselves.
func (s *Service) SelfCareTx(ctx context.Context, tx store.Tx) (*tariff.SelfCare, error) {
	earlier, err := s.stores(tx).InSelfCareByDefault(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the offerings of earlier releases: %w", err)
	}
	out := &tariff.SelfCare{Earlier: earlier}
	if s.staffPlans == nil {
		return out, nil
	}
	if out.Staff, err = s.staffPlans(ctx, tx); err != nil {
		return nil, fmt.Errorf("find the plans for staff: %w", err)
	}
	return out, nil
}
