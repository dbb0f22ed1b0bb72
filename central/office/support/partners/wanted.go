package partners

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/internal/setting/entitlement"
)

// survey is what the centre knows of some accounts.
type survey struct {
	platforms []platform
	grants    map[string]map[string]entitlement.Grant // by platform and offering
	accounts  map[string][]entitlement.Service
	statuses  map[string]projection.Status
	sims      map[string]SIMState
	stored    []viewer
}

func readSurvey(ctx context.Context, env *feature.Env, tx store.Tx, ids []string) (x survey, err error) {
	if x.platforms, err = readPlatforms(ctx, tx); err != nil || len(x.platforms) == 0 {
		return x, err
	}
	if x.grants, err = readGrants(ctx, tx); err != nil {
		return x, err
	}
	if x.stored, err = readViewers(ctx, tx, `account = ANY($1::TEXT[])`, ids); err != nil {
		return x, err
	}
	subs, err := env.DB.Accounts(tx).SubscriptionsOfAll(ctx, ids)
	if err != nil {
		return x, err
	}
	suspended, err := suspendedAddOns(ctx, env, tx, subs)
	if err != nil {
		return x, err
	}
	subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool {
		granted := slices.ContainsFunc(x.platforms, func(p platform) bool { _, ok := x.grants[p.ID][sub.Offering]; return ok })
		return !granted && !sub.Terminated
	})
	if len(subs) == 0 {
		return x, nil
	}
	subIDs := db.Column(subs, func(sub accounts.Subscription) string { return sub.ID })
	if x.statuses, err = projection.Statuses(ctx, tx, subIDs); err != nil {
		return x, err
	}
	if slices.ContainsFunc(x.platforms, func(p platform) bool { return p.SIMs }) {
		if x.sims, err = readSIMs(ctx, env, tx, subs); err != nil {
			return x, err
		}
	}
	pauses, err := env.Core.Orders.Running(ctx, tx, subIDs)
	x.accounts = map[string][]entitlement.Service{}
	for i := range subs {
		sub, status := &subs[i], x.statuses[subs[i].ID]
		unpaid := status.Unpaid && status.Cause != "credit_used" // a partner's service needs no credit for usage
		x.accounts[sub.Account] = append(x.accounts[sub.Account], entitlement.Service{ID: sub.ID, Offering: sub.Offering, Terminated: sub.Terminated,
			Barred: sub.Barred, Paused: len(pauses[sub.ID]) > 0 || suspended[sub.ID], Unpaid: unpaid, Starting: status.AsOf == nil})
	}
	return x, err
}

// suspendedAddOns returns the add-ons, among all the subscriptions of some accounts, whose plans are stopped.
func suspendedAddOns(ctx context.Context, env *feature.Env, tx store.Tx, subs []accounts.Subscription) (map[string]bool, error) {
	byAccount, out := map[string][]accounts.Subscription{}, map[string]bool{}
	for i := range subs {
		byAccount[subs[i].Account] = append(byAccount[subs[i].Account], subs[i])
	}
	for _, list := range byAccount {
		account, err := addons.Of(ctx, tx, env, list)
		if err != nil {
			return nil, err
		}
		stopped, err := account.Stopped(ctx, tx, env)
		if err != nil {
			return nil, err
		}
		for _, sub := range account.Suspended(stopped) {
			out[sub.ID] = true
		}
	}
	return out, nil
}

// outdated returns a platform's viewers whose wanted state differs from the stored one. They keep their old revisions.
func (x *survey) outdated(p *platform) (out []viewer) {
	stored := map[string]viewer{}
	for _, v := range x.stored {
		if v.Platform == p.ID {
			stored[v.Subscription] = v
		}
	}
	want := func(account, id string, state ViewerState) {
		v, known := stored[id]
		if delete(stored, id); !known || !v.Wanted.equal(&state) {
			state.Revision = v.Wanted.Revision
			v.Platform, v.Subscription, v.Account, v.Wanted = p.ID, id, account, state
			out = append(out, v)
		}
	}
	for account, services := range x.accounts {
		for id, v := range entitlement.Viewers(x.grants[p.ID], services) {
			state := ViewerState{Active: v.Stopped == "", Reason: v.Stopped, Packages: v.Packages, Devices: v.Devices}
			if until := x.statuses[id].PaidUntil; until != nil {
				state.PaidUntil = until.UTC().Truncate(time.Second)
			}
			if p.SIMs {
				state.SIM = x.sims[id]
			}
			want(account, id, state)
		}
	}
	for id, v := range stored {
		state := ViewerState{Reason: entitlement.NotInPlan, Packages: []string{}}
		if slices.ContainsFunc(x.accounts[v.Account], func(s entitlement.Service) bool { return s.ID == id && s.Terminated }) {
			state.Reason = entitlement.Terminated
		}
		want(v.Account, id, state)
	}
	slices.SortFunc(out, func(a, b viewer) int { return strings.Compare(a.Subscription, b.Subscription) })
	return out
}

// refresh stores the wanted states of the accounts' viewers.
func (s *service) refresh(ctx context.Context, tx store.Tx, accounts []string) error {
	x, err := readSurvey(ctx, s.Env, tx, accounts)
	if err != nil {
		return err
	}
	var changed []viewer
	for i := range x.platforms {
		for _, v := range x.outdated(&x.platforms[i]) {
			if s.revise(&v, 0); x.platforms[i].Driver == Flussonic {
				v.NextAt = nil
			}
			changed = append(changed, v)
		}
	}
	if len(changed) > 0 {
		tx.AfterCommit(s.due.Poke)
	}
	return saveViewers(ctx, tx, changed)
}

// Awaited returns the name of a platform that has yet to confirm the present state of a subscription's account, or "".
// Only platforms that are sent their states over HTTP, and are not paused, count.
func Awaited(ctx context.Context, env *feature.Env, tx store.Tx, subscription string) (string, error) {
	sent, err := db.Value[bool](ctx, tx, "find platforms that confirm", `SELECT EXISTS (SELECT 1 FROM partner_platforms
		WHERE id > '' AND driver = 'http' AND NOT paused)`)
	if err != nil || !sent || subscription == "" {
		return "", err
	}
	sub, err := env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return "", err
	}
	x, err := readSurvey(ctx, env, tx, []string{sub.Account})
	if err != nil {
		return "", err
	}
	for i := range x.platforms {
		p := &x.platforms[i]
		_, granted := x.grants[p.ID][sub.Offering]
		starting := granted && !sub.Terminated && x.statuses[sub.ID].AsOf == nil
		pending := slices.ContainsFunc(x.stored, func(v viewer) bool { return v.Platform == p.ID && v.pending() })
		if p.Driver == HTTP && !p.Paused && (starting || pending || len(x.outdated(p)) > 0) {
			return p.Name, nil
		}
	}
	return "", nil
}
