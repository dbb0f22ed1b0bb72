package accounts

import "context"

// Page selects at most Limit rows whose sort key comes after After.
type Page struct {
	After string
	Limit int
}

// SubscriptionFilter narrows a list of subscriptions. Empty fields match everything.
type SubscriptionFilter struct{ Login, Offering string }

// Directory finds subscriptions by other keys than their ids.
type Directory interface {
	// ListSubscriptions lists subscriptions by login, which is unique.
	ListSubscriptions(ctx context.Context, filter SubscriptionFilter, page Page) ([]Subscription, error)
}
