package contract

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// InPaidDays reports whether the service runs, and a period that was paid in advance by an instant has days left. The
// last EndMargin of a period does not count, because a plan change then counts as made at its end.
func (x Position) InPaidDays(paidBy int64) bool {
	if x.Unpaid || x.stopped() || x.State.Paused != 0 || x.Plan.StopsAt(x.Money-x.Debt) {
		return false
	}
	return slices.ContainsFunc(x.Plan.current(x.State).terms(x.State), func(l term) bool {
		return l.fee.Due != tariff.Arrears && l.From <= paidBy && l.To > x.Now+EndMargin
	})
}

// OnlySetUp reports whether no fee among the charges that are due at once costs anything.
func (q *Quote) OnlySetUp() bool {
	return !slices.ContainsFunc(q.Opening, func(l QuoteLine) bool { return l.Kind == Fee && l.Amount > 0 })
}
