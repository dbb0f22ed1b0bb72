package launch

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// sellPromotion gives the sample customers the last promotion that is on offer when they join, whatever its audience.
// Unless the request names that day, they wait until the offer begins.
func (s *service) sellPromotion(ctx context.Context, tx store.Tx, f *forecaster, in *ForecastRequest) error {
	records, err := s.env.Core.Accounts.Promotions(tx)
	if err != nil {
		return err
	}
	for _, p := range slices.Backward(f.plan.Promotions) {
		if p.Offer == nil || in.Promotion != "" && in.Promotion != p.ID {
			continue
		}
		start := f.start
		if from := time.Unix(p.Offer.From, 0).In(start.Location()); in.Start == "" && from.After(start) {
			if start = time.Date(from.Year(), from.Month(), from.Day(), 12, 0, 0, 0, from.Location()); start.Before(from) {
				start = start.AddDate(0, 0, 1)
			}
		}
		use, err := records.PromotionUse(ctx, p.ID, "")
		if err != nil {
			return err
		}
		if use.EndedAt == 0 && start.Unix() >= p.Offer.From && !p.Offer.Over(start.Unix()) {
			f.start, f.sold = start, &p
			return nil
		}
	}
	if in.Promotion != "" {
		return fault.Bad("promotion", in.Promotion, "the draft does not offer this promotion on that day", "name another promotion or day, or leave it out")
	}
	return nil
}
