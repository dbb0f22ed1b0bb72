package runs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// CheckDiscountLimit refuses a plan change that would take a personal discount's limit between a net price and a price
// with tax. Regions know no tax, so they would apply the limit as it stands. The zero time means now.
func (s *Service) CheckDiscountLimit(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, offering string, at time.Time,
) error {
	net, err := NetOfferings(ctx, tx)
	if len(net) == 0 {
		return err
	}
	line, err := timeline.LoadOne(ctx, tx, s.env, sub)
	if err != nil {
		return err
	}
	at = cmp.Or(at, s.now())
	to, err := timeline.OnSale(ctx, tx, offering, at)
	if err != nil {
		return err
	}
	toNet := slices.Contains(net, offering)
	for _, d := range line.Discounts {
		if !d.Follows() || d.Until <= at.Unix() || slices.Contains(net, d.Offering) == toNet {
			continue
		}
		rate, err := s.addedRate(ctx, tx, sub, d.Offering, offering)
		if err != nil {
			return err
		}
		worth := d.Percent.Of(int64(contract.Yearly(to)))
		if toNet {
			worth += rate.Of(worth)
		}
		if rate > 0 && (d.Amount > 0 || money.Amount(worth) > d.Yearly) {
			return fault.New(fault.Conflict, "offering", offering,
				web.Mark("the limit of the personal discount cannot pass between a net price and a price with tax"),
				web.Mark("end the discount, change the plan, and give the discount again"))
		}
	}
	return nil
}
