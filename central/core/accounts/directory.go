package accounts

import "context"

// Page selects at most Limit rows whose sort key comes after After.
type Page struct {
	After string
	Limit int
}

// SubscriptionFilter narrows a list of subscriptions. Empty fields match everything.
type SubscriptionFilter struct{ Login, Account, Home, Offering string }

// Directory lists customers, accounts and subscriptions for staff.
type Directory interface {
	// ListCustomers lists by id the customers whose name contains search, in any letter case.
	ListCustomers(ctx context.Context, search string, page Page) ([]Customer, error)
	// ListAccounts lists by id the accounts of a customer, or all accounts if customer is empty.
	ListAccounts(ctx context.Context, customer string, page Page) ([]Account, error)
	// ListSubscriptions lists subscriptions by login, which is unique.
	ListSubscriptions(ctx context.Context, filter SubscriptionFilter, page Page) ([]Subscription, error)
}
