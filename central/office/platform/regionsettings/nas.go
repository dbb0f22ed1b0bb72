package regionsettings

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
)

// OfNAS declares that a kind has a setting for each NAS, which moves with the NAS and is deleted when that is removed.
// key returns its key; if key is nil, that is the NAS's id. Call it when the feature registers.
func OfNAS(env *feature.Env, kind feed.SettingKind, key func(nas string) string) {
	MovesWithNAS(env, kind, key)
	env.Core.Accounts.WatchNAS(func(ctx context.Context, tx store.Tx, before, after accounts.NAS) error {
		if !after.Removed {
			return nil
		}
		ref := Ref{Kind: kind, Key: before.ID}
		if key != nil {
			ref.Key = key(before.ID)
		}
		if err := Delete(ctx, env, tx, ref); err != nil {
			return err
		}
		ref.Region = before.Region
		return Delete(ctx, env, tx, ref)
	})
}

// MovesWithNAS has a region's setting for a NAS follow that NAS to another region. key is as for OfNAS.
func MovesWithNAS(env *feature.Env, kind feed.SettingKind, key func(nas string) string) {
	env.Core.Accounts.WatchNASMoves(func(ctx context.Context, tx store.Tx, m accounts.NASMove) error {
		ref := Ref{Kind: kind, Region: m.From, Key: m.NAS}
		if key != nil {
			ref.Key = key(m.NAS)
		}
		if m.Left {
			return Delete(ctx, env, tx, ref)
		}
		old, err := load(ctx, tx, ref)
		if err != nil || old.Value == "" {
			return err
		}
		ref.Region = m.To
		return save(ctx, env, tx, ref, old.Value, 0)
	})
}
