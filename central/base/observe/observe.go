// Package observe tells the office what the settlement core changes, inside the transaction that
// changes it.
//
// The core knows no observer by name. The simulator subscribes none, and then nothing is built.
package observe

import (
	"context"
	"sync"

	"meridian/central/base/store"
	"meridian/internal/pure/money"
)

// Kind says what changed. The values are the kinds of the office's events.
type Kind string

// Kinds of changes. Each comment lists the fields of Change that are set besides Kind and At.
const (
	CustomerCreated     Kind = "customer.created"             // Customer, Name, Segment
	CustomerChanged     Kind = "customer.changed"             // Customer, Name, Segment, Renamed
	AccountOpened       Kind = "account.opened"               // Customer, Account, Currency
	SubscriptionCreated Kind = "subscription.created"         // Account, Subscription, Region, Login, Offering, Address
	PasswordReset       Kind = "subscription.password_reset"  // Account, Subscription, Region
	AddressChanged      Kind = "subscription.address_changed" // Account, Subscription, Region, Address, FormerAddress
	PaymentReceived     Kind = "payment.received"             // Customer, Account, Payment, Amount, Currency, Method
	PaymentReversed     Kind = "payment.reversed"             // Account, Payment, Claim, Amount, Currency
	OrderPlaced         Kind = "order.placed"                 // Account, Subscription, Region, Order, Action, Offering, To, Amount
	OrderExecuted       Kind = "order.executed"               // as OrderPlaced, and Detail
	OrderRefused        Kind = "order.refused"                // as OrderPlaced, and Detail

	AdjustmentPosted   Kind = "adjustment.posted"            // Account, Movement, Action (its kind), Amount (negative for a debit), Currency
	CreditLimitChanged Kind = "account.credit_limit_changed" // Account, Movement, Action (prepaid or postpaid), Amount (the new limit), Before, Currency
	PromiseChanged     Kind = "account.promise_changed"      // as CreditLimitChanged; Amount is the promised payment, or 0 at its end
)

// Change is one change that the core has stored.
type Change struct {
	Kind     Kind
	At       int64 // Unix microseconds
	Imported bool  // made by the bulk import

	Customer     string
	Account      string
	Subscription string
	Region       string

	Name    string // personal data, like Login and Address
	Segment string
	Renamed bool
	Login   string
	Address string // fixed IPv4 address

	FormerAddress string // before an AddressChanged

	Offering string
	Payment  string
	Claim    string
	Movement string
	Order    string
	Action   string
	To       string // the region of a move, or the account of a transfer
	Detail   string // the region's result of an order
	Method   string
	Amount   money.Amount
	Before   money.Amount // what Amount replaces
	Currency money.Currency
}

// Observer takes a batch of changes after they were written and before they commit. Its error
// rolls the transaction back. It may run several times for one change, like the transaction, so it
// must have no effect outside tx. It must not modify the slice.
type Observer func(ctx context.Context, tx store.Tx, changes []Change) error

// Hub passes changes to its observers. The zero value and a nil Hub have none.
type Hub struct {
	mu        sync.RWMutex
	observers []Observer
}

// Subscribe adds an observer. Observers run in the order in which they subscribed.
func (h *Hub) Subscribe(o Observer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.observers = append(h.observers, o)
}

// Notify passes the changes that build returns to every observer. Without observers it does not
// call build.
func (h *Hub) Notify(ctx context.Context, tx store.Tx, build func() []Change) error {
	if h == nil {
		return nil
	}
	h.mu.RLock()
	observers := h.observers
	h.mu.RUnlock()
	if len(observers) == 0 {
		return nil
	}
	changes := build()
	if len(changes) == 0 {
		return nil
	}
	for _, o := range observers {
		if err := o(ctx, tx, changes); err != nil {
			return err
		}
	}
	return nil
}

// Each builds the change of every record.
func Each[T any](records []T, change func(*T) Change) []Change {
	out := make([]Change, len(records))
	for i := range records {
		out[i] = change(&records[i])
	}
	return out
}
