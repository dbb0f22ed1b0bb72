package buckets

// Fees is the totals of the fees that regions did not count against an account's usage limit, in micro-units. They
// are part of Bucket.Owed, but are paid only from money beyond the limit. Both totals only rise.
type Fees struct {
	Uncounted int64 // by the regions' entries, and from Capped
	Cleared   int64 // paid, or counted after all because the kind of limit has changed

	Charges int64 // the part of the centre's own open claims that waits for money beyond the limit: see charges.go
	Overdue bool  // the account is late with a payment, so Charges count against the limit
	Capped  int64 // the unpaid fees beyond the cap of two periods, which count only while the account is overdue
}

// UncountedFees is the debt that does not count against the limit: the regions' fees and the centre's own charges.
func (b *Bucket) UncountedFees() int64 { return b.uncountedOwed() + b.uncountedCharges() }

// uncountedOwed is the part of Owed that does not count against the limit.
func (b *Bucket) uncountedOwed() int64 { return min(b.Fees.Uncounted-b.Fees.Cleared, b.Owed) }

// clearFees has an amount of the uncounted fees collected like any other debt.
func (s *State) clearFees(amount int64) {
	if amount > 0 {
		s.Fees.Cleared += amount
		s.termsChanged = true
	}
}

// collectFees clears the uncounted fees that the account can pay and still have its whole limit for usage.
func (s *State) collectFees() error {
	uncounted := s.uncountedOwed()
	if uncounted == 0 {
		return nil
	}
	if !s.Terms.UsageOnly {
		s.clearFees(uncounted)
		return nil
	}
	surplus, err := s.surplus()
	if err != nil {
		return err
	}
	s.clearFees(min(surplus+s.Respent, uncounted))
	return nil
}

// releaseCapped gives back the credit that fees beyond the cap have taken, unless the account is overdue. They become
// uncounted fees, as if it had never been late. A payment pays them after the usage.
func (s *State) releaseCapped(out *Outcome, at int64) error {
	if s.Fees.Capped == 0 || !s.Terms.UsageOnly {
		s.Fees.Capped = 0
		return nil
	}
	surplus, err := s.surplus()
	if err != nil {
		return err
	}
	countedCharges := s.Fees.Charges - s.uncountedCharges()
	unpaid := max(min(s.Fees.Capped, -surplus-countedCharges), 0)
	if s.Fees.Overdue || unpaid == 0 {
		s.Fees.Capped = unpaid
		return nil
	}
	countedOwed := s.Owed - s.uncountedOwed()
	if spent := min(unpaid-countedOwed, MaxTotal-s.Credited); spent > 0 {
		s.Owed += spent
		out.Journals = append(out.Journals, s.refundDebt(spent, at))
	}
	s.Fees.Uncounted += min(unpaid, MaxTotal-s.Fees.Uncounted)
	s.Fees.Capped, s.termsChanged = 0, true
	return nil
}

// surplus is the money beyond the limit, after the debts that count against it. It is negative while credit is in use.
func (s *State) surplus() (int64, error) {
	available, err := s.Unleased()
	if err != nil {
		return 0, err
	}
	for i := range s.Leases {
		if l := &s.Leases[i]; !l.Ended {
			available += l.Totals.Out() - (l.Totals.B - l.Totals.P)
		}
	}
	return available - s.OpenClaims() - s.Terms.Total(), nil
}
