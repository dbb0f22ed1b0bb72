// Package loginrules has the routes and pages of login rules, and of the identifiers, aliases and bindings of
// subscriptions. The regions apply them: see internal/pure/region/loginrule.
package loginrules

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// maxName is what a RADIUS attribute holds, in bytes.
const maxName = 253

// SetAlias makes alias a login of the subscription in one region, where it wins over another region's login of that
// name. It is a fault if the name belongs to another subscription of the region that is not terminated.
func SetAlias(ctx context.Context, env *feature.Env, tx store.Tx, region, alias, subscription string) error {
	if region == "" || alias == "" || len(alias) > maxName || strings.ContainsFunc(alias, unicode.IsControl) {
		return fault.Bad("value", alias, "not a login in a region", "name the region, and write 1 to 253 bytes without control characters")
	}
	shadowed, err := db.Values[string](ctx, tx, "login behind an alias",
		`SELECT id FROM published.subscriptions WHERE login = $1 AND (home = $2 OR moving_to = $2)
			AND id <> $3 AND NOT terminated`, alias, region, subscription)
	if err != nil {
		return err
	}
	if len(shadowed) > 0 {
		return fault.New(fault.Conflict, "value", alias, "another subscription of the region has this login", "choose another alias")
	}
	return give(ctx, env, tx, aliasRef(region, alias), alias, subscription)
}

// aliasesInUse is accounts.Deps.Aliases. It leaves out the alias that is its own subscription's login.
func aliasesInUse(ctx context.Context, tx store.Tx, names []string) ([]accounts.RegionLogin, error) {
	return db.Rows[accounts.RegionLogin](ctx, tx, "find aliases", `SELECT r.region, r.key AS login FROM region_settings AS r
		WHERE r.kind = $1 AND r.key = ANY($2::TEXT[]) AND (SELECT NOT s.terminated AND s.home = r.region AND s.login <> r.key
			FROM published.subscriptions AS s WHERE s.id = btrim(r.value, '"'))`, string(loginrule.KindAlias), names)
}

// RemoveAlias removes an alias, if it exists.
func RemoveAlias(ctx context.Context, env *feature.Env, tx store.Tx, region, alias string) error {
	return regionsettings.Delete(ctx, env, tx, aliasRef(region, alias))
}

func aliasRef(region, alias string) regionsettings.Ref {
	return regionsettings.Ref{Kind: loginrule.KindAlias, Region: region, Key: alias}
}

// give assigns an identifier or alias. One of a terminated subscription is free.
func give(ctx context.Context, env *feature.Env, tx store.Tx, ref regionsettings.Ref, value, subscription string) error {
	holder, err := regionsettings.Get[string](ctx, tx, ref)
	if err != nil || holder != nil && *holder == subscription {
		return err
	}
	if holder != nil {
		other, err := subscriptionOf(ctx, tx, *holder)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if err == nil && !other.Terminated {
			if user, ok := access.PrincipalFrom(ctx); ok && !user.InRegion(other.Home) {
				return fault.New(fault.Conflict, "value", value, "it belongs to a subscription of another region", "have it removed there first")
			}
			return fault.New(fault.Conflict, "value", value, "it belongs to subscription "+*holder, "remove it there first")
		}
	}
	return regionsettings.Put(ctx, env, tx, ref, subscription)
}

type subscription struct {
	ID, Account, Home, Login string
	Terminated               bool
}

func subscriptionOf(ctx context.Context, tx store.Tx, id string) (subscription, error) {
	return db.Row[subscription](ctx, tx, "subscription", `SELECT id, account, home, login, terminated FROM published.subscriptions WHERE id = $1`, id)
}

// namedSubscription is subscriptionOf for the id in a request's path.
func namedSubscription(ctx context.Context, tx store.Tx, id string) (subscription, error) {
	sub, err := subscriptionOf(ctx, tx, id)
	if errors.Is(err, store.ErrNotFound) {
		return sub, fault.Missing("id", id, "the subscription", "check the subscription id")
	}
	return sub, err
}

// BindMAC lets a subscription log in only from one MAC address, in any notation, whatever the rules of the NAS. An
// empty mac removes that. Either way the regions forget what they have learned.
func BindMAC(ctx context.Context, env *feature.Env, tx store.Tx, subscription, mac string) error {
	return setBinding(ctx, env, tx, subscription, loginrule.Binding{MAC: mac})
}

func bindingRef(subscription string) regionsettings.Ref {
	return regionsettings.Ref{Kind: loginrule.KindBinding, Key: subscription}
}

func setBinding(ctx context.Context, env *feature.Env, tx store.Tx, subscription string, b loginrule.Binding) error {
	if typed := b.MAC; typed != "" {
		if b.MAC = loginrule.ParseMAC(strings.TrimSpace(typed)); b.MAC == "" {
			return notMAC("mac", typed)
		}
	}
	old, err := regionsettings.Get[loginrule.Binding](ctx, tx, bindingRef(subscription))
	if err != nil {
		return err
	}
	if b.Reset = env.Now().UnixMilli(); old != nil { // by the clock, so that it also grows after a restore
		b.Reset = max(b.Reset, old.Reset+1)
	}
	return regionsettings.Put(ctx, env, tx, bindingRef(subscription), b)
}

func notMAC(field, value string) error {
	return fault.Bad(field, value, "not a MAC address", "write 12 hexadecimal digits, such as 02:00:5e:10:00:01")
}

// IgnoreCase switches on case-insensitive logins in a region's rules, and keeps the others. A NAS with rules of its
// own is not affected.
func IgnoreCase(ctx context.Context, env *feature.Env, tx store.Tx, region string) error {
	rules, err := regionsettings.Get[loginrule.Rules](ctx, tx, rulesRef(region, ""))
	if err != nil || rules != nil && rules.IgnoreCase {
		return err
	}
	if rules == nil {
		rules = &loginrule.Rules{}
	}
	rules.IgnoreCase = true
	return regionsettings.Put(ctx, env, tx, rulesRef(region, ""), rules)
}

func rulesRef(region, nas string) regionsettings.Ref {
	return regionsettings.Ref{Kind: loginrule.KindRules, Region: region, Key: loginrule.RulesKey(nas)}
}

// PassIdentifiers gives a subscription's identifiers of some types to the one that continues it. The others stay.
func PassIdentifiers(ctx context.Context, env *feature.Env, tx store.Tx, from, to string, types []string) error {
	_, list, err := identifiersOf(ctx, tx, from)
	if err != nil {
		return err
	}
	for _, id := range list {
		if !slices.Contains(types, id.Type) {
			continue
		}
		if err := regionsettings.Put(ctx, env, tx, identifierRef(id), to); err != nil {
			return err
		}
	}
	return env.ServicesChanged(ctx, tx, from, to)
}
