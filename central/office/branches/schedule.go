package branches

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"meridian/central/accounts"
	"meridian/central/imports"
	"meridian/central/observe"
	"meridian/central/office/db"
	"meridian/central/office/postpaid"
	"meridian/central/orders"
	"meridian/central/store"
	"meridian/internal/feed"
	"meridian/internal/tariff"
)

// steps are the orders that keep the old system's dates and its block for debt. The region executes them by its own clock.
type steps struct {
	UnbarAt, BarAt int64 // Unix seconds; 0 = none
	Suspend        bool  // until the debt is paid
	SuspendUntil   int64 // or until the next fee decides; 0 = only a payment ends it
}

// debtPause begins the id of the pause that continues an old system's block for debt.
const debtPause = "branch-debt-"

// schedule decides on a subscription's steps. A service that has ended or has not begun is barred, so staff can lift that.
func (l *loader) schedule(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering) {
	now := later(l.Now(), l.pack.Branch.ExtractedAt)
	prepaidFee := fees(o) > 0 && !u.Postpaid && (!u.CreditUntil.IsZero() || !u.Unlimited && u.CreditLimit == 0)
	if sub.Free && prepaidFee && sub.EndsAt.Equal(sub.PaidUntil) {
		sub.EndsAt = time.Time{} // staff moved this date for each payment, and now the offering's fee does
	}
	if !sub.EndsAt.IsZero() && !sub.EndsAt.After(later(now, sub.StartsAt)) {
		if out.Barred = true; statusOf(&sub.Subscription) == statusSuspended && fees(o) == 0 {
			u.note(Warning, sub.Origin,
				"the paid time is over, and the offering has no fee that could renew it, so the service is barred",
				"map its plan to an offering with a fee, and a payment will resume it")
		}
	}
	if out.Barred {
		return
	}
	if !sub.EndsAt.IsZero() && sub.EndsAt.Before(now.AddDate(maxPaidYears, 0, 0)) {
		sub.Steps.BarAt = sub.EndsAt.Unix() - 1 // before a fee that is due at the same time
	}
	year, month, day := now.In(l.pack.Location()).Date()
	switch suspended := statusOf(&sub.Subscription) == statusSuspended; {
	case sub.StartsAt.After(now):
		out.Barred, sub.Steps.UnbarAt = true, sub.StartsAt.Unix()
	case suspended && !prepaidFee:
		sub.Steps.Suspend = true
	case suspended && out.PaidUntil > now.Unix():
		sub.Steps.Suspend, sub.Steps.SuspendUntil = true, out.PaidUntil
	case fees(o) > 0 && out.PaidUntil < time.Date(year, month, day+1, 0, 0, 0, 0, l.pack.Location()).Unix():
		u.note(Warning, sub.Origin,
			"no paid period runs beyond today, so a fee is due at the cut-over, and a prepaid service stops if it cannot be paid",
			"fill in paid_until if the period is paid")
	}
}

// asBefore is the reason of the orders that a wave places.
func asBefore(branch string) string { return "as in the old system of branch " + branch }

// placeSteps places the orders of an account that has just been stored, and the end of its promised payment.
func (l *loader) placeSteps(ctx context.Context, tx store.Tx, u *unit) (err error) {
	reason := asBefore(l.branch.ID)
	for i := 0; i < len(u.subscriptions) && err == nil; i++ {
		s, id := u.subscriptions[i].Steps, u.target.Subscriptions[i].ID
		for _, o := range []feed.Order{{Action: feed.ActionUnbar, NotBefore: s.UnbarAt}, {Action: feed.ActionBar, NotBefore: s.BarAt}} {
			if o.Subscription, o.Reason = id, reason; o.NotBefore != 0 && err == nil {
				_, err = l.Core.Orders.SellTx(ctx, tx, o, orders.Terms{})
			}
		}
		if s.Suspend && err == nil {
			_, err = l.Core.Orders.PauseTx(ctx, tx, orders.Pause{
				ID: debtPause + id, Subscription: id, Cause: feed.PauseDebt, Until: s.SuspendUntil, Reason: reason,
			})
		}
	}
	if u.target.Credit.Promised > 0 && err == nil {
		err = postpaid.EndPromiseAt(ctx, tx, l.Env, u.target.ID, l.Now(), u.CreditUntil)
	}
	return err
}

// migratedAccount matches the ids that loader.id makes, so that other accounts' payments cost no query.
var migratedAccount = regexp.MustCompile(`^a-[0-9a-f]{8}\d{7}$`)

// resumePaid ends the suspensions that a wave has placed, once their account's debt is paid or within its credit.
func (s *service) resumePaid(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var paid []string
	for i := range changes {
		c := &changes[i]
		gives := c.Kind == observe.PaymentReceived || c.Kind == observe.AdjustmentPosted ||
			c.Kind == observe.CreditLimitChanged || c.Kind == observe.PromiseChanged
		if gives && c.Amount > 0 && migratedAccount.MatchString(c.Account) {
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
		return !strings.HasPrefix(p.ID, debtPause) || !p.Live() || p.Ending
	}); err != nil || len(pauses) == 0 {
		return err
	}
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, db.Column(pauses, func(p orders.Pause) string { return p.Account }))
	for _, p := range pauses {
		if b := balances[p.Account]; err == nil && b.Balance+b.Limit+b.Promised >= 0 {
			_, err = s.Core.Orders.ResumeTx(ctx, tx, p.Subscription, p.ID)
		}
	}
	return err
}
