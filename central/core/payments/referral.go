package payments

import (
	"context"
	"fmt"

	"meridian/central/base/store"
)

// RewardReferralTx orders the referral and welcome bonuses for a payment that was made before the referred subscription
// existed. It does nothing if they are ordered already.
func (s *Service) RewardReferralTx(ctx context.Context, tx store.Tx, payment string) error {
	found, err := s.Stores(tx).Get(ctx, payment)
	if err != nil {
		return fmt.Errorf("read payment %s: %w", payment, err)
	}
	if len(found) == 0 {
		return fmt.Errorf("read payment %s: %w", payment, store.ErrNotFound)
	}
	subs, err := s.subscriptions(ctx, tx, []string{found[0].Account})
	if err != nil {
		return err
	}
	found[0].At = s.Now().UnixMicro() // the promotion's waiting days run from the activation
	return s.newcomers(ctx, tx, found, subs)
}
