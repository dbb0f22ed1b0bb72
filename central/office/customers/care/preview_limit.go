package care

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/office/customers/care/fixedlimit"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// terms returns the account's credit terms.
func (f funds) terms() buckets.Credit {
	for i := range f.buckets {
		if b := &f.buckets[i]; b.ID == buckets.CashID(b.Account) {
			return b.Terms
		}
	}
	return buckets.Credit{}
}

// leavesFeesOut reports whether the account has a usage limit and is within it, so that a new fee does not stop it.
func (f funds) leavesFeesOut() bool { return f.terms().UsageOnly && f.debts == 0 }

// underLimit corrects a quote for a usage limit, whose credit the fees do not use.
func (f funds) underLimit(q contract.Quote) contract.Quote {
	if !f.leavesFeesOut() {
		return q
	}
	if q.Short > 0 {
		q.Left = 0
	}
	q.Left, q.Short, q.Owed = max(q.Left, min(q.Money, money.Amount(f.terms().Total()))), 0, 0
	return q
}

// otherFees is the part of a fixed limit that the account's services need, without one subscription.
func (s *service) otherFees(ctx context.Context, tx store.Tx, f funds, account, except string) (money.Amount, error) {
	if !fixedlimit.Fixed(f.terms()) {
		return 0, nil
	}
	return fixedlimit.OfAccount(ctx, tx, s.Env, account, except)
}

// warnOfLimit adds the warning that a fixed limit is too small for a plan that starts at an instant (Unix seconds).
// The first invoice has the charges of the order, and the next fee too if that falls due before the invoice does.
func (p *Preview) warnOfLimit(q contract.Quote, to *tariff.Offering, f funds, others money.Amount, at int64) {
	if !fixedlimit.Fixed(f.terms()) {
		return
	}
	limit := money.Amount(f.terms().Limit)
	first := contract.Total(q.Closing) + contract.Total(q.Opening) - max(q.Money-money.Amount(f.terms().Total()), 0)
	if len(q.Next) > 0 && unix(q.Next[0].Due).Before(unix(at).AddDate(0, 0, timeline.UnpaidDays)) {
		first += contract.Total(q.Next)
	}
	needed := others + max(first, timeline.MostOwed(to.Recurring))
	if needed <= limit {
		return
	}
	p.LimitNeeded = needed.String()
	p.Warnings = append(p.Warnings, fmt.Sprintf("the fixed credit limit of %s %s is too small: fees can reach %s %s "+
		"before an invoice is due, and stop the service: raise the limit, or set its kind to usage",
		limit, f.currency, needed, f.currency))
}
