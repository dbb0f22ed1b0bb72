package sim

import (
	"fmt"

	"meridian/internal/pure/journal"
)

// partFee is a fee of which the balance paid only a part. Its next entry must book the rest as owed.
type partFee struct {
	entry   *journal.Entry
	lacking int64
}

// mayOweFees reports whether an epoch can end in this run. Money in suspense then keeps a service running.
func (a *auditor) mayOweFees() bool { return a.w.cfg.Faults.Restore != 0 }

func sameEpoch(a, b *journal.Entry) bool { return a.Region == b.Region && a.Epoch == b.Epoch }

// continuesFee reports whether an entry books the rest of the fee before it as owed.
func continuesFee(fee, e *journal.Entry) bool {
	return e.Kind == journal.KindOwed && sameEpoch(fee, e) && e.Seq == fee.Seq+1 && e.Ref == fee.Ref
}

// restOfFee reports whether an entry completes a partFee. An epoch may end between the two entries.
func (b *books) restOfFee(e *journal.Entry) (bool, error) {
	part, open := b.partFees[e.Subscription]
	delete(b.partFees, e.Subscription)
	if !open || !sameEpoch(part.entry, e) {
		return false, nil
	}
	if !continuesFee(part.entry, e) || e.Amount != part.lacking {
		return false, fmt.Errorf("subscription %s paid %d too little for a day, and does not owe that",
			e.Subscription, part.lacking)
	}
	return true, nil
}
