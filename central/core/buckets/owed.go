package buckets

import (
	"fmt"

	"meridian/internal/pure/journal"
)

// Overrun and unpaid fees are booked as receivables by their own entries. Their claim is therefore a running amount,
// Bucket.Owed, which follows the general ledger and has no journal until it is served.

// DebtSource begins the source of a journal of kind journal.DebtPaid.
const DebtSource = "debt/"

// Reconcile sets Owed to the part of the account's receivable that no other claim covers. If that is negative, a debt
// was reversed after it was paid: the bucket gets the money back, and the journal for that is returned.
func (s *State) Reconcile(unclaimed, at int64) []journal.Journal {
	owed := min(max(unclaimed, 0), MaxTotal)
	s.Owed, s.owedChanged = owed, s.owedChanged || owed != s.Owed
	s.clearFees(s.Fees.Uncounted - s.Fees.Cleared - s.Owed)
	refund := min(-unclaimed, MaxTotal-s.Credited)
	if refund <= 0 {
		return nil
	}
	return []journal.Journal{s.refundDebt(refund, at)}
}

// refundDebt credits the bucket against the account's receivable, which leaves the balance as it is.
func (s *State) refundDebt(amount, at int64) journal.Journal {
	s.Credited += amount
	return journal.Transfer(fmt.Sprintf("%s%s/refund/%d", DebtSource, s.ID, s.Credited), at, journal.DebtPaid,
		journal.Receivable+s.Account, journal.CustomerPrepaid+s.Account, s.Unit, amount)
}

// OpenReceivable is the part of the account's receivable that this bucket's claims cover, without Owed.
func (s *State) OpenReceivable() int64 {
	sum := -s.OpenExcess()
	for i := range s.Claims {
		sum += s.Claims[i].Open()
	}
	return sum
}

// serveOwed pays Owed from free, and returns how much it took. Debited only rises, so it makes the source unique.
func (s *State) serveOwed(out *Outcome, free, at int64) int64 {
	n := min(free, s.Owed-s.uncountedOwed())
	if n <= 0 {
		return 0
	}
	s.Owed -= n
	s.Debited += n
	out.Journals = append(out.Journals, journal.Transfer(fmt.Sprintf("%s%s/%d", DebtSource, s.ID, s.Debited), at, journal.DebtPaid,
		journal.CustomerPrepaid+s.Account, journal.Receivable+s.Account, s.Unit, n))
	return n
}
