package branches

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/orders"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/care"
	door "meridian/central/office/kit/change"
	sales "meridian/central/office/sales/changes"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
)

// asBefore is the reason of the orders that a wave places.
func asBefore(branch string) string { return changes.WaveReason + branch }

func (s *steps) stopped() bool { return s.Pause || s.Suspend }

// follows reports whether an account's i-th service is an add-on whose plans all meet a condition.
func (l *loader) follows(u *unit, i int, meets func(*steps) bool) bool {
	if !l.offeringOf[u.subscriptions[i].Key].IsAddOn() {
		return false
	}
	var services []addon.Service
	for _, k := range u.sampleWith(i) {
		sub := &u.subscriptions[k]
		services = append(services, addon.Service{
			ID: u.target.Subscriptions[k].ID, Offering: l.offeringOf[sub.Key], Stopped: meets(&sub.Steps),
		})
	}
	return slices.ContainsFunc(addon.Suspended(services), func(d addon.Dependent) bool { return d.ID == services[0].ID })
}

// barUntilPaused returns the account to store. Its stopped services that have a fee due are barred until their pauses
// have arrived, because a region charges that fee as soon as it has the subscription.
func (l *loader) barUntilPaused(u *unit) imports.MigratedAccount {
	account := u.target
	account.Subscriptions, u.barredBriefly = slices.Clone(account.Subscriptions), nil
	for i := range account.Subscriptions {
		sub := &account.Subscriptions[i]
		stopped := u.subscriptions[i].Steps.stopped() || l.follows(u, i, (*steps).stopped)
		if stopped && !sub.Barred && sub.PaidUntil <= l.Now().Unix() {
			sub.Barred, u.barredBriefly = true, append(u.barredBriefly, sub.ID)
		}
	}
	return account
}

// placeSteps stores the steps of an account that has just been stored, and the end of its promised payment.
func (l *loader) placeSteps(ctx context.Context, tx store.Tx, u *unit) error {
	for i := range u.subscriptions {
		if err := l.placeTerms(ctx, tx, u, i); err != nil {
			return err
		}
		if err := l.placePause(ctx, tx, u, i); err != nil {
			return err
		}
	}
	for _, o := range u.barOrders() {
		o.Reason = asBefore(l.branch.ID)
		if _, err := l.Door.Submit(ctx, tx, door.Request{Order: o, Cause: orders.ByTakeover}); err != nil {
			return err
		}
	}
	if u.target.Credit.Promised > 0 {
		return postpaid.EndPromiseAt(ctx, tx, l.Env, u.target.ID, l.Now(), u.CreditUntil)
	}
	return nil
}

// barOrders lists the orders that bar and unbar the account's services.
func (u *unit) barOrders() (list []feed.Order) {
	for i := range u.subscriptions {
		s, id := &u.subscriptions[i].Steps, u.target.Subscriptions[i].ID
		if s.UnbarAt != 0 || slices.Contains(u.barredBriefly, id) {
			list = append(list, feed.Order{Subscription: id, Action: feed.ActionUnbar, NotBefore: s.UnbarAt})
		}
		if s.BarAt != 0 {
			list = append(list, feed.Order{Subscription: id, Action: feed.ActionBar, NotBefore: s.BarAt})
		}
	}
	return list
}

// placeTerms stores a service's discount, minimum term and notice. An add-on that ends with its plan needs no notice.
func (l *loader) placeTerms(ctx context.Context, tx store.Tx, u *unit, i int) error {
	s, id, reason := &u.subscriptions[i].Steps, u.target.Subscriptions[i].ID, asBefore(l.branch.ID)
	for _, d := range s.Discounts {
		if err := care.ImportDiscount(ctx, tx, l.Env, l.branch.Region, id, d, reason, l.run.CreatedBy); err != nil {
			return err
		}
	}
	if s.Term != nil {
		if err := sales.ImportTerm(ctx, tx, l.Env, l.customers, id, reason, *s.Term); err != nil {
			return err
		}
	}
	endsFirst := func(plan *steps) bool { return plan.EndAt != 0 && plan.EndAt <= s.EndAt }
	if s.EndAt == 0 || l.follows(u, i, endsFirst) {
		return nil
	}
	return sales.ImportNotice(ctx, tx, l.Env, l.customers, id, reason, time.Unix(s.EndAt, 0))
}

// placePause pauses or suspends a service. An add-on that is paused with its plan gets no pause, so it resumes with it.
func (l *loader) placePause(ctx context.Context, tx store.Tx, u *unit, i int) (err error) {
	s := &u.subscriptions[i].Steps
	pause := orders.Pause{Subscription: u.target.Subscriptions[i].ID, Reason: asBefore(l.branch.ID), OrderCause: orders.ByTakeover}
	pausedAlike := func(plan *steps) bool { return plan.Pause && (s.PauseUntil == 0 || plan.PauseUntil == s.PauseUntil) }
	switch {
	case s.Pause && !l.follows(u, i, pausedAlike):
		pause.Cause, pause.Until = feed.PauseHoliday, s.PauseUntil
	case s.Suspend:
		if u.target.Credit.Postpaid {
			if pause.ID, err = collections.ImportSuspension(ctx, tx, l.Env, u.target.ID, pause.Subscription); err != nil {
				return err
			}
		}
		pause.ID = cmp.Or(pause.ID, debtPause+pause.Subscription)
		pause.Cause, pause.Until = feed.PauseDebt, s.SuspendUntil
	default:
		return nil
	}
	_, err = l.Door.Submit(ctx, tx, door.Pause(pause))
	return err
}
