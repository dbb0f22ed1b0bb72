package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
)

// loginRef is a subscription's login.
const loginRef Kind = "login"

// Ref is an object that a request names.
type Ref struct {
	Field string `json:"field"`
	Kind  Kind   `json:"kind"`
	ID    string `json:"id"`
}

// Outside reports whether the object with an id exists, and is outside some regions.
type Outside func(ctx context.Context, tx store.Tx, id string, regions []string) (bool, error)

// CheckScope refuses objects that are in none of a limited user's regions, which includes those that have no region.
// An object that does not exist passes, so that its handler reports it.
func (a *API) CheckScope(ctx context.Context, tx store.Tx, user access.Principal, refs ...Ref) error {
	if !user.Limited() {
		return nil
	}
	seen := map[Ref]bool{}
	for _, ref := range refs {
		if seen[ref] {
			continue
		}
		seen[ref] = true
		outside, err := a.outside(ctx, tx, user, ref)
		if err != nil {
			return fmt.Errorf("find the region of a %s: %w", ref.Kind, err)
		}
		if outside {
			return fault.New(fault.Forbidden, ref.Field, ref.ID, "the "+string(ref.Kind)+" is outside your regions",
				"you work in "+strings.Join(user.Regions, ", ")+": ask a colleague of that region")
		}
	}
	return nil
}

func (a *API) outside(ctx context.Context, tx store.Tx, user access.Principal, ref Ref) (bool, error) {
	switch ref.Kind {
	case CustomerRef:
		return a.CustomerOutside(ctx, tx, ref.ID, user.Regions)
	case AccountRef, OrderRef, PaymentRef, EntryRef:
		account, err := a.accountOfRef(ctx, tx, ref.Kind, ref.ID)
		switch {
		case err != nil:
			return false, err
		case account != "":
			return a.AccountOutside(ctx, tx, account, user.Regions)
		}
		// An entry may have no account, such as one of a promotion's budget.
		return ref.Kind == EntryRef && !user.InRegion(regionInEntryID(ref.ID)), nil
	default:
		regions, err := a.regionsOf(ctx, tx, ref.Kind, ref.ID)
		return len(regions) > 0 && !slices.ContainsFunc(regions, user.InRegion), err
	}
}

// regionsOf returns the regions of an object that names its own. It returns none if the object does not exist.
func (a *API) regionsOf(ctx context.Context, tx store.Tx, kind Kind, id string) ([]string, error) {
	rows := a.AccountRows(tx)
	homes := func(subs []accounts.Subscription, err error) ([]string, error) {
		return mapped(subs, func(s accounts.Subscription) string { return s.Home }), err
	}
	switch kind {
	case RegionRef:
		return []string{id}, nil
	case NASRef:
		found, err := rows.RegisteredNAS(ctx, id)
		if err == nil && len(found) == 0 {
			found, err = rows.RemovedNAS(ctx, id)
		}
		return mapped(found, func(n accounts.NAS) string { return n.Region }), err
	case SubscriptionRef:
		return homes(rows.Subscriptions(ctx, []string{id}))
	case loginRef:
		if a.Directory == nil {
			return nil, errNoLists
		}
		return homes(a.Directory(tx).ListSubscriptions(ctx, accounts.SubscriptionFilter{Login: id}, accounts.Page{Limit: 1}))
	default:
		return nil, fmt.Errorf("unknown kind %q", kind)
	}
}

// regionInEntryID returns "" for an entry of the centre.
func regionInEntryID(id string) string {
	parts := strings.Split(id, "/")
	if len(parts) > 3 && (parts[0] == "entry" || parts[0] == "correction") {
		return parts[1]
	}
	if len(parts) == 3 && parts[0] != "claim" {
		return parts[0]
	}
	return ""
}

// accountOfRef returns the account of an object, or "" if it has none or does not exist.
func (a *API) accountOfRef(ctx context.Context, tx store.Tx, kind Kind, id string) (string, error) {
	switch kind {
	case AccountRef:
		return id, nil
	case SubscriptionRef:
		found, err := a.AccountRows(tx).Subscriptions(ctx, []string{id})
		if len(found) == 0 {
			return "", err
		}
		return found[0].Account, err
	case OrderRef:
		found, err := a.OrderRows(tx).Get(ctx, []string{id})
		if len(found) == 0 {
			return "", err
		}
		return found[0].Account, err
	case PaymentRef:
		found, err := a.Explain.Payments(tx).Get(ctx, id)
		if len(found) == 0 {
			return "", err
		}
		return found[0].Account, err
	case EntryRef:
		account, err := a.Explain.AccountTx(ctx, tx, id)
		if errors.Is(err, store.ErrNotFound) || fault.Is(err, fault.NotFound) {
			return "", nil
		}
		return account, err
	default:
		return "", nil
	}
}

// inRegions keeps the items of a user's regions.
func inRegions[T any](user access.Principal, items []T, region func(T) string) []T {
	return slices.DeleteFunc(items, func(item T) bool { return !user.InRegion(region(item)) })
}

// userOf returns the user of a request that has passed the pipeline.
func userOf(ctx context.Context) access.Principal {
	user, _ := access.PrincipalFrom(ctx)
	return user
}

// listNAS reads a page of the NAS in a region or, if that is empty, in all of the user's regions.
func (a *API) listNAS(ctx context.Context, region, after string, limit int) (all []accounts.NAS, err error) {
	user := userOf(ctx)
	if region != "" || !user.Limited() {
		return a.Accounts.ListNAS(ctx, region, after, limit)
	}
	for _, region := range user.Regions {
		page, err := a.Accounts.ListNAS(ctx, region, after, limit)
		if err != nil {
			return nil, err
		}
		all = append(all, page...)
	}
	slices.SortFunc(all, func(x, y accounts.NAS) int { return strings.Compare(x.ID, y.ID) })
	return all[:min(limit, len(all))], nil
}

// CheckRegions refuses names of regions that do not exist.
func (a *API) CheckRegions(ctx context.Context, tx store.Tx, field string, names []string) error {
	const most = 200
	if len(names) > most {
		return fault.Bad(field, "", "the list is too long", fmt.Sprintf("name at most %d regions, or none for all", most))
	}
	for _, name := range names {
		if _, err := a.Registry.GetTx(ctx, tx, field, name); err != nil {
			return err
		}
	}
	return nil
}
