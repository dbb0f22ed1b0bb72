package offerings

import (
	"context"

	"meridian/central/access"
	"meridian/central/office/internal/customers/discounts"
	"meridian/central/office/internal/platform/giveaway"
	"meridian/central/store"
	"meridian/internal/tariff"
)

// giveOwnPrice is api.API.OwnPrice. An own price has no end, so it counts as a year's difference for one service.
func (s *service) giveOwnPrice(ctx context.Context, tx store.Tx, own, list *tariff.Offering) (string, error) {
	const months = 12
	full := discounts.MonthlyFee(list)
	off := full - discounts.MonthlyFee(own)
	if own.Version > 0 {
		return "", giveaway.Give(ctx, tx, s.env, giveaway.Gift{
			Kind: giveaway.OwnPrice, Source: giveaway.PriceOf(own.ID, own.Version), Account: own.Company,
			Amount: own.Currency.Round(months * off), Currency: own.Currency, Reason: own.Name,
		})
	}
	if off <= (full+1)/2 {
		return "", nil
	}
	needed, err := giveaway.NeedsSecond(ctx, tx, s.env, giveaway.LargeDiscount, access.CatalogWrite)
	if !needed {
		return "", err
	}
	return string(giveaway.LargeDiscount), nil
}
