package loginrules

import (
	"cmp"
	"context"
	"fmt"
	"reflect"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// nasMoved completes the settings that a NAS has taken to its new region.
func (s service) nasMoved(ctx context.Context, tx store.Tx, m accounts.NASMove) error {
	if m.Left {
		return nil
	}
	if err := s.keepRules(ctx, tx, m); err != nil {
		return err
	}
	ref := securityRef(accounts.NAS{ID: m.NAS, Region: m.To})
	security, err := regionsettings.Get[loginrule.Security](ctx, tx, ref)
	if err != nil || security == nil || len(security.OldSecret) == 0 {
		return err
	}
	security.OldSecret, err = s.Core.Accounts.Sealer.Reseal(m.From, m.To, security.OldSecret, []byte(loginrule.SecretAAD(m.NAS)))
	if err != nil {
		return fmt.Errorf("seal the old secret of NAS %s for region %s: %w", m.NAS, m.To, err)
	}
	return regionsettings.Put(ctx, s.Env, tx, ref, security)
}

// keepRules makes the old region's rules the NAS's own, if it has none and the new region's differ.
func (s service) keepRules(ctx context.Context, tx store.Tx, m accounts.NASMove) error {
	own, err := regionsettings.Get[loginrule.Rules](ctx, tx, rulesRef(m.To, m.NAS))
	if err != nil || own != nil {
		return err
	}
	old, err := regionsettings.Get[loginrule.Rules](ctx, tx, rulesRef(m.From, ""))
	if err != nil {
		return err
	}
	next, err := regionsettings.Get[loginrule.Rules](ctx, tx, rulesRef(m.To, ""))
	if err != nil || reflect.DeepEqual(old, next) {
		return err
	}
	return regionsettings.Put(ctx, s.Env, tx, rulesRef(m.To, m.NAS), cmp.Or(old, &loginrule.Rules{}))
}

// CopyAliases gives a subscription the aliases of its home in another region too. It is a fault if one is taken there.
func CopyAliases(ctx context.Context, env *feature.Env, tx store.Tx, sub *accounts.Subscription, to string) error {
	all, err := readSettings(ctx, tx, sub.ID)
	for _, x := range all {
		if err == nil && x.Kind == loginrule.KindAlias && x.Region == sub.Home {
			err = SetAlias(ctx, env, tx, to, x.Key, sub.ID)
		}
	}
	return err
}
