package care

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// CheckRenewal returns why a service cannot begin its next period now. The region knows the usage best, so the centre's
// records decide only while it does not respond.
func CheckRenewal(ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription) error {
	line, err := timeline.LoadOne(ctx, tx, env, sub)
	if err != nil {
		return err
	}
	if !contract.RenewsEarly(line.Held()) {
		return fault.New(fault.Conflict, "", "", web.Mark("this plan's next period cannot begin early"),
			web.Mark("buy a pack, or change the plan"))
	}
	q, exact := AskQuote(ctx, env, sub.Home, feed.QuoteRequest{Subscription: sub.ID, Action: feed.ActionRenew})
	if !exact {
		e, err := line.Estimate(timeline.Order{Action: feed.ActionRenew}, 0)
		if err != nil {
			return err
		}
		q = e.Quote
	}
	switch q.Refusal {
	case "":
		return nil
	case contract.VolumeLeft:
		return fault.New(fault.Conflict, "", "", web.Mark("the included volume is not used up"), web.Mark("use it first"))
	default:
		return fault.New(fault.Conflict, "", "", web.Mark("the service has no paid period that can end early"),
			web.Mark("buy a pack, or change the plan"))
	}
}
