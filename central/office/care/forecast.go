package care

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/accounts"
	"meridian/central/office/care/status"
	"meridian/central/office/internal/minterm"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/journal"
	"meridian/internal/rating"
	"meridian/internal/tariff"
)

// runningDiscounts lists the promotions that have reduced a fee of an offering whose period is running.
func runningDiscounts(entries []journal.Entry, o *tariff.Offering, now int64) (running []contract.Running) {
	for i := range entries {
		e := &entries[i]
		from, err := journal.PeriodOf(e.Ref)
		if err != nil || !e.Kind.Fee() || e.Offering != o.ID || from+e.Quantity <= now {
			continue
		}
		for _, r := range discountsOf(e) {
			if p := cmp.Or(o.Promotion(r.Promotion), contract.DiscountRule(r)); p != nil { // in the reader's language
				r.Name = p.Name
			}
			running = append(running, contract.Running{ID: r.Promotion, Name: r.Name, Until: from + e.Quantity})
		}
	}
	return running
}

func discountsOf(e *journal.Entry) (off []rating.Reduction) {
	for part := range strings.SplitSeq(e.Detail, "; ") {
		if r, ok := journal.Off(part); ok {
			off = append(off, r)
		}
	}
	return off
}

// held returns the ids of the account's offerings, if a promotion of the plan asks for them.
func (s *service) held(ctx context.Context, tx store.Tx, sub *accounts.Subscription, o *tariff.Offering) (ids []string, err error) {
	if !slices.ContainsFunc(o.Promotions, func(p tariff.Promotion) bool { return p.Kind == tariff.CrossSell }) {
		return nil, nil
	}
	buyer, err := accounts.BuyerTx(ctx, tx, s.DB.Accounts(tx), &offeringCache{Catalog: s.Core.Catalog}, sub.Account, sub.Home, "", "")
	if err != nil {
		return nil, err
	}
	for i := range buyer.Holds {
		ids = append(ids, buyer.Holds[i].ID, buyer.Holds[i].PriceOf)
	}
	return ids, nil
}

// promotionsOf lists the promotions of a quote, and then those of the running periods that it lacks. o has their names
// in the reader's language.
func promotionsOf(o *tariff.Offering, q *contract.Quote, running ...contract.Running) (out []status.Promotion) {
	list := slices.Concat(q.Promotions, running)
	for i, x := range list {
		if slices.ContainsFunc(list[:i], func(o contract.Running) bool { return o.ID == x.ID }) {
			continue
		}
		p := status.Promotion{Name: x.Name, Until: unix(x.Until), Currency: string(o.Currency)}
		if rule := o.Promotion(x.ID); rule != nil {
			p.Name, p.Term = rule.Name, minterm.Of(rule.Term)
		}
		if x.Price != nil {
			p.Price = x.Price.String()
		}
		if x.After != nil {
			p.After = x.After.String()
		} else if i >= len(q.Promotions) && len(q.Next) > 0 && q.Next[0].From >= x.Until { // this is its last period
			p.After = contract.Total(q.Next).String()
		}
		out = append(out, p)
	}
	return out
}

func laterFees(q *contract.Quote) (out []status.FeeRun) {
	for _, run := range q.Later {
		out = append(out, status.FeeRun{From: unix(run.From), Count: run.Count, Amount: run.Amount.String()})
	}
	return out
}
