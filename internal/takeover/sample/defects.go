package sample

import (
	"slices"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
)

// defectOf returns the rule that subscriber n breaks. The pilot group (1, 11, 21, …) breaks none.
func defectOf(n int) string {
	rules := [...]string{
		12: check.OnlineNotBilled, check.BilledNeverOnline, check.BelowListPrice, check.EndlessCredit, check.SpeedAbovePlan,
		check.EndlessFreePeriod, check.BalanceMismatch, check.DuplicatePayment,
		22: check.PaymentToClosed, check.PaymentToUnknown, check.ForeignBankAccount, check.AdjustmentCluster, check.TestAccount,
		check.SharedMAC, check.SharedMAC, check.SharedAddress,
	}
	if n >= len(rules) {
		return ""
	}
	return rules[n] //nolint:gosec // checked above
}

func (b *branch) plant(s *subscriber) {
	rule := defectOf(s.n)
	if b.Clean || rule == "" || b.holds != nil && !slices.Contains(b.holds, rule) {
		return
	}
	at := b.month(b.Months-1).AddDate(0, 0, 2).Add(12 * time.Hour)
	pay := func(i int, amount money.Amount, method string) *pack.Payment {
		p := b.pay(s, at, amount, method)
		p.ID = s.rowID(50 + i) // the id stays when later history is added
		return p
	}
	defect := Defect{Rule: rule, Account: s.ID, Login: s.Login}
	if b.byLogin {
		defect.Account = s.Login
	}
	switch rule {
	case check.OnlineNotBilled:
		s.payments, s.charges, s.PaidUntil = nil, nil, b.month(0)
	case check.BilledNeverOnline:
		s.sessions = nil
	case check.BelowListPrice:
		s.Price = new(s.plan.Price / 2)
		for i := range s.charges {
			s.charges[i].Amount = *s.Price
		}
	case check.EndlessCredit:
		s.account.CreditLimit = 9999 * unit
	case check.SpeedAbovePlan:
		s.DownKbps, s.UpKbps = 100_000, 100_000
	case check.EndlessFreePeriod:
		s.FreeUntil = b.month(120)
	case check.BalanceMismatch:
		s.account.Balance = 250 * unit
	case check.DuplicatePayment:
		pay(0, 500*unit, "card")
		pay(1, 500*unit, "card").Time = at.Add(time.Minute)
	case check.PaymentToClosed:
		s.payments, s.charges, s.sessions = nil, nil, nil
		s.close(b.month(0))
		pay(0, 40*unit, "bank")
	case check.PaymentToUnknown:
		pay(0, 60*unit, "bank").Account, defect = "9999999", Defect{Rule: rule}
	case check.ForeignBankAccount:
		pay(0, 120*unit, "bank").PaidTo = "XX00 9999 8888 7777"
	case check.AdjustmentCluster:
		for i := range 12 {
			p := pay(i, 15*unit, "adjustment")
			p.Time, p.Employee = at.AddDate(0, 0, i), employees()[2]
		}
	case check.TestAccount:
		s.customer.Name = "Test account"
	case check.SharedMAC:
		s.MAC = b.mac(0)
		for i := range s.sessions {
			s.sessions[i].MAC = s.MAC
		}
	case check.SharedAddress:
		s.Address = b.address(MinWithDefects)
	}
	if rule == check.EndlessFreePeriod && !b.freePeriods {
		s.PaidUntil = s.FreeUntil
	} else if rule == check.EndlessFreePeriod {
		s.payments, s.charges = nil, nil
	}
	if defectOf(s.n-1) != rule {
		b.defects = append(b.defects, defect)
	}
}
