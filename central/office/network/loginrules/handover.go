package loginrules

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// HandedOver tells the regions when a subscription got its login from another holder, so that they refuse the
// certificates of earlier holders. Only the first call for a subscription has an effect.
func HandedOver(ctx context.Context, env *feature.Env, tx store.Tx, subscription string, at time.Time) error {
	ref := regionsettings.Ref{Kind: loginrule.KindHandover, Key: subscription}
	known, err := regionsettings.Get[int64](ctx, tx, ref)
	if err != nil || known != nil {
		return err
	}
	return regionsettings.Put(ctx, env, tx, ref, at.Unix())
}
