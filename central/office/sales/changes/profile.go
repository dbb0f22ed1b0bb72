package changes

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// customer reads an order's customer, unmasked.
func (s *service) customer(ctx context.Context, tx store.Tx, o *record) (*records.Record, error) {
	found, err := s.Customers.Unmasked(ctx, tx, []string{o.Customer})
	if err == nil && found[o.Customer] == nil {
		err = fault.Missing("customer", o.Customer, "the customer", "search for the customer")
	}
	return found[o.Customer], err
}

// putFirst makes a contact the main one. It returns nil, which keeps the list, for an empty contact.
func putFirst(contact string, list []string) *[]string {
	if strings.TrimSpace(contact) == "" {
		return nil
	}
	return new(append([]string{contact}, list...))
}

func unlessEmpty(text string) *string {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	return &text
}

func (a Address) postal() records.Address {
	return records.Address{Kind: "service", Street: a.Street, City: a.City, Postcode: a.Postcode}
}

// checkAddress applies the rules of a profile's addresses, and returns the trimmed address.
func checkAddress(faults *fault.Collector, a Address, required bool) Address {
	a = Address{strings.TrimSpace(a.Street), strings.TrimSpace(a.City), strings.TrimSpace(a.Postcode)}
	if required || a != (Address{}) {
		require(faults, "address.street", a.Street != "")
		require(faults, "address.city", a.City != "")
	}
	_, err := (&records.Fields{Addresses: &[]records.Address{a.postal()}}).CheckPersonal()
	faults.Add(renamed(err, "addresses[0]", "address"))
	return a
}

// fileAddress adds the order's address to the profile. It replaces the old service address of a customer who has no
// other service.
func (s *service) fileAddress(ctx context.Context, tx store.Tx, o *record) error {
	if o.Address == (Address{}) {
		return nil
	}
	known, err := s.customer(ctx, tx, o)
	if err != nil {
		return err
	}
	others, err := db.Value[bool](ctx, tx, "find other services", `SELECT EXISTS (SELECT 1 FROM published.accounts AS a
		JOIN published.subscriptions AS s ON s.account = a.id WHERE a.customer = $1 AND s.id <> $2 AND NOT s.terminated)`, o.Customer, o.Subscription)
	if err != nil {
		return err
	}
	list := slices.DeleteFunc(known.Addresses, func(a records.Address) bool { return a.Kind == "service" && !others })
	_, err = s.Customers.Change(ctx, tx, &api.Call{}, records.Change{
		Customer: o.Customer, Fields: records.Fields{Addresses: new(append(list, o.Address.postal()))},
	})
	if fault.Is(err, fault.Invalid) {
		return nil // the profile's list is full, and the order keeps the address
	}
	return err
}
