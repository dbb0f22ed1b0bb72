package orders

import (
	"context"
	"fmt"
	"math"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// adoptStandbys adds to the known orders those that an offline region has carried out from its copy, and that the centre
// has not placed: because it was down too, or had withdrawn them. They are open until their results are recorded.
func (s *Service) adoptStandbys(
	ctx context.Context, tx store.Tx, region string, epoch uint64, answers []Answer, known []Order,
) ([]Order, error) {
	for i := range answers {
		a := &answers[i]
		if a.Standby == nil || slices.ContainsFunc(known, func(o Order) bool { return o.ID == a.Order }) {
			continue
		}
		subs, err := s.Accounts(tx).Subscriptions(ctx, []string{a.Subscription})
		if err != nil {
			return nil, fmt.Errorf("read subscription %s: %w", a.Subscription, err)
		}
		if len(subs) == 0 || subs[0].Home != region {
			continue
		}
		o := Order{Order: a.Standby.Order(a.Subscription), Account: subs[0].Account, Region: region, Status: Open}
		o.Cause, o.PlacedAt, o.Epoch = Cause(a.Standby.Cause), a.At-1, epoch
		if err := s.adopt(ctx, tx, o); err != nil {
			return nil, err
		}
		known = append(known, o)
	}
	return known, nil
}

func (s *Service) adopt(ctx context.Context, tx store.Tx, o Order) error {
	if err := s.Stores(tx).Insert(ctx, o); err != nil {
		return fmt.Errorf("store scheduled order %s: %w", o.ID, err)
	}
	// Every answered order must be in the feed. No region is ever in this epoch, so the row does not run it again.
	record := o
	record.Epoch = math.MaxInt64
	row, err := change(&record, s.instant())
	if err != nil {
		return err
	}
	if err := s.Feed.Append(ctx, tx, row); err != nil {
		return err
	}
	err = s.notifyPlaced(ctx, tx, o)
	if refused := len(fault.List(err)) > 0; refused { // the order has happened, and a refusal would stop the ledger
		return nil
	}
	return err
}
