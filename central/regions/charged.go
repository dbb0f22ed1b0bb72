package regions

import (
	"context"
	"fmt"

	"meridian/central/store"
	feedrow "meridian/internal/feed"
)

// FeesTx sums up, by component, the fees that the centre has received for a subscription.
// contract.Plan.Restore rebuilds the contract from them.
func (s *Service) FeesTx(ctx context.Context, tx store.Tx, subscription string) (feedrow.Fees, error) {
	entries, err := s.Ledger(tx).ServiceOf(ctx, []string{subscription})
	if err != nil {
		return nil, fmt.Errorf("read the fees of subscription %s: %w", subscription, err)
	}
	inTime(entries)
	return feedrow.FeesOf(entries), nil
}
