package regions

import (
	"slices"

	"meridian/central/core/accounts"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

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
