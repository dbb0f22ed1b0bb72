// Package fixedlimit finds fixed credit limits that are too small for an account's fees. Such a limit stops the service
// of a customer who pays by the due date. See docs/office/postpaid.md.
package fixedlimit

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Bounds of TooSmall.
const (
	pageSize    = 2000
	maxExamined = 200_000 // subscriptions; beyond it, the report is partial
)

// Fixed reports whether credit terms are those of a fixed limit.
func Fixed(terms buckets.Credit) bool { return terms.Postpaid && !terms.UsageOnly }

// plans has timeline.MostOwed of the drafts that are to replace offerings, by id.
type plans map[string]money.Amount

// ofAccounts sums what the running services of accounts need on the dearest version ahead, without one subscription.
func (p plans) ofAccounts(
	ctx context.Context, tx store.Tx, env *feature.Env, owners []string, except string,
) (map[string]money.Amount, error) {
	subs, err := env.DB.Accounts(tx).SubscriptionsOfAll(ctx, owners)
	if err != nil {
		return nil, fmt.Errorf("read subscriptions: %w", err)
	}
	subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.ID == except })
	schedules, err := timeline.Schedules(ctx, tx, env, subs)
	if err != nil {
		return nil, err
	}
	sums := map[string]money.Amount{}
	for _, s := range schedules {
		var most money.Amount
		for _, o := range s.Versions() {
			most = max(most, timeline.MostOwed(o.Recurring))
			if !o.Grandfathered {
				most = max(most, p[o.ID])
			}
		}
		sums[s.Account] += most
	}
	return sums, nil
}

// OfAccount is the limit that an account's running services need. It leaves out the subscription except, if any.
func OfAccount(ctx context.Context, tx store.Tx, env *feature.Env, account, except string) (money.Amount, error) {
	sums, err := plans{}.ofAccounts(ctx, tx, env, []string{account}, except)
	return sums[account], err
}

// Account is an account whose fixed limit is less than its fees need.
type Account struct {
	ID            string
	Limit, Needed money.Amount
}

// Report is the result of TooSmall.
type Report struct {
	Count    int
	Accounts []Account // the first of them
	Partial  bool      // the offering has more subscribers than were examined
}

// TooSmall counts the accounts with an offering whose fixed limit would be too small if the offering had these fees,
// and lists up to most of them. The accounts' other services count too.
func TooSmall(
	ctx context.Context, tx store.Tx, env *feature.Env, offering string, fees []tariff.Recurring, most int,
) (out Report, _ error) {
	type subscriber struct{ Home, ID, Account string }
	known, seen, last := plans{offering: timeline.MostOwed(fees)}, map[string]bool{}, subscriber{}
	for range maxExamined / pageSize {
		page, err := db.Rows[subscriber](ctx, tx, "list an offering's subscribers", `SELECT home, id, account FROM published.subscriptions
			WHERE offering = $1 AND NOT terminated AND (home, id) > ($2, $3) ORDER BY home, id LIMIT $4`,
			offering, last.Home, last.ID, pageSize)
		if err != nil {
			return out, err
		}
		var accounts []string
		for _, last = range page {
			if !seen[last.Account] {
				seen[last.Account], accounts = true, append(accounts, last.Account)
			}
		}
		found, err := known.tooSmall(ctx, tx, env, accounts)
		if err != nil {
			return out, err
		}
		out.Count += len(found)
		out.Accounts = append(out.Accounts, found[:min(len(found), max(most-len(out.Accounts), 0))]...)
		if len(page) < pageSize {
			return out, nil
		}
	}
	out.Partial = true
	return out, nil
}

// tooSmall returns those of the accounts whose fixed limit is too small, by id.
func (p plans) tooSmall(ctx context.Context, tx store.Tx, env *feature.Env, accounts []string) (out []Account, _ error) {
	if len(accounts) == 0 {
		return nil, nil
	}
	cash, err := buckets.Read(ctx, env.DB.Buckets(tx), db.Column(accounts, buckets.CashID))
	if err != nil {
		return nil, fmt.Errorf("read credit limits: %w", err)
	}
	limits := map[string]money.Amount{}
	for i := range cash {
		if Fixed(cash[i].Terms) {
			limits[cash[i].Account] = money.Amount(cash[i].Terms.Limit)
		}
	}
	fixed := slices.Sorted(maps.Keys(limits))
	needed, err := p.ofAccounts(ctx, tx, env, fixed, "")
	for _, id := range fixed {
		if needed[id] > limits[id] {
			out = append(out, Account{ID: id, Limit: limits[id], Needed: needed[id]})
		}
	}
	return out, err
}
