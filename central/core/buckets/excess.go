package buckets

import "meridian/internal/pure/journal"

// ledgerAccount is the account of the general ledger that holds the open part of the claim.
func (c *Claim) ledgerAccount() string {
	if c.Kind == Excess {
		return journal.RestoreExcess + c.Account
	}
	return journal.Receivable + c.Account
}

// rank puts an excess before all debts for a payment, which may be the lost one. Otherwise it comes after them, or it
// would absorb the money that was reclaimed for them.
func (s *State) rank(c *Claim) int {
	switch {
	case c.Kind != Excess:
		return 0
	case s.Paid:
		return -1
	}
	return 1
}

// OpenExcess is the part of OpenClaims that is of kind Excess.
func (s *State) OpenExcess() (sum int64) {
	for i := range s.Claims {
		if s.Claims[i].Kind == Excess {
			sum += s.Claims[i].Open()
		}
	}
	return sum
}

// AdoptGrant raises a lease to the granted total that its region holds. Unleased money covers the difference first.
// The rest is credited, and returned as the excess for which the caller must make a claim.
func (s *State) AdoptGrant(l *Lease, granted int64) (excess int64, err error) {
	if granted <= l.Totals.G {
		return 0, nil
	}
	free, err := s.Unleased()
	if err != nil {
		return 0, err
	}
	excess = max(granted-l.Totals.G-free, 0)
	if err := s.Credit(excess); err != nil {
		return 0, err
	}
	l.Totals.G = granted
	return excess, nil
}
