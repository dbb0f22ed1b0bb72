package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A balance, here, is the account's money and credit less its debt.

// Pays reports whether the charges that are due at one instant are booked at a balance. If not, call Lapse.
func (p *Plan) Pays(balance, price money.Amount) bool {
	switch p.IntoDebt {
	case tariff.DebtAlways:
		return true
	case tariff.DebtOnce:
		return balance >= 0
	}
	return price <= max(balance, 0)
}

// StopsAt reports whether the service is stopped for debt at a balance. That does not pause its contract.
func (p *Plan) StopsAt(balance money.Amount) bool { return p.IntoDebt != "" && balance < 0 }

// Lapse pauses a contract whose charges were not booked. A period that is skipped for debt is free if the plan has
// whole periods. One that waits for money is never free, even if a pause came before it.
func (p *Plan) Lapse(s *State, at int64) {
	s.Pause(at)
	for i := range s.Parts {
		s.Parts[i].Interrupted.Waived = p.WholePeriods && p.IntoDebt == tariff.DebtOnce
	}
}
