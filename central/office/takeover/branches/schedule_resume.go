package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records/payref"
	door "meridian/central/office/kit/change"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

// debtPause begins the id of an imported suspension that collections do not follow: that of a prepaid account, of one
// with nothing overdue, or from a wave of release 0.4.0 or before.
const debtPause = "branch-debt-"

// renewedPause begins the id of such a suspension after a promised payment. Unlike the first, it sends a notification.
const renewedPause = "imported-debt-"

// resumePaid ends those suspensions once their account's debt is paid, and lifts them during a promised payment.
func (s *service) resumePaid(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var paid []string
	for i := range changes {
		c := &changes[i]
		gives := c.Kind == observe.PaymentReceived || c.Kind == observe.AdjustmentPosted
		if (gives && c.Amount > 0 || c.Kind == observe.PromiseChanged) && payref.MayHaveMoved(c.Account) {
			paid = append(paid, c.Account)
		}
	}
	if len(paid) == 0 {
		return nil
	}
	subs, err := s.DB.Accounts(tx).SubscriptionsOfAll(ctx, paid)
	if subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.Terminated }); err != nil || len(subs) == 0 {
		return err
	}
	pauses, err := orders.Pauses(ctx, s.DB.Orders(tx), db.Column(subs, func(sub accounts.Subscription) string { return sub.ID }))
	if pauses = slices.DeleteFunc(pauses, func(p orders.Pause) bool {
		imported := strings.HasPrefix(p.ID, debtPause) || strings.HasPrefix(p.ID, renewedPause)
		return !imported || !p.Live() || p.Ending
	}); err != nil || len(pauses) == 0 {
		return err
	}
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, db.Column(pauses, func(p orders.Pause) string { return p.Account }))
	if err != nil {
		return err
	}
	for _, p := range pauses {
		b := balances[p.Account]
		if err := s.reviewSuspension(ctx, tx, p, &b); err != nil {
			return err
		}
	}
	return nil
}

// reviewSuspension ends a suspension, postpones it to the end of a promised payment, or brings it back if that ends early.
func (s *service) reviewSuspension(ctx context.Context, tx store.Tx, p orders.Pause, b *payments.Balance) error {
	due, err := s.debtDue(ctx, tx, b)
	if err != nil {
		return err
	}
	switch postponed := p.From > s.Now().Unix(); {
	case due <= 0:
		_, err := s.Door.Submit(ctx, tx, door.Resume(p.Subscription, p.ID))
		return err
	case postponed && b.Promised == 0:
		return s.moveSuspension(ctx, tx, p, 0)
	case !postponed && due <= b.Promised:
		end, err := postpaid.PromiseEnd(ctx, tx, p.Account)
		if err != nil {
			return err
		}
		if end.After(s.Now()) {
			return s.moveSuspension(ctx, tx, p, end.Unix())
		}
	}
	return nil
}

// moveSuspension replaces a suspension with one that has another start, where 0 is at once, and the same end.
func (s *service) moveSuspension(ctx context.Context, tx store.Tx, p orders.Pause, from int64) error {
	if _, err := s.Door.Submit(ctx, tx, door.Resume(p.Subscription, p.ID)); err != nil {
		return err
	}
	if p.Until != 0 && p.Until <= max(from, s.Now().Unix()) {
		return nil // the next fee decides
	}
	_, err := s.Door.Submit(ctx, tx, door.Pause(orders.Pause{
		ID: renewedPause + s.NewID(), Subscription: p.Subscription, Cause: p.Cause, Reason: p.Reason, From: from, Until: p.Until,
	}))
	return err
}

// debtDue is the part of an account's debt that is due. A prepaid account has no time to pay.
func (s *service) debtDue(ctx context.Context, tx store.Tx, b *payments.Balance) (money.Amount, error) {
	if !b.Postpaid || b.Balance >= 0 {
		return -b.Balance, nil
	}
	today := invoices.Day(s.Now().In(tz.Of(s.Installation)))
	return db.Value[money.Amount](ctx, tx, "sum what is due", `SELECT coalesce(sum(open), 0)::INT8 FROM published.invoices
		WHERE account = $1 AND open > 0 AND state <> 'draft' AND due_date <= $2::DATE`, b.Account, today)
}
