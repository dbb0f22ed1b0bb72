package timeline

import (
	"context"

	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
)

// readLevels gives the services of a region that is held at feature level 9 the rules of that level.
func (l *loader) readLevels(ctx context.Context) (err error) {
	held := map[string]bool{} // by region
	for _, s := range l.wanted {
		if _, known := held[s.Home]; !known {
			if held[s.Home], err = regionlevel.SeemsToLack(ctx, l.tx, l.env, s.Home, regionlevel.Sold); err != nil {
				return err
			}
		}
		if held[s.Home] {
			s.before = rating.Before{
				PromotionsByLastAnchor: true, RefundsPauseAhead: true, DaysByHour: true, ImportedAtNewestPrice: true,
			}
			contract.BindToPlans(s.Discounts)
		}
	}
	return nil
}

// sold returns the plan that the service gets if it joins at an instant, with the rules of its region.
func (s *Schedule) sold(offering string, at int64) (*contract.Plan, error) {
	plan, err := s.Catalog.Sold(offering, at)
	return plan.Under(s.before), err
}
