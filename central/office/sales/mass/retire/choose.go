package retire

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/sales/mass"
)

// choose gives a service the best of its candidates that the rule allows and that a wave would accept. If there is
// none, it finds out which rules would have to be relaxed.
func (e *engine) choose(ctx context.Context, tx store.Tx, x *subject) error {
	var refusal string
	var found []rules
	tried := map[string]bool{}
	for _, relaxed := range relaxations() {
		if slices.ContainsFunc(found, relaxed.includes) { // fewer rules are enough
			continue
		}
		for _, c := range x.candidates {
			if tried[c.target] || !relaxed.includes(c.breaks) {
				continue
			}
			tried[c.target] = true
			moved, err := e.try(ctx, tx, *x, c)
			if err != nil {
				return err
			}
			if moved.Move.Refusal != "" {
				if relaxed == 0 {
					x.Reason = Refused
				}
				refusal = cmp.Or(refusal, moved.Move.Refusal)
				continue
			}
			if relaxed == 0 {
				*x = moved
				return nil
			}
			found = append(found, relaxed)
			x.Move.Options = append(x.Move.Options, moved.asOption(relaxed))
			break
		}
	}
	if refusal != "" && (x.Reason == Refused || len(found) == 0) {
		x.Reason, x.Move.Refusal = Refused, refusal
	}
	return nil
}

// try returns a service as it would move to a candidate, or with the reason why a wave would refuse that.
func (e *engine) try(ctx context.Context, tx store.Tx, x subject, c candidate) (subject, error) {
	x.takes(c.target, c.bill)
	x.Move.InTerm = x.Move.InTerm || c.breaks.includes(keepTerm)
	x.Move.Loses = x.arrivals[c.target].Discounts()
	x.Move.Slower, x.Move.FairUse, x.Move.DiscountEnds = c.slower, c.fairUse, x.arrivals[c.target].EndsDiscount()
	sale := accounts.Sale{Offering: e.newest(x.Target), Account: x.Account, Subscription: x.Subscription, Home: x.Region}
	sold, err := e.Core.Accounts.PromotionTx(ctx, tx, sale)
	if err != nil {
		return x, err
	}
	if rated := e.planMove(ctx, &x, c.bill, sold.Promotion) == nil; !rated {
		x.Move.Refusal = "the new plan cannot be rated"
		return x, nil
	}
	x.Move.Refusal, err = e.Waves.Try(ctx, tx, &mass.Trial{
		Customer: x.Customer, Subscription: x.Subscription, Offering: x.Offering, Target: x.Target, Move: x.Move.Move,
	})
	return x, err
}
