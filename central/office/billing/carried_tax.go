package billing

import (
	"context"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/fault"
	"meridian/central/observe"
	"meridian/central/office/internal/timeline"
	"meridian/central/store"
	"meridian/internal/feed"
	"meridian/internal/tariff"
	"meridian/internal/web"
)

// CheckCarriedTax refuses a plan change that would carry unused days between a net price and a price with tax. Regions
// carry an amount as it stands, so the customer would pay its tax twice or not at all. The zero time means now.
func (s *Service) CheckCarriedTax(ctx context.Context, tx store.Tx, subscription, offering string, at time.Time) error {
	net, err := NetOfferings(ctx, tx)
	if len(net) == 0 {
		return err
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return err
	}
	if slices.Contains(net, sub.Offering) == slices.Contains(net, offering) {
		return nil
	}
	carried, err := timeline.CarriedByChange(ctx, tx, s.env, &sub, offering, at)
	if carried == 0 {
		return err
	}
	taxed, err := s.addsTax(ctx, tx, &sub, sub.Offering, offering)
	if !taxed {
		return err
	}
	return fault.New(fault.Conflict, "offering", offering,
		web.Mark("unused days cannot be carried over between a net price and a price with tax"),
		web.Mark("change the plan when the paid days have run out"))
}

// addsTax reports whether a service's invoices would add tax to a fee of one of some offerings.
func (s *Service) addsTax(ctx context.Context, tx store.Tx, sub *accounts.Subscription, offerings ...string) (bool, error) {
	tax, err := s.AddedTax(ctx, tx, sub.Account, sub.Home)
	if err != nil {
		return false, err
	}
	var highest tariff.Percent
	for _, id := range offerings {
		plan, err := timeline.OnSale(ctx, tx, id, s.now())
		if err != nil {
			return false, err
		}
		for _, fee := range plan.BookedFees() {
			rate, err := tax.Rate(id, fee.Tax, s.now())
			if err != nil {
				return false, err
			}
			highest = max(highest, rate)
		}
	}
	return highest > 0, nil
}

// checkCarriedByOrders applies CheckCarriedTax to POST /v1/orders. Sales checks the orders that have a cause.
func (s *Service) checkCarriedByOrders(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderPlaced || c.Action != string(feed.ActionChange) {
			continue
		}
		placed, err := s.env.DB.Orders(tx).Get(ctx, []string{c.Order})
		if err != nil {
			return err
		}
		if len(placed) == 0 || placed[0].Cause != "" {
			continue
		}
		o := &placed[0]
		if err := s.CheckCarriedTax(ctx, tx, o.Subscription, o.Offering, time.Unix(o.NotBefore, 0)); err != nil {
			return err
		}
	}
	return nil
}
