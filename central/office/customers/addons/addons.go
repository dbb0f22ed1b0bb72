// Package addons finds the add-ons that end or pause with a service, by the centre's records, and shows them in
// previews. It prices and orders nothing. See docs/office/add-ons.md.
package addons

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/tariff"
)

// Account is the running subscriptions of one account. It is empty if none of them is an add-on.
type Account struct {
	subs     map[string]accounts.Subscription
	services []addon.Service
}

// Read reads an account.
func Read(ctx context.Context, tx store.Tx, env *feature.Env, account string) (Account, error) {
	subs, err := env.DB.Accounts(tx).SubscriptionsOf(ctx, account)
	if err != nil {
		return Account{}, fmt.Errorf("read the subscriptions of account %s: %w", account, err)
	}
	return Of(ctx, tx, env, subs)
}

// Of is Read for subscriptions that are at hand. It reads nothing for a single one.
func Of(ctx context.Context, tx store.Tx, env *feature.Env, subs []accounts.Subscription) (Account, error) {
	subs = slices.DeleteFunc(slices.Clone(subs), func(sub accounts.Subscription) bool { return sub.Terminated })
	if len(subs) < 2 {
		return Account{}, nil
	}
	out, offerings := Account{subs: map[string]accounts.Subscription{}}, map[string]*tariff.Offering{}
	for i := range subs {
		sub := &subs[i]
		if offerings[sub.Offering] == nil {
			o, err := bundles.InForce(ctx, tx, env, sub.Offering)
			if err != nil {
				return Account{}, err
			}
			offerings[sub.Offering] = o
		}
		out.subs[sub.ID] = *sub
		out.services = append(out.services, addon.Service{ID: sub.ID, Offering: offerings[sub.Offering]})
	}
	if !slices.ContainsFunc(out.services, func(s addon.Service) bool { return s.Offering.IsAddOn() }) {
		return Account{}, nil
	}
	return out, nil
}

// Ending lists the add-ons that end when some subscriptions change to an offering, or end if that is nil. Each comes
// after the add-ons that it requires.
func (a Account) Ending(to *tariff.Offering, subscriptions ...string) []accounts.Subscription {
	after := a.services
	for _, id := range subscriptions {
		after = addon.Replace(after, id, to)
	}
	return db.Column(addon.Ending(a.services, after), func(d addon.Dependent) accounts.Subscription { return a.subs[d.ID] })
}

// Offering returns the plan of one of the account's subscriptions.
func (a Account) Offering(subscription string) *tariff.Offering {
	return a.services[slices.IndexFunc(a.services, func(s addon.Service) bool { return s.ID == subscription })].Offering
}

// Stopped returns which of the account's subscriptions are barred, paused or unpaid.
func (a Account) Stopped(ctx context.Context, tx store.Tx, env *feature.Env) (map[string]bool, error) {
	stopped := map[string]bool{}
	if len(a.services) == 0 {
		return stopped, nil
	}
	ids := db.Column(a.services, func(s addon.Service) string { return s.ID })
	statuses, err := projection.Statuses(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	pauses, err := env.Core.Orders.Running(ctx, tx, ids)
	for _, id := range ids {
		lapsed := statuses[id].Unpaid && statuses[id].Cause == "" // a credit limit does not stop fees
		stopped[id] = a.subs[id].Barred || len(pauses[id]) > 0 || lapsed
	}
	return stopped, err
}

// Suspended lists the add-ons that are suspended while some subscriptions are stopped.
func (a Account) Suspended(stopped map[string]bool) []accounts.Subscription {
	services := slices.Clone(a.services)
	for i := range services {
		services[i].Stopped = stopped[services[i].ID]
	}
	return db.Column(addon.Suspended(services), func(d addon.Dependent) accounts.Subscription { return a.subs[d.ID] })
}

// PausingWith lists the add-ons that a pause of a subscription suspends.
func (a Account) PausingWith(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string,
) ([]accounts.Subscription, error) {
	stopped, err := a.Stopped(ctx, tx, env)
	if err != nil {
		return nil, err
	}
	stopped[subscription] = false
	anyway := a.Suspended(stopped)
	stopped[subscription] = true
	return slices.DeleteFunc(a.Suspended(stopped), func(sub accounts.Subscription) bool {
		return slices.ContainsFunc(anyway, func(other accounts.Subscription) bool { return other.ID == sub.ID })
	}), nil
}
