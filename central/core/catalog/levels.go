package catalog

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// FindLaggingRegions sets how the regions below a feature level are found. Call it before the service is used.
func (s *Service) FindLaggingRegions(find func(ctx context.Context, tx store.Tx, level uint64) ([]string, error)) {
	s.lagging = find
}

// checkLevels refuses an offering that a region could not read. Every region gets every offering.
func (s *Service) checkLevels(ctx context.Context, tx store.Tx, offerings []tariff.Offering) error {
	var reached uint64
	for i := range offerings {
		level, field := offerings[i].Level()
		if level <= reached || s.lagging == nil {
			continue
		}
		regions, err := s.lagging(ctx, tx, level)
		if err != nil {
			return fmt.Errorf("find the regions below level %d: %w", level, err)
		}
		if len(regions) > 0 {
			return fault.New(fault.Conflict, offerings[i].ID+"."+field, "",
				fmt.Sprintf("every region must have feature level %d for this field", level),
				"upgrade these regions, or raise their level: "+strings.Join(regions, ", "))
		}
		reached = level
	}
	return nil
}
