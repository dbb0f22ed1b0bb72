package buckets

// Under a usage limit, the centre's own charges and imported debts are paid only from money beyond the limit. While the
// account is overdue, as much credit is withheld from its region. That credit does not pay them, so the region gets it
// back as soon as nothing is overdue.

// waits reports whether a usage limit leaves out claims of this kind. Money that has left the account always counts.
func (k ClaimKind) waits() bool { return k == OpeningDebt || k.Counterpart() != "" && k != Payout }

// openCharges sums the open claims of the kinds that wait.
func (s *State) openCharges() (sum int64) {
	for i := range s.Claims {
		if c := &s.Claims[i]; c.Kind.waits() {
			sum += c.Open()
		}
	}
	return sum
}

func (b *Bucket) uncountedCharges() int64 {
	if b.Fees.Overdue {
		return 0
	}
	return b.Fees.Charges
}

// collectBeyondLimit decides which fees and charges the money beyond a usage limit pays.
func (s *State) collectBeyondLimit() error {
	s.Fees.Charges = 0
	if s.Terms.UsageOnly {
		s.Fees.Charges = s.openCharges()
	}
	if err := s.collectFees(); err != nil {
		return err
	}
	if s.Fees.Charges == 0 {
		return nil
	}
	surplus, err := s.surplus()
	if err != nil {
		return err
	}
	unpaid := s.uncountedCharges() - surplus
	s.Fees.Charges = max(min(unpaid, s.Fees.Charges), 0)
	return nil
}

// restoreUncounted turns the unpaid debits that cancel a credit into uncounted fees. That credit has lowered those
// fees, so counting its debit would take usage credit from an overdue account whose debt has not grown.
func (s *State) restoreUncounted(out *Outcome, at int64) {
	for i := range s.Claims {
		c := &s.Claims[i]
		if c.Kind != RefundReduced && c.Kind != WriteOffReversed {
			continue
		}
		unpaid := min(c.Open(), s.Fees.Charges, MaxTotal-s.Credited, MaxTotal-s.Fees.Uncounted)
		if unpaid <= 0 {
			continue
		}
		s.Owed += unpaid
		s.Fees.Uncounted += unpaid
		s.Fees.Charges -= unpaid
		s.termsChanged = true
		out.Journals = append(out.Journals, s.refundDebt(unpaid, at))
		s.payClaim(out, c, unpaid, at)
	}
}

// withheld is the credit that the centre already keeps back for the charges of an overdue account.
func (s *State) withheld() int64 {
	if !s.Fees.Overdue {
		return 0
	}
	free, _ := s.Unleased() // serve has reported an overflow
	return min(free, s.Fees.Charges)
}

// SetOverdue sets whether the account is late with a payment. The next Rebalance tells its home.
func (s *State) SetOverdue(overdue bool) {
	s.Fees.Overdue, s.termsChanged = overdue, true
}
