package runs

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// MayBuy reports whether an account can have a plan. A prepaid balance would not hold the tax on a net price.
func MayBuy(netPrices, postpaid bool) bool { return postpaid || !netPrices }

func errPostpaidOnly(offering string) error {
	return fault.New(fault.Conflict, "offering", offering,
		"this offering has net prices, so it is sold to postpaid accounts only",
		"make the account postpaid first, or choose another offering")
}

// CheckNetSale applies MayBuy to an account. An empty one is yet to be opened, and so is prepaid.
func (s *Service) CheckNetSale(ctx context.Context, tx store.Tx, account, offering string) error {
	net, err := HasNetPrices(ctx, tx, offering)
	if err != nil || !net {
		return err
	}
	read := func(ids []string) (map[string]bool, error) { return s.env.Core.Payments.PostpaidTx(ctx, tx, ids) }
	postpaid, found, err := readahead.Get(ctx, tx, "postpaid accounts", readahead.Account, account, read)
	if err != nil {
		return err
	}
	if !found {
		all, err := read([]string{account})
		if err != nil {
			return err
		}
		postpaid = all[account]
	}
	if !MayBuy(net, postpaid) {
		return errPostpaidOnly(offering)
	}
	return nil
}

// checkNetSales applies MayBuy to the subscriptions that the core creates, also for POST /v1/subscriptions and imports.
func (s *Service) checkNetSales(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var sales []*observe.Change
	for i := range changes {
		if changes[i].Kind == observe.SubscriptionCreated {
			sales = append(sales, &changes[i])
		}
	}
	if len(sales) == 0 {
		return nil
	}
	net, err := NetOfferings(ctx, tx)
	if err != nil {
		return err
	}
	sales = slices.DeleteFunc(sales, func(c *observe.Change) bool { return !slices.Contains(net, c.Offering) })
	if len(sales) == 0 {
		return nil
	}
	postpaid, err := s.env.Core.Payments.PostpaidTx(ctx, tx, db.Column(sales, func(c *observe.Change) string { return c.Account }))
	if err != nil {
		return err
	}
	for _, c := range sales {
		if !MayBuy(true, postpaid[c.Account]) {
			return errPostpaidOnly(c.Offering)
		}
	}
	return nil
}
