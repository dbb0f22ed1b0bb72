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
	crosses, err := s.limitCrosses(ctx, tx, sub, func(l *timeline.Line) ([]contract.Discount, []timeline.Order) {
		return l.Discounts, []timeline.Order{{Offering: offering, At: cmp.Or(at, s.now()).Unix()}}
	})
	if !crosses {
		return err
	}
	return fault.New(fault.Conflict, "offering", offering, limitCannotPass,
		web.Mark("end the discount, change the plan, and give the discount again"))
}

// CheckNewDiscount is CheckDiscountLimit for a discount that is given while a plan change is scheduled.
func (s *Service) CheckNewDiscount(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, d contract.Discount,
) error {
	crosses, err := s.limitCrosses(ctx, tx, sub, func(l *timeline.Line) ([]contract.Discount, []timeline.Order) {
		orders, _ := l.Ahead()
		return []contract.Discount{d}, orders
	})
	if !crosses {
		return err
	}
	return fault.New(fault.Conflict, "until", "", limitCannotPass,
		web.Mark("let the discount end before the scheduled plan change, and give another one after it"))
}

var limitCannotPass = web.Mark("the limit of the personal discount cannot pass between a net price and a price with tax")

// limitCrosses reports whether one of a service's orders would apply a discount's limit on the other basis of prices.
func (s *Service) limitCrosses(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription,
	of func(*timeline.Line) ([]contract.Discount, []timeline.Order),
) (bool, error) {
	net, err := NetOfferings(ctx, tx)
	if len(net) == 0 {
		return false, err
	}
	line, err := timeline.LoadOne(ctx, tx, s.env, sub)
	if err != nil {
		return false, err
	}
	discounts, orders := of(line)
	for _, o := range orders {
		toNet := slices.Contains(net, o.Offering)
		for _, d := range discounts {
			ended := d.Until <= o.At+contract.EndMargin
			if o.Offering == "" || !d.Follows() || ended || slices.Contains(net, d.Offering) == toNet {
				continue
			}
			to, err := timeline.OnSale(ctx, tx, o.Offering, time.Unix(o.At, 0))
			if err != nil {
				return false, err
			}
			rate, err := s.addedRate(ctx, tx, sub, d.Offering, o.Offering)
			if err != nil {
				return false, err
			}
			worth := d.Percent.Of(int64(contract.Yearly(to)))
			if toNet {
				worth += rate.Of(worth)
			}
			if rate > 0 && (d.Amount > 0 || money.Amount(worth) > d.Yearly) {
				return true, nil
			}
		}
	}
	return false, nil
}
