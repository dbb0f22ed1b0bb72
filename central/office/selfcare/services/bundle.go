package services

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/base/store"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// describe is line.describe with the customer's own prices, and a bundle's parts.
func (s *service) describe(ctx context.Context, tx store.Tx, l *line, o *tariff.Offering) (out ServicePlan, err error) {
	out = l.describe(o)
	own, err := contract.AfterDiscounts(o, l.discounts, s.Now().Unix())
	if err != nil {
		return out, err
	}
	if fees := feesOf(own); !slices.Equal(fees, out.Fees) {
		out.OwnFees = fees
	}
	out.Parts, err = bundles.Parts(ctx, tx, s.Env, o)
	return out, err
}

// partsPage lists a bundle's parts with their rules. Ending one is a plan change, or a termination, which only staff start.
func partsPage(p *page) error {
	title, s := web.T(p, "End a part"), &p.service
	if s.Obstacle != "" {
		return p.show(title, p.obstacle())
	}
	if len(s.Plan.Parts) == 0 {
		return p.Redirect(p.link(), "")
	}
	var items []portal.Item
	for _, part := range s.Plan.Parts {
		item := portal.Item{Title: web.T(p, "End {part}", part.Title), Note: bundles.Rule(p, part), Href: web.URL(p.link("plan"), "offering", part.Without)}
		if part.Without == "" || !s.NextChangeAt.IsZero() {
			item.Href, item.Note = "", item.Note+" "+web.T(p, "For that, contact support.")
		}
		items = append(items, item)
	}
	return p.show(title, listCard("", items))
}

// leavingNotice says what a change to a plan does to the present bundle, if there is one.
func leavingNotice(p *page, plan string) templ.Component {
	if len(p.service.Plan.Parts) == 0 {
		return nil
	}
	return web.Notice(web.Warn, "", bundles.Leaving(p, p.service.Plan.Parts, plan))
}
