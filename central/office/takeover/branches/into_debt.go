package branches

import (
	"slices"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// chargesIntoDebt reports whether one of an account's offerings does.
func (l *loader) chargesIntoDebt(u *unit) bool {
	return slices.ContainsFunc(u.subscriptions, func(sub oldSubscription) bool {
		o := l.offeringOf[sub.Key]
		return o != nil && o.IntoDebt != ""
	})
}

// stoppedForDebt reports whether an account's balance stops its services on an offering.
func (l *loader) stoppedForDebt(u *unit, o *tariff.Offering) bool {
	balance := u.Balance
	if u.CreditUntil.IsZero() || u.CreditUntil.After(l.Now()) {
		balance += u.CreditLimit
	}
	invoiced := u.Postpaid && u.CreditLimit == 0
	return !invoiced && !u.Unlimited && (&contract.Plan{Offering: o}).StopsAt(balance)
}
