package api

import (
	"context"
	"slices"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Value is money or credit that a user creates or moves.
type Value struct {
	Limit   access.Permission // whose amount limit bounds it
	Account string
	Amount  money.Amount // its sign is ignored
	// Object and Currency replace Account for a value that belongs to no account, such as "dealer SHOP".
	Object   string
	Currency money.Currency
	// Given marks a value for which no money came in. It also counts towards the user's total over all accounts.
	Given bool
}

// meter collects the values of one attempt at a write.
type meter struct {
	permission access.Permission // of the request
	values     []Value
	gifts      []Gift
	subjects   []string
}

type meterKey struct{}

// metered runs a route's write, and returns what it has created.
func metered(ctx context.Context, tx store.Tx, route *Route, req request, permission access.Permission) (outcome, *meter, error) {
	m := &meter{permission: permission}
	did, err := route.write(context.WithValue(ctx, meterKey{}, m), tx, req)
	if did.moved != nil {
		given := slices.ContainsFunc(m.values, func(v Value) bool { return v.Given })
		m.values = []Value{{Limit: access.LimitedBy(permission), Account: did.moved.Account, Amount: did.moved.Amount, Given: given}}
	}
	if permission == access.RegionsManage { // recovery books what regions have done, under approvals of its own
		m.values = nil
	}
	return did, m, err
}

// unmetered is the context of work that a second person has approved.
func unmetered(ctx context.Context) context.Context {
	return context.WithValue(ctx, meterKey{}, &meter{})
}

// Count holds a value against the limits of the current write's user. What the core's services book is counted
// without it, so call it only for a value that they do not see, such as a batch of vouchers.
func Count(ctx context.Context, v Value) {
	if m, ok := ctx.Value(meterKey{}).(*meter); ok && v.Amount != 0 {
		m.values = append(m.values, v)
	}
}

// CountChanges is the observe.Observer that counts what the core books during a write, whatever its route.
func CountChanges(ctx context.Context, _ store.Tx, changes []observe.Change) error {
	if m, ok := ctx.Value(meterKey{}).(*meter); ok {
		for i := range changes {
			Count(ctx, valueOf(&changes[i], m.permission))
		}
	}
	return nil
}

// valueOf returns the value that a change creates, or the zero Value. permission is that of the request.
func valueOf(c *observe.Change, permission access.Permission) Value {
	v := Value{Limit: access.BalancesAdjust, Account: c.Account, Amount: c.Amount}
	switch c.Kind {
	case observe.PaymentReceived:
		v.Limit = access.PaymentsTake
	case observe.PaymentReversed:
		v.Limit = access.PaymentsReverse
	case observe.CreditLimitChanged, observe.PromiseChanged: // a credit class bounds promised payments
		v.Limit, v.Amount, v.Given = access.PaymentsTake, max(c.Amount-c.Before, 0), c.Kind == observe.CreditLimitChanged
	case observe.AdjustmentPosted:
		kind := payments.AdjustmentKind(c.Action)
		if follows(kind) {
			return Value{}
		}
		if v.Given = c.Amount > 0 || kind == payments.Payout; permission == access.InvoicesCorrect {
			v.Limit = permission
		}
	case observe.OrderPlaced:
		if feed.Action(c.Action).OfBonus() { // the offering grants it for a payment, which is counted
			return Value{}
		}
	case observe.OrderExecuted, observe.OrderRefused: // counted when placed
		return Value{}
	default:
	}
	return v
}

// follows reports whether adjustments of a kind only follow from other bookings. Any other kind is counted.
func follows(kind payments.AdjustmentKind) bool {
	return slices.Contains([]payments.AdjustmentKind{
		payments.InvoiceTax, payments.PaidFor, payments.PaidBy, payments.DepositHeld, payments.DepositReleased,
		payments.RefundReduced, payments.WriteOffReversed, payments.CashbackReversed,
	}, kind)
}
