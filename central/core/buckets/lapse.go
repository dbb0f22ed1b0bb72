package buckets

import (
	"fmt"
	"slices"

	"meridian/internal/pure/journal"
)

// Return gives what an ended epoch's lease has in suspense back to the bucket: it is
// unleased then. What was given for an allowance is not the owner's: it expires here,
// since the epoch that follows gives the allowance anew. It returns the journal of
// that, nil when there is none.
func (s *State) Return(l *Lease, at int64) *journal.Journal {
	n := l.Suspense()
	s.termsChanged = s.termsChanged || s.ID == CashID(s.Account) // the home learns that the suspense is over
	l.Released += n
	if !s.Given || n <= 0 {
		return nil
	}
	s.Debited += n
	j := journal.Transfer(fmt.Sprintf("lapsed/%s/%d/%s", l.Region, l.Epoch, s.ID), at, "expired",
		journal.CustomerPrepaid+s.Account, journal.RevenueExpired, s.Unit, n)
	return &j
}

// lapse ends what is unleased of an allowance and serves no claim. The source of its
// journal names what has lapsed or was debited until then, which only rises.
func (s *State) lapse(out *Outcome, at int64) error {
	n, err := s.Unleased()
	if err != nil {
		return err
	}
	if n -= s.OpenClaims(); n <= 0 {
		return nil
	}
	s.Debited += n
	out.Journals = append(out.Journals, journal.Transfer(fmt.Sprintf("lapsed/%s/%d", s.ID, s.Debited), at, "expired",
		journal.CustomerPrepaid+s.Account, journal.RevenueExpired, s.Unit, n))
	return nil
}

// DebtOf is the claim for what an ended epoch's lease had borrowed and not repaid; ok
// is false when there is nothing. Its id is the lease's, so that it is made once.
func (s *State) DebtOf(l *Lease, at int64) (c Claim, ok bool) {
	n := l.Totals.B - l.Totals.P
	if !s.Unit.IsMoney() { // an allowance's next periods had lent it: they end with the epoch
		n = 0
	}
	why := "offline credit used while region %s was offline, epoch %d"
	if s.Given {
		why = "allowance used in advance in region %s, epoch %d"
	}
	return Claim{ID: fmt.Sprintf("debt/%s/%d/%s", l.Region, l.Epoch, s.ID), Bucket: s.ID, Account: s.Account, Unit: s.Unit, Kind: Debt, Amount: n, At: at,
		Reason: fmt.Sprintf(why, l.Region, l.Epoch)}, n > 0
}

// Unlend gives an allowance of money what its next periods had lent: none comes, now that
// its epoch has ended. The claim is served from that, and its owner owes nothing. It returns
// the journal, none for other money.
func (s *State) Unlend(c *Claim) ([]journal.Journal, error) {
	if !s.Given {
		return nil, nil
	}
	j := journal.Transfer("lapsed/"+c.ID, c.At, "given", journal.Allowances, journal.CustomerPrepaid+s.Account, s.Unit, c.Amount)
	return []journal.Journal{j}, s.Credit(c.Amount)
}

// InSuspense reports whether an ended epoch has some of the bucket's money.
func (s *State) InSuspense() bool {
	return slices.ContainsFunc(s.Leases, func(l Lease) bool { return l.Suspense() > 0 })
}

// freeSuspense is the cash in suspense that will be left when the open claims are paid. The home region lets the
// account owe fees up to that amount.
func (s *State) freeSuspense() int64 {
	var sum int64
	for i := range s.Leases {
		sum += s.Leases[i].Suspense()
	}
	if sum <= 0 || s.ID != CashID(s.Account) {
		return 0
	}
	return max(sum-s.OpenClaims(), 0)
}
