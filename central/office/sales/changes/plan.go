package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// pricing collects the lines of a plan that has passed the rules.
type pricing struct {
	*change.Plan
	at    time.Time      // of the change; the timeline expects one at once in the next second
	until int64          // how far the lines reach
	line  *timeline.Line // the service without the change
	free  []int64        // the instants of its account's orders that cost no exit fee
}

// newPricing also returns the context with which the pricing must read its services.
func (s *service) newPricing(ctx context.Context, plan *change.Plan) (context.Context, *pricing) {
	now := s.Now()
	return timeline.AsOf(ctx, now), &pricing{Plan: plan, at: cmp.Or(plan.At, time.Unix(now.Unix()+1, 0).UTC())}
}

// price gives a plan its lines and losses. The timeline has the fees.
func (s *service) price(ctx context.Context, tx store.Tx, p *pricing) error {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", p.Subscription)
	if err != nil {
		return err
	}
	p.Account, p.Lines, p.Ends, p.Services = sub.Account, nil, nil, nil
	if p.line, err = timeline.LoadOne(ctx, tx, s.Env, &sub); err != nil {
		return err
	}
	if p.free, err = s.freeEnds(ctx, tx, sub.Account); err != nil {
		return err
	}
	if !p.Cause.Rules().ExitFee {
		p.free = append(p.free, p.at.Unix())
	}
	if p.Action == feed.ActionPause && p.Expires != 0 {
		p.Until = time.Unix(p.Expires, 0).UTC()
	}
	changed, err := s.withRequest(ctx, tx, p.line, &p.Request, p.at)
	if err != nil {
		return err
	}
	p.until = changed.Horizon(1)
	if p.Action == feed.ActionChange {
		if p.Ends, err = p.line.Lost(changed, p.at); err != nil {
			return err
		}
	}
	if err := p.addService(ctx, tx, changed); err != nil {
		return err
	}
	return s.addAddOns(ctx, tx, p, changed)
}

// freeEnds returns the instants of an account's scheduled orders whose cause brings no exit fee.
func (s *service) freeEnds(ctx context.Context, tx store.Tx, account string) (free []int64, _ error) {
	scheduled, err := db.Rows[struct {
		ScheduledAt time.Time
		Cause       orders.Cause
	}](ctx, tx, "read the causes of scheduled orders", `SELECT o.scheduled_at, o.cause
		FROM published.accounts AS a JOIN sales_orders AS o ON o.customer = a.customer AND o.account = a.id
		WHERE a.id = $1 AND o.scheduled_at IS NOT NULL`, account)
	for _, o := range scheduled {
		if !o.Cause.Rules().ExitFee {
			free = append(free, o.ScheduledAt.Unix())
		}
	}
	return free, err
}

// withRequest returns a line as a request would leave it.
func (s *service) withRequest(
	ctx context.Context, tx store.Tx, line *timeline.Line, r *change.Request, at time.Time,
) (_ *timeline.Line, err error) {
	if r.Discount != nil {
		discounted := *line
		discounted.Discounts = append(slices.Clone(line.Discounts), *r.Discount)
		return &discounted, nil
	}
	order := timeline.Order{At: at.Unix(), Action: r.Action, Offering: r.Offering}
	switch r.Action {
	case feed.ActionPause:
		return line.WithPause(ctx, tx, s.Env, contract.Pause{From: r.NotBefore, Until: r.Expires})
	case feed.ActionResume:
		return line.Resumed(r.To), nil
	case feed.ActionMove, feed.ActionRenew:
		return line, nil
	case feed.ActionChange:
		if r.Sold == "" {
			c := &candidate{Request: *r, account: line.Account, region: line.Home, service: line.Subscription}
			if r.Sold, err = s.promotion(ctx, tx, c); err != nil {
				return nil, err
			}
		}
		order.Promotion = r.Sold
		return line.With(order), line.Catalog.Read(ctx, tx, r.Offering)
	default:
		return line.With(order), nil
	}
}

// addService adds the lines of one service and, if it is to end, its end with the exit fee.
func (p *pricing) addService(ctx context.Context, tx store.Tx, line *timeline.Line) error {
	lines, err := line.Charges(p.until)
	if err != nil {
		return err
	}
	p.Lines, p.Services = append(p.Lines, lines...), append(p.Services, line.ID)
	ahead, _ := line.Ahead()
	i := slices.IndexFunc(ahead, func(o timeline.Order) bool { return o.Action == feed.ActionTerminate })
	if i < 0 {
		return nil
	}
	end := change.Line{Subscription: line.ID, Kind: change.End, Plan: line.Held(), Due: time.Unix(ahead[i].At, 0).UTC()}
	p.Lines = append(p.Lines, end)
	if slices.Contains(p.free, ahead[i].At) {
		return nil
	}
	fee, err := termination.ExitFeeAt(ctx, tx, line.ID, end.Due)
	if fee.Amount > 0 {
		end.Kind, end.Amount = change.ExitFee, fee.Amount
		p.Lines = append(p.Lines, end)
	}
	return err
}

// addAddOns adds the add-ons that end, pause or resume with a changed service.
func (s *service) addAddOns(ctx context.Context, tx store.Tx, p *pricing, changed *timeline.Line) error {
	sub := &changed.Subscription
	account, err := addons.Read(ctx, tx, s.Env, sub.Account)
	if err != nil {
		return err
	}
	var following []accounts.Subscription
	request := change.Request{Order: feed.Order{Action: feed.ActionTerminate}}
	switch p.Action {
	case feed.ActionChange:
		target, err := timeline.OnSale(ctx, tx, p.Offering, p.at)
		if err != nil {
			return err
		}
		following = account.Ending(target, sub.ID)
	case feed.ActionTerminate:
		following = account.Ending(nil, sub.ID)
	case feed.ActionPause, feed.ActionBar:
		request = p.Request
		if following, err = account.PausingWith(ctx, tx, s.Env, sub.ID); err != nil {
			return err
		}
	case feed.ActionUnbar, feed.ActionResume:
		request, following = p.Request, account.Ending(nil, sub.ID)
	default:
	}
	if len(following) == 0 {
		return nil
	}
	lines, err := timeline.Load(ctx, tx, s.Env, following)
	if err != nil {
		return err
	}
	for i := range following {
		line := lines[following[i].ID]
		if request.Action == feed.ActionTerminate {
			p.Ends = append(p.Ends, change.Loss{Kind: change.AddOn, ID: line.ID, Name: line.Held().Name})
		}
		if request.Action == feed.ActionUnbar || request.Action == feed.ActionResume {
			line = line.Beside(changed)
		} else if line, err = s.withRequest(ctx, tx, line, &request, p.at); err != nil {
			return err
		}
		if err := p.addService(ctx, tx, line); err != nil {
			return err
		}
	}
	return nil
}
