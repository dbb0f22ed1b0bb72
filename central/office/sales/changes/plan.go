package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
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
	at    time.Time // of the change; the timeline expects one at once in the next second
	until int64
	lines []change.Line
}

// price gives a plan its bills and losses. The timeline has the fees, and billing the tax.
func (s *service) price(ctx context.Context, tx store.Tx, plan *change.Plan) error {
	p := pricing{Plan: plan, at: cmp.Or(plan.At, time.Unix(s.Now().Unix()+1, 0).UTC())}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", p.Subscription)
	if err != nil {
		return err
	}
	line, err := timeline.LoadOne(ctx, tx, s.Env, &sub)
	if err != nil {
		return err
	}
	changed, err := s.withRequest(ctx, tx, line, &p.Request, p.at)
	if err != nil {
		return err
	}
	p.until = changed.Horizon(1)
	if err := s.addService(ctx, tx, &p, line, changed, p.Action == feed.ActionTerminate); err != nil {
		return err
	}
	if err := s.addAddOns(ctx, tx, &p, &sub); err != nil {
		return err
	}
	tax, err := s.Billing.TaxOf(ctx, tx, &sub)
	if err != nil {
		return err
	}
	p.Bills, err = billsOf(p.lines, tax)
	return err
}

// withRequest returns a line as a request would leave it.
func (s *service) withRequest(
	ctx context.Context, tx store.Tx, line *timeline.Line, r *change.Request, at time.Time,
) (_ *timeline.Line, err error) {
	order := timeline.Order{At: at.Unix(), Action: r.Action, Offering: r.Offering}
	switch r.Action {
	case feed.ActionPause:
		return line.WithPause(ctx, tx, s.Env, contract.Pause{From: r.NotBefore, Until: r.Expires})
	case feed.ActionResume:
		return line.Resumed(r.To), nil
	case feed.ActionMove, feed.ActionRenew:
		return line, nil
	case feed.ActionChange:
		c := &candidate{Request: *r, account: line.Account, region: line.Home, service: line.Subscription}
		if order.Promotion, err = s.promotion(ctx, tx, c); err != nil {
			return nil, err
		}
		return line.With(order), line.Catalog.Read(ctx, tx, r.Offering)
	default:
		return line.With(order), nil
	}
}

// addService adds the lines and the lost discounts of one service, and its exit fee if it ends.
func (s *service) addService(ctx context.Context, tx store.Tx, p *pricing, line, changed *timeline.Line, ends bool) error {
	lines, err := changed.Charges(p.until)
	if err != nil {
		return err
	}
	p.lines = append(p.lines, lines...)
	if !ends && p.Action == feed.ActionChange {
		lost, err := line.Lost(changed, p.at)
		p.Ends = append(p.Ends, lost...)
		return err
	}
	if !ends || !p.Cause.Rules().ExitFee {
		return nil
	}
	fee, err := termination.ExitFeeAt(ctx, tx, line.ID, p.at)
	if fee.Amount > 0 {
		p.lines = append(p.lines, change.Line{Subscription: line.ID, Kind: change.ExitFee, Due: p.at, Amount: fee.Amount})
	}
	return err
}

// addAddOns adds the add-ons that end or pause with a service.
func (s *service) addAddOns(ctx context.Context, tx store.Tx, p *pricing, sub *accounts.Subscription) error {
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
	default:
	}
	ends := request.Action == feed.ActionTerminate
	for i := range following {
		line, err := timeline.LoadOne(ctx, tx, s.Env, &following[i])
		if err != nil {
			return err
		}
		if ends {
			p.Ends = append(p.Ends, change.Loss{Kind: change.AddOn, ID: line.ID, Name: line.Held().Name})
		}
		changed, err := s.withRequest(ctx, tx, line, &request, p.at)
		if err != nil {
			return err
		}
		if err := s.addService(ctx, tx, p, line, changed, ends); err != nil {
			return err
		}
	}
	return nil
}

// billsOf taxes some lines, and groups them by their instants. tax may be nil.
func billsOf(lines []change.Line, tax change.Tax) (bills []change.Bill, err error) {
	slices.SortStableFunc(lines, func(a, b change.Line) int { return a.Due.Compare(b.Due) })
	for i, l := range lines {
		if tax != nil {
			if l.Tax, err = tax(l); err != nil {
				return nil, err
			}
		}
		if i == 0 || !l.Due.Equal(lines[i-1].Due) {
			bills = append(bills, change.Bill{At: l.Due})
		}
		b := &bills[len(bills)-1]
		b.Lines, b.Total = append(b.Lines, l), b.Total+l.Amount+l.Tax
	}
	return bills, nil
}
