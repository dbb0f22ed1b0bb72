package pauses

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/change"
)

// PreviewWithAddOns is the cost of a pause, with the add-ons that it suspends.
type PreviewWithAddOns struct {
	care.PausePreview
	AddOns []addons.PausedAddOn `doc:"The add-ons that are suspended meanwhile. Their amounts come on top." json:"add_ons,omitempty"`
	Card   *change.CostCard     `doc:"The whole result for the account." json:"card,omitempty" needs:"money:read"`
}

// PreviewAll is Preview for the service and its add-ons.
func (s *Service) PreviewAll(ctx context.Context, tx store.Tx, in Request) (out PreviewWithAddOns, _ error) {
	sub, others, zone, err := s.subscription(ctx, tx, in.Subscription)
	if err != nil {
		return out, err
	}
	p, err := Plan(in, others, s.env.Now().In(zone))
	if err != nil {
		return out, err
	}
	if out.Card, err = change.CardOf(ctx, tx, s.env.Door, change.Pause(p)); err != nil {
		return out, err
	}
	if out.PausePreview, err = care.PreviewPause(ctx, tx, s.env, &sub, p.From, p.Until); err != nil {
		return out, err
	}
	account, err := addons.Read(ctx, tx, s.env, sub.Account)
	if err != nil {
		return out, err
	}
	list, err := account.PausingWith(ctx, tx, s.env, sub.ID)
	if err != nil {
		return out, err
	}
	for i := range list {
		cost, err := care.PreviewPause(ctx, tx, s.env, &list[i], p.From, p.Until)
		if err != nil {
			return out, err
		}
		out.AddTaxOf(cost)
		o := account.Offering(list[i].ID)
		out.AddOns = append(out.AddOns, addons.PausedAddOn{Subscription: list[i].ID, Plan: naming.Of(ctx, o.Name,
			o.Names), AtStart: cost.AtStart, AtEnd: cost.AtEnd})
	}
	return out, nil
}
