package regions

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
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

// ContractFees sums up the entries from which a subscription's contract is rebuilt. It returns nothing while the only
// paid days are imported or inherited: a contract that began with a set-up charge in those days would charge them again.
func ContractFees(sub *accounts.Subscription, entries []journal.Entry) feedrow.Fees {
	ofPeriod := func(e journal.Entry) bool { return e.Kind == journal.KindBegun || e.Kind.Fee() && e.Quantity != 0 }
	paidElsewhere := sub.CutOver != 0 && sub.PaidUntil > sub.CutOver && sub.FirstDay == 0
	if paidElsewhere && !slices.ContainsFunc(entries, ofPeriod) {
		return nil
	}
	return feedrow.FeesOf(entries)
}
