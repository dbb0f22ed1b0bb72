package changes

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/feed"
)

// Flows is the change.Service. It also places the operator's moves, and lists scheduled orders.
type Flows struct{ s *service }

// Preview applies the rules to each request. Those for different customers are read together.
func (f *Flows) Preview(ctx context.Context, tx store.Tx, requests []change.Request) ([]*change.Plan, error) {
	ids := db.Column(requests, func(r change.Request) string { return r.Subscription })
	ctx, enter, err := f.s.readTogether(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	plans := make([]*change.Plan, len(requests))
	for i := range requests {
		enter(i)
		plans[i] = &change.Plan{Request: requests[i]}
		err := f.s.plan(ctx, tx, plans[i])
		if err != nil && len(fault.List(err)) == 0 {
			return nil, err
		}
		plans[i].Refusal = err
	}
	return plans, nil
}

func (s *service) plan(ctx context.Context, tx store.Tx, p *change.Plan) error {
	if p.Correction != nil {
		return s.priceAsCorrection(ctx, tx, p)
	}
	if p.Sale == nil {
		c := s.commandOf(p.Request)
		p.At = c.at
		if err := s.check(ctx, tx, c); err != nil {
			return err
		}
	} else {
		d, err := s.draft(ctx, tx, p.Sale.By, new(salesRequest(&p.Request)))
		if err != nil {
			return err
		}
		p.At, p.Shortfall = d.at, d.shortfall
	}
	if !p.Priced {
		return nil
	}
	ctx, priced := s.newPricing(ctx, p)
	return s.price(ctx, tx, priced)
}

// commandOf describes a single command to the rules.
func (s *service) commandOf(r change.Request) *candidate {
	return &candidate{Request: r, stage: asked, at: s.ifAhead(time.Unix(r.NotBefore, 0).UTC())}
}

// salesRequest returns a request with a Sale as POST /v1/service-changes has it.
func salesRequest(r *change.Request) ChangeRequest {
	process := PlanChange
	if r.Action == feed.ActionTerminate {
		process = Termination
	}
	return ChangeRequest{
		Process: process, Subscription: r.Subscription, Offering: r.Offering, Date: r.Sale.Date,
		PromoCode: r.PromoCode, Promotion: r.Sale.Promotion, Reason: r.Sale.Reason, Note: r.Sale.Note,
		Channel: r.Channel, CommandNote: r.Reason, Cause: r.Cause, at: r.Sale.At,
	}
}

// Submit applies the rules to a request, and places it.
func (f *Flows) Submit(ctx context.Context, tx store.Tx, r change.Request) (out change.Receipt, err error) {
	s := f.s
	if r.Correction != nil {
		return s.correct(ctx, tx, &r)
	}
	if r.Sale == nil {
		if err := s.check(ctx, tx, s.commandOf(r)); err != nil {
			return out, err
		}
		out.Command, err = s.place(ctx, tx, &r)
		return out, err
	}
	made, err := s.makeChange(ctx, tx, &api.Call{User: r.Sale.By}, salesRequest(&r))
	if err != nil {
		return out, err
	}
	out = change.Receipt{SalesOrder: made.Order, ScheduledAt: made.ScheduledAt, Termination: made.Termination}
	if made.Command != "" {
		out.Command, _, err = s.Core.Orders.FindTx(ctx, tx, made.Command)
	}
	return out, err
}

// place sends a single command to its region.
func (s *service) place(ctx context.Context, tx store.Tx, r *change.Request) (orders.Order, error) {
	switch r.Action {
	case feed.ActionPause:
		p, err := s.Core.Orders.PauseTx(ctx, tx, orders.Pause{
			ID: r.ID, Subscription: r.Subscription, Cause: r.To, Reason: r.Reason, From: r.NotBefore, Until: r.Expires,
			OrderCause: r.Cause,
		})
		start := orders.Order{Order: r.Order, Account: p.Account, Status: orders.Open, Cause: r.Cause}
		start.ID, start.PlacedAt = p.ID, p.PlacedAt
		return start, err
	case feed.ActionResume:
		return s.Core.Orders.ResumeTx(ctx, tx, r.Subscription, r.To)
	default:
		return s.Core.Orders.SellTx(ctx, tx, r.Order, orders.Terms{Channel: r.Channel, PromoCode: r.PromoCode, Cause: r.Cause})
	}
}

// PlaceDirect places an order of POST /v1/orders. The core alone decides on those that change no service.
func (f *Flows) PlaceDirect(ctx context.Context, tx store.Tx, o feed.Order, terms orders.Terms) (orders.Order, error) {
	switch o.Action {
	case feed.ActionChange, feed.ActionTerminate, feed.ActionBar, feed.ActionUnbar, feed.ActionMove, feed.ActionRenew:
		request := change.Request{Order: o, Cause: orders.Direct, Channel: terms.Channel, PromoCode: terms.PromoCode}
		made, err := f.Submit(ctx, tx, request)
		return made.Command, err
	default:
		return f.s.Core.Orders.SellTx(ctx, tx, o, terms)
	}
}
