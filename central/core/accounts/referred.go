package accounts

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// referred checks who brought the customers of new subscriptions: another customer, who has
// one himself, and whose account is kept in the same money. One who had a subscription before,
// by whatever account, is not new.
func (s *Service) referred(ctx context.Context, tx store.Tx, c *fault.Collector, in []NewSubscription, k *references) error {
	var ids, customers []string
	for i := range in {
		if in[i].ReferredBy != "" {
			ids, customers = append(ids, in[i].ReferredBy), append(customers, k.accounts[in[i].Account].Customer)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	found, err := s.Stores(tx).Accounts(ctx, ids)
	if err != nil {
		return fmt.Errorf("read who brought %d customers: %w", len(ids), err)
	}
	own, err := s.Stores(tx).AccountsOf(ctx, customers)
	if err != nil {
		return fmt.Errorf("list the accounts of %d customers: %w", len(customers), err)
	}
	by, all := map[string]Account{}, map[string]Account{}
	for _, a := range found {
		by[a.ID], all[a.ID] = a, a
	}
	for _, a := range own {
		all[a.ID] = a
	}
	subs, err := s.Stores(tx).SubscriptionsOfAll(ctx, slices.Sorted(maps.Keys(all)))
	if err != nil {
		return fmt.Errorf("list the subscriptions of %d accounts: %w", len(all), err)
	}
	subscribed, had := map[string]bool{}, map[string][]Subscription{} // accounts, customers
	for i := range subs {
		customer := all[subs[i].Account].Customer
		subscribed[subs[i].Account], had[customer] = true, append(had[customer], subs[i])
	}
	for i, n := range in {
		own, known := k.accounts[n.Account]
		if n.ReferredBy == "" || !known { // admit says so
			continue
		}
		field := Path(len(in), i, "referred_by")
		a, ok := by[n.ReferredBy]
		if !ok {
			c.Add(fault.Missing(field, n.ReferredBy, "the account", "give the referrer's account id, or omit it"))
			continue
		}
		c.Need(a.Customer != own.Customer, field, n.ReferredBy, "a customer cannot be their own referrer", "give another customer's account, or omit it")
		c.Need(a.Currency == own.Currency, field, n.ReferredBy, fmt.Sprintf("the referrer's account is in %s, but the new customer's is in %s", a.Currency, own.Currency), "omit the referrer: the bonus is a share of the new customer's payment, so the currencies must match")
		c.Need(subscribed[a.ID], field, n.ReferredBy, "the referrer has never had a subscription", "give the account of someone who subscribed earlier, or omit it")
		c.Need(isNewCustomer(had[own.Customer], "", s.Now()), field, n.ReferredBy, "customer "+own.Customer+" has had a subscription before, and only new customers can be referred", "omit the referrer")
	}
	return nil
}
