package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/tariff"
)

// The rules that say whether a plan can be sold. rules.go lists them.

// checkConnection applies the conditions of sale to a new service.
func (s *service) checkConnection(ctx context.Context, tx store.Tx, c *candidate) error {
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", c.Offering)
	if err != nil {
		return err
	}
	if c.account != "" {
		if err := checkAccount(ctx, tx, c, &offering); err != nil {
			return err
		}
	}
	buyer, err := s.buyer(ctx, tx, c)
	if err != nil {
		return err
	}
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", &offering, buyer, s.Now().Unix())
	return faults.Err()
}

// checkAccount refuses an account that cannot pay for a new service.
func checkAccount(ctx context.Context, tx store.Tx, c *candidate, offering *tariff.Offering) error {
	own, err := db.Value[bool](ctx, tx, "check an account's owner",
		`SELECT EXISTS (SELECT 1 FROM published.accounts WHERE id = $1 AND customer = $2)`, c.account, c.customer)
	if err != nil {
		return err
	}
	if !own {
		return fault.Bad("account", c.account, "the customer has no such account", "choose one of this customer's accounts")
	}
	cash, err := readCash(ctx, tx, c.account)
	switch {
	case err != nil:
		return err
	case cash.Home != "" && cash.Home != c.region:
		return fault.Bad("account", c.account, "the account is in another region", "choose another account, or the account's region")
	case cash.Currency != offering.Currency:
		return fault.Bad("offering", c.Offering, "the plan and the account have different currencies", "choose another plan")
	}
	return nil
}

// buyer describes who buys. A connection may have no account yet.
func (s *service) buyer(ctx context.Context, tx store.Tx, c *candidate) (*accounts.Buyer, error) {
	people := s.DB.Accounts(tx)
	buyer, err := accounts.BuyerTx(ctx, tx, people, s.Core.Catalog, c.account, c.region, c.Channel, c.Subscription)
	if err != nil {
		return nil, err
	}
	buyer.TakenOver = c.continues || c.Cause == orders.ByTakeover
	if c.account != "" {
		return buyer, nil
	}
	found, err := people.Customers(ctx, []string{c.customer})
	if len(found) > 0 {
		buyer.Kind, buyer.Segment = found[0].Kind, found[0].Segment
	}
	return buyer, err
}

// checkInForce refuses a plan that has no version on the day of the change. A sales order also needs one today.
func (s *service) checkInForce(ctx context.Context, tx store.Tx, c *candidate) error {
	instants := []time.Time{cmp.Or(c.at, s.CoreNow())} // a region judges a single command
	if c.order != "" {
		instants = slices.Compact([]time.Time{s.Now().Truncate(time.Second), cmp.Or(c.at, s.Now()).Truncate(time.Second)})
	}
	for _, at := range instants {
		plan, err := timeline.OnSale(ctx, tx, c.Offering, at)
		switch {
		case err != nil:
			return err
		case plan.ValidFrom > at.Unix():
			return fault.Bad("offering", c.Offering, "the plan is not on sale yet", "choose another plan")
		case plan.Ended(at.Unix()):
			return fault.Bad("offering", c.Offering, "the plan is no longer valid on that day", "choose another plan")
		}
	}
	return nil
}

// checkSoldThen applies the conditions of sale for the later day of a sales order, on which they will be checked again.
func (s *service) checkSoldThen(ctx context.Context, tx store.Tx, c *candidate) error {
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", c.Offering)
	if err != nil {
		return err
	}
	buyer, err := s.buyer(ctx, tx, c)
	if err != nil {
		return err
	}
	if c.Cause == orders.ByCustomer && len(buyer.Holds) > 0 { // the operator's moves arrange their add-ons themselves
		if buyer.Holds, err = s.heldThen(ctx, tx, c); err != nil {
			return err
		}
	}
	var faults fault.Collector
	accounts.Eligible(&faults, "offering", &offering, buyer, c.at.Unix())
	return faults.Err()
}

// heldThen returns the plans that the account's other services will have just before a change.
func (s *service) heldThen(ctx context.Context, tx store.Tx, c *candidate) (plans []tariff.Offering, _ error) {
	subs, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, c.account)
	if err != nil {
		return nil, err
	}
	subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.Terminated })
	schedules, err := timeline.Schedules(ctx, tx, s.Env, subs[:1])
	if err != nil {
		return nil, err
	}
	for _, other := range schedules[0].AccountAt(c.at.Unix() - 1) {
		if other.ID != c.Subscription {
			plans = append(plans, *other.Offering)
		}
	}
	return plans, nil
}

func (s *service) checkPromoCode(ctx context.Context, tx store.Tx, c *candidate) error {
	_, err := s.promotion(ctx, tx, c)
	return err
}

// promotion returns the id of the promotion that a sale would get, or "".
func (s *service) promotion(ctx context.Context, tx store.Tx, c *candidate) (string, error) {
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", c.Offering)
	if err != nil || c.Offering == c.service.Offering {
		return "", err
	}
	sold, err := s.Core.Accounts.PromotionTx(ctx, tx, accounts.Sale{
		ID: c.order, Offering: &offering, Code: c.PromoCode,
		Customer: c.customer, Account: c.account, Subscription: c.Subscription, Home: c.region,
	})
	return sold.Promotion, err
}
