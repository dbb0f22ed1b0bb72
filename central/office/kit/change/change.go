// Package change describes the one door through which a feature changes a service. Package sales/changes implements
// it, and feature.Env hands it out. See docs/development/design/office.md.
package change

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// Service checks and places the changes of services. It checks no permission and no ownership.
type Service interface {
	// Preview returns a plan for each request, and writes nothing. It judges each request as if it were the only one.
	Preview(ctx context.Context, tx store.Tx, requests []Request) ([]*Plan, error)
	// Submit carries a request out, or schedules it. It refuses what Preview refuses. The calls of the rows of a
	// readahead.Batch share their statements, so a mass change makes this same call.
	Submit(ctx context.Context, tx store.Tx, request Request) (Receipt, error)
	// Card draws the whole result of a plan that is not refused, and may ask the service's region. A plan that has only
	// an Account gives that account's next bill.
	Card(ctx context.Context, tx store.Tx, plan *Plan) (*CostCard, error)
	// CheckDiscount refuses a new personal discount that cannot follow its service through a scheduled plan change.
	CheckDiscount(ctx context.Context, tx store.Tx, sub *accounts.Subscription, d contract.Discount) error
	// Withdraw cancels a sales order that Submit has scheduled.
	Withdraw(ctx context.Context, tx store.Tx, salesOrder string) error
}

// Request asks to change a service's plan, or to end, pause, resume, bar, unbar or move it.
type Request struct {
	feed.Order // as the region is to get it
	Cause      orders.Cause
	Channel    string // in which a plan is sold; the default is the office
	PromoCode  string

	// Sale makes a plan change or an end a sales order, with its date, minimum term and final settlement. Without it,
	// the request is a single command, which is sent at once and waits in its region until NotBefore.
	Sale *Sale

	Priced bool   // a preview is to have its lines and losses
	Sold   string // the promotion with which a plan change is priced; the default is the best one

	Discount   *contract.Discount // asks Card for one more personal discount, in place of an Action
	Correction *Correction        // the request corrects the service's last action, and its own Action is Correct
}

// Sale is what a sales order has beyond its command.
type Sale struct {
	Date         string           // as in POST /v1/service-changes
	At           time.Time        // the exact instant on Date, if the caller has worked it out
	By           access.Principal // whose role decides which steps need another person
	Promotion    string           // that a preview has shown
	Reason, Note string           // of an end
}

// Pause asks for a pause.
func Pause(p orders.Pause) Request {
	order := feed.Order{
		ID: p.ID, Subscription: p.Subscription, Action: feed.ActionPause, To: p.Cause,
		NotBefore: p.From, Expires: p.Until, Reason: p.Reason,
	}
	return Request{Order: order, Cause: p.OrderCause}
}

// Resume asks to end a pause now, or to cancel it before it starts. An empty pause stands for all that are running.
func Resume(subscription, pause string) Request {
	return Request{Order: feed.Order{Subscription: subscription, Action: feed.ActionResume, To: pause}}
}

// Receipt says what Submit has done.
type Receipt struct {
	Command     orders.Order // zero unless a single command or a plan change was sent
	SalesOrder  string       // set if the change is scheduled, or has further steps
	ScheduledAt time.Time
	Termination string // set if an end has begun
	Successor   string // the subscription that has taken the place of a corrected one
}

// Check previews one request. It returns when the request would be carried out, or its refusal as the error.
func Check(ctx context.Context, tx store.Tx, door Service, request Request) (time.Time, error) {
	plans, err := door.Preview(ctx, tx, []Request{request})
	if err != nil {
		return time.Time{}, err
	}
	return plans[0].At, plans[0].Refusal
}

// CardOf previews one request. It returns its card, or its refusal as the error.
func CardOf(ctx context.Context, tx store.Tx, door Service, request Request) (*CostCard, error) {
	plans, err := door.Preview(ctx, tx, []Request{request})
	if err != nil {
		return nil, err
	}
	if plans[0].Refusal != nil {
		return nil, plans[0].Refusal
	}
	return door.Card(ctx, tx, plans[0])
}

// NextBillOf returns an account's next bill, or nil if none is in sight.
func NextBillOf(ctx context.Context, tx store.Tx, door Service, account string) (*NextBill, error) {
	card, err := door.Card(ctx, tx, &Plan{Account: account})
	if err != nil {
		return nil, err
	}
	return card.NextBill, nil
}
