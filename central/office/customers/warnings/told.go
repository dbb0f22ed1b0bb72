package warnings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/tariff"
)

// Told reports whether a customer knows the prices of a version, after an earlier one was announced to them at an
// instant. They do if it costs no more than that one, or than a version of which a price notice has told them since.
func Told(ctx context.Context, tx store.Tx, env *feature.Env, customer, subscription string,
	announced uint32, at time.Time, version *tariff.Offering) (bool, error) {
	if version.Version == announced {
		return true, nil
	}
	notices, err := events.Since(ctx, tx, []string{customer}, at, PriceChanged)
	if err != nil {
		return false, err
	}
	notified := slices.ContainsFunc(notices, func(e events.Event) bool {
		return e.Subscription == subscription && e.Data["offering"] == version.ID
	})
	count := max(int(version.Version)-int(announced), 0) + 1
	known, err := env.DB.Catalog(tx).Versions(ctx, version.ID, announced-1, count)
	if err != nil {
		return false, fmt.Errorf("read the versions of offering %s: %w", version.ID, err)
	}
	for i := range known {
		o := &known[i].Offering
		if Rises(o, version) {
			continue
		}
		if o.Version == announced {
			return true, nil
		}
		notice, err := ReadPriceNotice(ctx, tx, env, o.ID, o.Version)
		if err != nil {
			return false, err
		}
		if notified && notice.State != NoticeNotSent {
			return true, nil
		}
	}
	return false, nil
}
