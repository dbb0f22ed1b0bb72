package care

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// promotionFor returns the id of the promotion that the core would sell with an offering, or "".
func (s *service) promotionFor(ctx context.Context, tx store.Tx, sale accounts.Sale, offering string) (string, error) {
	newest, err := s.Core.Catalog.Latest(ctx, tx, "offering", offering)
	if err != nil {
		return "", err
	}
	sale.Offering = &newest
	sold, err := s.Core.Accounts.PromotionTx(ctx, tx, sale)
	return sold.Promotion, err
}

// changeOf describes a subscription's plan change.
func changeOf(sub *accounts.Subscription) accounts.Sale {
	return accounts.Sale{Account: sub.Account, Subscription: sub.ID, Home: sub.Home}
}

// withSold adds the promotion that was sold if the quote does not follow it, as when it reduces only a setup fee.
func withSold(o *tariff.Offering, q *contract.Quote, sold string) []status.Promotion {
	out := promotionsOf(o, q)
	if p := o.Promotion(sold); p != nil && !slices.ContainsFunc(q.Promotions, func(x contract.Running) bool { return x.ID == sold }) {
		out = append(out, status.Promotion{Name: p.Name, Currency: string(o.Currency), Term: minterm.Of(p.Term)})
	}
	return out
}

// Shelf says what promotions make of the plans that one customer is offered.
type Shelf struct {
	service  *service
	sale     accounts.Sale
	position *contract.Position // of a plan change, once it is read
}

// ShelfFor returns the shelf of a subscription's plan change.
func ShelfFor(env *feature.Env, sub *accounts.Subscription) *Shelf {
	return &Shelf{service: &service{Env: env}, sale: changeOf(sub)}
}

// Promotions returns those that the customer would get with a plan now, without a code. o is the version on sale.
func (h *Shelf) Promotions(ctx context.Context, tx store.Tx, o *tariff.Offering) (_ []status.Promotion, err error) {
	if len(o.Promotions) == 0 {
		return nil, nil
	}
	s, sold := h.service, ""
	if o.HasOffers() {
		if sold, err = s.promotionFor(ctx, tx, h.sale, o.ID); err != nil {
			return nil, err
		}
	}
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, o.ID); err != nil {
		return nil, err
	}
	plan, err := catalog.Sold(o.ID, s.Now().Unix())
	if err != nil {
		return nil, err
	}
	var q contract.Quote
	if h.sale.Subscription == "" {
		q, err = timeline.Sale{Plan: plan, Promotion: sold, At: s.Now().Unix()}.Position().Resume()
	} else if err = h.readPosition(ctx, tx); err == nil && h.position.Plan.ID != o.ID {
		h.position.Sold = sold
		q, err = h.position.Change(plan)
	} else {
		return nil, err
	}
	return withSold(o, &q, sold), err
}

func (h *Shelf) readPosition(ctx context.Context, tx store.Tx) error {
	if h.position != nil {
		return nil
	}
	sub, err := h.service.Core.Accounts.Subscription(ctx, tx, "subscription", h.sale.Subscription)
	if err != nil {
		return err
	}
	x, err := h.service.positionAt(ctx, tx, &sub, h.service.Now())
	h.position = &x
	return err
}
