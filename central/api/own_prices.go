package api

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/catalog"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ownPrices passes those of some offerings to OwnPrice. It returns what they give away, and the reasons for approval.
func (a *API) ownPrices(
	ctx context.Context, tx store.Tx, all []tariff.Offering, published bool,
) (values []Value, says []string, _ error) {
	for _, own := range all {
		if own.PriceOf == "" || a.OwnPrice == nil {
			continue
		}
		if !published {
			own.Version = 0
		}
		list, err := a.Catalog.Latest(ctx, tx, "price_of", own.PriceOf)
		if i := slices.IndexFunc(all, func(o tariff.Offering) bool { return o.ID == own.PriceOf }); i >= 0 {
			list = all[i]
		} else if fault.Is(err, fault.NotFound) { // the catalog refuses it, and names the field
			continue
		} else if err != nil {
			return nil, nil, err
		}
		worth, why, err := a.OwnPrice(ctx, tx, &own, &list)
		if err != nil {
			return nil, nil, err
		}
		if worth > 0 {
			values = append(values, Value{
				Limit: access.BalancesAdjust, Object: "company " + own.Company, Amount: worth, Currency: own.Currency, Given: true,
			})
		}
		if why != "" {
			says = append(says, why+": "+own.ID)
		}
	}
	return values, says, nil
}

// reviewOwnPrices returns why the own prices among some drafts need a second person: a rule, or the user's limit.
func (a *API) reviewOwnPrices(
	ctx context.Context, tx store.Tx, user access.Principal, drafts []tariff.Offering,
) ([]string, error) {
	values, says, err := a.ownPrices(ctx, tx, drafts, false)
	if err != nil {
		return nil, err
	}
	over, within, err := a.AllowanceOf(user).Take(ctx, tx, values)
	if err != nil || within {
		return says, err
	}
	return append(says, fmt.Sprintf("an own price worth %s %s a year, for %s, is above what is left of the limit of %s",
		over.Amount, over.Currency, over.Object, user.Login)), nil
}

// recordPublished counts the own prices among new versions against the user's limit, and has their authors recorded.
func (a *API) recordPublished(ctx context.Context, tx store.Tx, versions []tariff.Offering) error {
	values, _, err := a.ownPrices(ctx, tx, versions, true)
	if err != nil || a.Published == nil {
		return err
	}
	for _, v := range values {
		Count(ctx, v)
	}
	return a.Published(ctx, tx, versions)
}

// proposedWorth returns what the own prices in a proposal to publish count against an approver's limit.
func (a *API) proposedWorth(
	ctx context.Context, tx store.Tx, approver access.Principal, p approvals.Proposal,
) (money.Amount, error) {
	if _, limited := approver.Limits[access.BalancesAdjust]; !limited || !approver.Can(access.CatalogWrite) {
		return 0, nil
	}
	drafts, _ := catalog.Parse("proposal", p.Body) // it was valid when it was proposed
	values, _, err := a.ownPrices(ctx, tx, drafts, false)
	return sumUnder(access.BalancesAdjust, values), err
}
