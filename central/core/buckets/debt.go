package buckets

// debt is what the account owes beyond all the cash that regions and ended epochs hold: see feed.Lease.Debt.
func (s *State) debt() int64 {
	if s.ID != CashID(s.Account) {
		return 0
	}
	lack := s.OpenClaims() - s.OpenExcess() - s.withheld()
	for i := range s.Leases {
		if l := &s.Leases[i]; l.Ended {
			lack -= l.Suspense()
		} else {
			lack -= max(l.Totals.Out(), 0)
		}
	}
	return max(lack, 0)
}

// announcesDebt reports whether a prepaid account's debt may have changed since its last lease. A region takes any
// lease of a postpaid account for a payment, so those have their own rule.
func (s *State) announcesDebt(served bool) bool {
	return !s.Terms.Postpaid && s.ID == CashID(s.Account) && (served || s.owedChanged || s.debt() > 0)
}
