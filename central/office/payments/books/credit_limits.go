package books

import "meridian/internal/pure/journal"

const (
	creditLimits = "asset/credit-line"
	// servedKind is the journal that pays a customer's debt from their balance.
	servedKind = "claim_served"
)

// withoutCreditLimits takes credit limits out of the turnover of a period's totals. No balance changes.
//
// A limit is booked as a customer's balance, and a month-end entry takes it out again. A limit that is lowered is first a
// debt, which is then paid from the balance. All of these are set off against each other.
func withoutCreditLimits(totals []total) (out []total) {
	type key struct{ currency, account string }
	net, lowered := map[key]sum{}, map[key]sum{}
	for _, t := range totals {
		if !t.Before && t.Kind == journal.LimitChanged && t.Account == creditLimits {
			for _, account := range []string{customerDebts, customerBalances} {
				k := key{t.Currency, account}
				lowered[k] = lowered[k].plus(t.Credit)
			}
		}
	}
	for _, t := range totals {
		k := key{t.Currency, t.Account}
		switch {
		case t.Before:
		case t.Kind == journal.LimitChanged, t.Kind == balancesKind:
			net[k] = net[k].plus(t.balance())
			continue
		case t.Kind == servedKind && t.Account == customerBalances:
			part := lesser(t.Debit, lowered[k])
			t.Debit = t.Debit.minus(part)
			net[k], lowered[k] = net[k].plus(part), lowered[k].minus(part)
		case t.Kind == servedKind && t.Account == customerDebts:
			part := lesser(t.Credit, lowered[k])
			t.Credit = t.Credit.minus(part)
			net[k], lowered[k] = net[k].minus(part), lowered[k].minus(part)
		}
		out = append(out, t)
	}
	for k, amount := range net {
		t := total{Account: k.account, Currency: k.currency}
		t.Debit, t.Credit = amount.sides()
		out = append(out, t)
	}
	return out
}

func lesser(a, b sum) sum {
	if a.minus(b).sign() < 0 {
		return a
	}
	return b
}
