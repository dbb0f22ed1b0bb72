package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// CustomerChange is what of a customer becomes another; what is nil stays.
type CustomerChange struct {
	Customer string
	Name     *string
	Segment  *string // "" = none from now on
}

// ChangeCustomerTx gives a customer another name or segment. What is sold from then on asks for
// the new segment; what the customer has stays.
func (s *Service) ChangeCustomerTx(ctx context.Context, tx store.Tx, in CustomerChange) (before, after Customer, err error) {
	found, err := s.Stores(tx).Customers(ctx, []string{in.Customer})
	if err != nil {
		return before, after, fmt.Errorf("read customer %s: %w", in.Customer, err)
	}
	if len(found) == 0 {
		return before, after, fault.Missing("customer", in.Customer, "the customer", "check the customer id")
	}
	before, after = found[0], found[0]
	if in.Name != nil {
		after.Name = *in.Name
	}
	if in.Segment != nil {
		after.Segment = *in.Segment
	}
	var c fault.Collector
	c.Need(in.Name != nil || in.Segment != nil, "name", "", "the request changes nothing", "give a new name or segment")
	s.rules.customer(&c, 1, 0, NewCustomer{ID: after.ID, Kind: after.Kind, Name: after.Name, Segment: after.Segment})
	if err := c.Err(); err != nil || after == before {
		return before, before, err
	}
	if err := s.Stores(tx).SaveCustomer(ctx, after); err != nil {
		return before, after, fmt.Errorf("store customer %s: %w", after.ID, err)
	}
	return before, after, s.notifyCustomer(ctx, tx, before, after)
}
