package sales

import (
	"cmp"
	"context"

	"meridian/central/office/care"
	"meridian/central/office/internal/timeline"
	"meridian/central/store"
)

// chargedAgain returns the debit that follows a plan change which carries over credited days. It is empty without one.
func (s *service) chargedAgain(ctx context.Context, d draft) (string, error) {
	if d.Process != PlanChange {
		return "", nil
	}
	return store.Read(ctx, s.DB, "sales.reused", func(ctx context.Context, tx store.Tx) (string, error) {
		sub, err := s.liveService(ctx, tx, d.record)
		if err != nil {
			return "", err
		}
		x, err := care.Position(ctx, tx, s.Env, &sub)
		if err != nil {
			return "", err
		}
		at := cmp.Or(d.at, s.Now())
		to, err := timeline.OnSale(ctx, tx, d.Offering, at)
		if err != nil {
			return "", err
		}
		sum, err := timeline.ReusedByChange(ctx, tx, s.Env, sub.ID, &x, to, at)
		if sum == 0 {
			return "", err
		}
		return sum.String(), err
	})
}
