package offerings

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// giveOwnPrice is api.API.OwnPrice. An own price has no end, so it counts as a year's difference for one service.
func (s *service) giveOwnPrice(ctx context.Context, tx store.Tx, own, list *tariff.Offering) (money.Amount, string, error) {
	const months = 12
	full := discounts.MonthlyFee(list)
	off := full - discounts.MonthlyFee(own)
	worth := own.Currency.Round(months * off)
	if own.Version > 0 {
		return worth, "", giveaway.Give(ctx, tx, s.env, giveaway.Gift{
			Kind: giveaway.OwnPrice, Source: giveaway.PriceOf(own.ID, own.Version), Account: own.Company,
			Amount: worth, Currency: own.Currency, Reason: own.Name,
		})
	}
	if off <= (full+1)/2 {
		return worth, "", nil
	}
	needed, err := giveaway.NeedsSecond(ctx, tx, s.env, giveaway.LargeDiscount, access.CatalogWrite)
	if !needed {
		return worth, "", err
	}
	return worth, string(giveaway.LargeDiscount), nil
}

// namePromotions is api.API.Published. Whoever adds or changes a promotion is the author of its bonuses.
func (s *service) namePromotions(ctx context.Context, tx store.Tx, versions []tariff.Offering) error {
	for i := range versions {
		o := &versions[i]
		if len(o.Promotions) == 0 {
			continue
		}
		stored, err := versionsOf(ctx, tx, []string{o.ID})
		if err != nil {
			return err
		}
		byVersion := append([]tariff.Offering{{}}, stored[o.ID]...)
		if err := giveaway.NamePromotions(ctx, tx, &byVersion[o.Version-1], &byVersion[o.Version]); err != nil {
			return err
		}
	}
	return nil
}
