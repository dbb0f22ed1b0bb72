package dealers

import (
	"context"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// CardsSold implements vouchers.Commission. The line is written even without a share, so that the statement shows the
// cards that the dealer has taken.
func (s *Service) CardsSold(ctx context.Context, tx store.Tx, dealer, note string, price money.Amount, currency money.Currency, share tariff.Percent) error {
	d, err := loadDealer(ctx, tx, Normalize(dealer))
	switch {
	case fault.Is(err, fault.NotFound), err == nil && d.Disabled && price > 0:
		return fault.Bad("dealer", dealer, "no active dealer has this code", "choose one from the list of dealers")
	case err != nil:
		return err
	case d.Currency != currency:
		return fault.Bad("dealer", dealer, "the dealer is paid in another currency", "choose a dealer in "+string(currency))
	}
	unit := currency.MinorUnit()
	coins, err := money.MulDiv(int64(max(price, -price)/unit), int64(share), int64(tariff.Hundred), money.HalfUp)
	if err != nil {
		return fmt.Errorf("compute the commission of dealer %s: %w", d.Code, err)
	}
	amount := money.Amount(coins) * unit
	if price < 0 {
		amount = -amount
	} else if amount > 0 {
		api.Count(ctx, api.Value{Limit: access.BooksClose, Object: "commission of dealer " + d.Code, Amount: amount, Currency: currency, Given: true})
	}
	return s.addLine(ctx, tx, line{Dealer: d.Code, Kind: kindCards, Note: note, Base: price, Percent: share, Amount: amount})
}
