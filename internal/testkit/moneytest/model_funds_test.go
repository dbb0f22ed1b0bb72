package moneytest

import (
	"cmp"
	"slices"
)

// This file states which credit pays which debt, and so what a chargeback reopens.

type fundKind int

const (
	depositFund fundKind = iota // a deposit that was returned
	paymentFund
	noteFund
)

// fund is a source of credit.
type fund struct {
	kind fundKind
	free amount // it has paid no debt with this, but it may have left the account
	paid map[*debt]amount
}

func (a *account) addFund(kind fundKind, sum amount) *fund {
	f := &fund{kind: kind, free: sum, paid: map[*debt]amount{}}
	a.funds, a.credit = append(a.funds, f), a.credit+sum
	return f
}

// orderFunds puts what is left of credit notes before the other funds, which are in the order of their arrival.
func (a *account) orderFunds() {
	slices.SortStableFunc(a.funds, func(x, y *fund) int { return cmp.Compare(count(x.kind != noteFund), count(y.kind != noteFund)) })
}

// use lets the credit pay a debt, beginning with a fund if one is named. Money that has left came from the first funds.
func (a *account) use(d *debt, named *fund) {
	gone := -a.credit
	for _, f := range a.funds {
		gone += f.free
	}
	usable := map[*fund]amount{}
	for _, f := range a.funds {
		left := min(max(gone, 0), f.free)
		usable[f], gone = f.free-left, gone-left
	}
	for _, f := range append([]*fund{named}, a.funds...) {
		if sum := min(usable[f], d.open); sum > 0 {
			usable[f] -= sum
			f.free, f.paid[d], d.open, a.credit = f.free-sum, f.paid[d]+sum, d.open-sum, a.credit-sum
		}
	}
}

// free gives a credited amount back to the funds that had paid a debt: returned deposits, and then the newest payments.
// It returns the rest.
func (a *account) free(d *debt, sum amount) amount {
	for _, kind := range []fundKind{depositFund, paymentFund} {
		for _, f := range slices.Backward(a.funds) {
			if part := min(f.paid[d], sum); f.kind == kind {
				f.free, f.paid[d], a.credit, sum = f.free+part, f.paid[d]-part, a.credit+part, sum-part
			}
		}
	}
	return sum
}

// withdraw takes an amount out of a fund: first what is free, then what it has paid, from the newest debt on. A deposit
// that was returned is not owed again, so its return is withdrawn instead.
func (a *account) withdraw(f *fund, sum amount) {
	part := min(f.free, sum)
	f.free, a.credit, sum = f.free-part, a.credit-part, sum-part
	for _, d := range slices.Backward(slices.SortedStableFunc(slices.Values(a.debts), payOrder)) {
		part = min(f.paid[d], sum)
		if f.paid[d], sum = f.paid[d]-part, sum-part; d.returned == nil {
			d.open += part
		} else if part > 0 {
			a.withdraw(d.returned, part)
		}
	}
}
