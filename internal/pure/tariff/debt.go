package tariff

import "slices"

// DebtRule says which fees are charged although the balance lacks them. The zero value is none: a fee waits for money.
type DebtRule string

// With either rule, the service is stopped while the balance is below the account's credit.
const (
	DebtAlways DebtRule = "always"
	DebtOnce   DebtRule = "once" // no fee is charged while the service is stopped for debt
)

func (o *Offering) validateDebt(c check) {
	const remedy = "a fee in arrears is for days that were used, so it is always owed: "
	arrears := slices.ContainsFunc(o.Recurring, func(r Recurring) bool { return r.Due == Arrears })
	c.need(oneOf(o.IntoDebt, "", DebtAlways, DebtOnce), "into_debt", o.IntoDebt, "use always or once")
	c.need(o.IntoDebt != DebtOnce || !arrears, "into_debt", o.IntoDebt, remedy+"use always, or due: advance")
	c.need(!o.WholePeriods || !arrears, "whole_periods", o.WholePeriods, remedy+"leave this out, or use due: advance")
}
