package runs

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// CheckCarriedValue refuses a plan change whose unused days a region would carry over at a wrong value. The zero time
// means now.
func (s *Service) CheckCarriedValue(ctx context.Context, tx store.Tx, subscription, offering string, at time.Time) error {
	net, err := NetOfferings(ctx, tx)
	if err != nil {
		return err
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return err
	}
	paidElsewhere := sub.PaidUntil > max(at.Unix(), s.now().Unix())
	if sub.Terminated || len(net) == 0 && !paidElsewhere {
		return nil
	}
	carry, err := timeline.CarriedByChange(ctx, tx, s.env, &sub, offering, at)
	if err != nil {
		return err
	}
	if carry.Undervalued {
		return errCarried(offering, web.Mark("days that were paid elsewhere would count only at the present plan's lower price"))
	}
	return s.CheckCarriedTax(ctx, tx, &sub, carry.From, offering)
}

// CheckCarriedTax refuses to carry days of some offerings over to one with the other tax base. Regions carry an amount
// as it stands, so the customer would pay its tax twice or not at all.
func (s *Service) CheckCarriedTax(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, from []string, offering string,
) error {
	net, err := NetOfferings(ctx, tx)
	other := slices.DeleteFunc(from, func(id string) bool { return slices.Contains(net, id) == slices.Contains(net, offering) })
	if len(other) == 0 {
		return err
	}
	rate, err := s.addedRate(ctx, tx, sub, append(other, offering)...)
	if rate == 0 {
		return err
	}
	return errCarried(offering, web.Mark("unused days cannot be carried over between a net price and a price with tax"))
}

func errCarried(offering, why string) error {
	return fault.New(fault.Conflict, "offering", offering, why, web.Mark("change the plan when the paid days have run out"))
}

// addedRate returns the highest rate that a service's invoices would add to a fee of one of some offerings.
func (s *Service) addedRate(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, offerings ...string,
) (highest tariff.Percent, _ error) {
	tax, err := s.AddedTax(ctx, tx, sub.Account, sub.Home)
	if err != nil {
		return 0, err
	}
	for _, id := range offerings {
		plan, err := timeline.OnSale(ctx, tx, id, s.now())
		if err != nil {
			return 0, err
		}
		for _, fee := range plan.BookedFees() {
			rate, err := tax.Rate(id, fee.Tax, s.now())
			if err != nil {
				return 0, err
			}
			highest = max(highest, rate)
		}
	}
	return highest, nil
}
