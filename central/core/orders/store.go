package orders

import (
	"context"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Outcome of an order, as the home's entry reports it.
const (
	Open     = "open"
	Executed = "executed"
	Refused  = "refused"
)

// Order is an order with its answer.
type Order struct {
	feed.Order
	Account string
	Region  string
	Status  string // Open, Executed or Refused
	Detail  string // what the home said
	DoneAt  int64  // region time of the answer, Unix microseconds

	Cause Cause
}

// Answer is what an entry says about an order.
type Answer struct {
	Order  string
	Status string
	Detail string
	At     int64
	Away   bool // the region served no such subscription

	Standby      *feed.Standby // the copy that an offline region has carried out, if it was one
	Subscription string        // of an executed order

	Untaken money.Amount // of what a transfer sends: the centre does not count it as taken
}

// Store keeps orders.
type Store interface {
	// Insert adds an order; store.ErrExists when its id is taken.
	Insert(ctx context.Context, o Order) error
	// Get returns the orders that exist, by id.
	Get(ctx context.Context, ids []string) ([]Order, error)
	// SetAnswers records answers of orders that are open, and leaves others alone.
	SetAnswers(ctx context.Context, answers []Answer) error
	// OpenOf lists the open orders of subscriptions as they were placed.
	OpenOf(ctx context.Context, subscriptions []string) ([]Order, error)
	// TransfersOf lists the transfers of an account that are open or were answered since an
	// instant, Unix microseconds.
	TransfersOf(ctx context.Context, account string, since int64) ([]Order, error)
	// BarsOf lists the orders that have barred subscriptions, or lifted a bar, as they were executed.
	BarsOf(ctx context.Context, subscriptions []string) ([]Order, error)
	// ChangesOf lists the orders that have changed the offering of subscriptions, or ended them, as
	// they were executed.
	ChangesOf(ctx context.Context, subscriptions []string) ([]Order, error)
	// LastMove returns the newest executed move of an account, or store.ErrNotFound.
	LastMove(ctx context.Context, account string) (Order, error)
	// Carry saves the region and epoch of open orders.
	Carry(ctx context.Context, in []Order) error
}
