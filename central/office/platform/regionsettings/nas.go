package regionsettings

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
)

// OfNAS declares that a kind has a setting for each NAS, which is deleted when the NAS is removed. key returns its key;
// if key is nil, that is the NAS's id. Call it when the feature registers.
func OfNAS(env *feature.Env, kind feed.SettingKind, key func(nas string) string) {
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
