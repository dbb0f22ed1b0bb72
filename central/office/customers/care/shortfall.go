package care

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Shortfall is the payment without which a plan change at once would stop a prepaid service on paid days.
type Shortfall struct {
	ToPay     money.Amount // zero if it would not
	OnlySetUp bool         // no fee is due at once
}

// ShortfallOf estimates what a region checks before it carries out a plan change.
func ShortfallOf(
	ctx context.Context, tx store.Tx, env *feature.Env, account string, change feed.QuoteRequest,
) (none Shortfall, _ error) {
	s := &service{Env: env}
	if f, err := s.funds(ctx, tx, account, ""); err != nil || f.terms().Postpaid {
		return none, err
	}
	f, err := s.orderFacts(ctx, tx, change, 0)
	if err != nil || !f.paid || f.estimate.Short == 0 {
		return none, err
	}
	ending, err := s.endingAddOns(ctx, tx, change.Subscription, change.Action, change.Offering)
	if err != nil {
		return none, err
	}
	short := f.estimate.Short
	for i := range ending {
		end, err := s.orderFacts(ctx, tx, feed.QuoteRequest{Subscription: ending[i].ID, Action: feed.ActionTerminate}, 0)
		if err != nil {
			return none, err
		}
		short += contract.Total(end.estimate.Closing)
	}
	return Shortfall{f.funds.toPay(short), f.estimate.OnlySetUp()}, nil
}
