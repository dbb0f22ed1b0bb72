package api

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/internal/pure/tariff"
)

// repriced returns the offerings among drafts whose new prices need a second person.
func (a *API) repriced(ctx context.Context, tx store.Tx, user access.Principal, drafts []tariff.Offering) (out []string, _ error) {
	ids, err := a.Catalog.RepricedTx(ctx, tx, drafts)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		needed, err := a.PriceNeedsSecond(ctx, tx, user, access.CatalogWrite, id)
		if err != nil {
			return nil, err
		}
		if needed {
			out = append(out, id)
		}
	}
	return out, nil
}

// effects says, for each valid draft, what it does to present subscribers.
func (a *API) effects(
	ctx context.Context, tx store.Tx, drafts []tariff.Offering, published bool,
) (out [][]string, err error) {
	out = make([][]string, len(drafts))
	if a.VersionEffects == nil {
		return out, nil
	}
	for i, draft := range drafts {
		if !published {
			draft.Version = 0
		}
		if out[i], err = a.VersionEffects(ctx, tx, draft); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// PriceNeedsSecond reports whether a change of an offering's price must wait for approval: the offering has
// subscribers, and another user could approve a request under the permission.
func (a *API) PriceNeedsSecond(ctx context.Context, tx store.Tx, user access.Principal, need access.Permission, offering string) (bool, error) {
	if second, err := a.Access.HasApproverTx(ctx, tx, user.ID, need); !second || a.Directory == nil {
		return second, err
	}
	for page := (accounts.Page{Limit: 500}); ; {
		found, err := a.Directory(tx).ListSubscriptions(ctx, accounts.SubscriptionFilter{Offering: offering}, page)
		if err != nil || len(found) == 0 {
			return false, err
		}
		if slices.ContainsFunc(found, func(s accounts.Subscription) bool { return !s.Terminated }) {
			return true, nil
		}
		page.After = found[len(found)-1].Login
	}
}
