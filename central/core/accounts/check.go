package accounts

import (
	"fmt"

	"meridian/central/base/fault"
)

// CheckID records an error under field unless id is a valid id of a customer, account or subscription.
func (s *Service) CheckID(c *fault.Collector, field, id string) { s.rules.checkID(c, field, id) }

// CheckSubscriber records every format error in a customer and their subscription, except in
// the ids. It reads nothing from the store.
func CheckSubscriber(c *fault.Collector, customer NewCustomer, sub NewSubscription) {
	c.Need(customer.Kind == Individual || customer.Kind == Company, "kind", string(customer.Kind),
		"unknown kind of customer", "use individual or company")
	checkText(c, "name", customer.Name, maxName)
	if customer.Segment != "" {
		checkText(c, "segment", customer.Segment, 64)
	}
	checkText(c, "login", sub.Login, MaxLogin)
	checkCredential(c, "password", sub.PasswordType, sub.Password)
	checkAddress(c, "ip_address", sub.Address)
	checkBirthday(c, "birthday", sub.Birthday)
	_, err := sinceOf(sub.Since)
	c.Need(err == nil, "since", sub.Since, "not a valid time after 1970", "write it like 2019-05-01T00:00:00Z, or leave it empty")
}

// BuildSubscription turns a checked request into the first version of a subscription, with its
// password sealed for the home region. It stores nothing.
func (s *Service) BuildSubscription(in NewSubscription, createdAt int64) (Subscription, error) {
	password, hash, err := s.sealCredential(in.Home, in.ID, in.PasswordType, in.Password)
	if err != nil {
		return Subscription{}, err
	}
	since, err := sinceOf(in.Since)
	if err != nil {
		return Subscription{}, fmt.Errorf("subscription %s: %w", in.ID, err)
	}
	return Subscription{ID: in.ID, Account: in.Account, Home: in.Home, Login: in.Login, Password: password, NTHash: hash,
		Offering: in.Offering, Version: 1, CreatedAt: createdAt, Address: in.Address, Since: since, Birthday: in.Birthday}, nil
}
