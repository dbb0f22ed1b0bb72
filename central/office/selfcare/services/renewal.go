package services

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/change"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// renewalLife is how long an order to begin the next period may take to reach its region.
const renewalLife = 15 * time.Minute

// Renewal is what it costs to begin the next period now.
type Renewal struct {
	Total    string    `json:"total"`
	Currency string    `json:"currency"`
	Until    time.Time `doc:"The end of the new period." json:"until"`
	ToPay    string    `doc:"The payment that is needed first." json:"to_pay,omitempty"`

	Card *change.CostCard `doc:"The whole result for the account." json:"card,omitempty"`
}

func (*service) previewRenewal(ctx context.Context, c *portal.Call, in serviceRef) (Renewal, error) {
	var p care.Preview
	preview := web.Path("/v1/subscriptions", in.Subscription, "order-preview")
	if err := c.Get(ctx, web.URL(preview, "action", string(feed.ActionRenew), "card", "true"), &p); err != nil {
		return Renewal{}, err
	}
	out := Renewal{Total: p.Total, Currency: p.Currency, ToPay: p.ToPay, Card: p.Card}
	for _, l := range p.Lines {
		out.Until = l.To
	}
	return out, nil
}

func (s *service) renew(ctx context.Context, tx store.Tx, c *portal.Call, in serviceRef) (ServiceOrder, error) {
	l, err := s.line(ctx, tx, in.Subscription)
	if err != nil {
		return ServiceOrder{}, err
	}
	if err := l.mayOrder(); err != nil {
		return ServiceOrder{}, err
	}
	order := feed.Order{Subscription: l.ID, Action: feed.ActionRenew, Reason: orderReason}
	order.Expires = s.Now().Add(renewalLife).Unix()
	made, err := s.Door.Submit(ctx, tx, change.Request{Order: order, Cause: orders.ByCustomer})
	c.Object, c.After = "subscription/"+l.ID, made.Command.Order
	return orderOf(&made.Command, ""), err
}

func renewalPage(p *page) error {
	var order ServiceOrder
	if p.Submitted() && p.Submit(p.route("renewal"), struct{}{}, &order) {
		return p.Redirect(web.Path(orderPath, order.ID), "")
	}
	title := web.T(p, "Begin the next period now")
	if p.service.Obstacle != "" {
		return p.show(title, p.obstacle())
	}
	var cost Renewal
	if err := p.Get(p.route("renewal"), &cost); err != nil {
		return p.RedirectWith(p.link(), web.Warn, p.Explain(err))
	}
	return p.show(title, renewalView(p, &cost))
}
