package suite_test

import (
	"context"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/loginrule"
)

// The nodes refuse certificates that are older than the setting. edge/aaa tests that.
func TestRegionsLearnOfAHandover(t *testing.T) {
	c := testkit.Start(t)
	answerQueries(t, c, "north", journal.SessionKey{})
	old, heir := c.Subscriber("Ann", "ann", "north", "100"), c.Subscriber("Bob", "bob", "north", "100")
	before := time.Now().Unix()
	var made struct{ Subscription string }
	c.Post("/v1/service-changes",
		object{"process": "handover", "subscription": old.Subscription, "customer": heir.Customer, "password": "another"}, &made)
	after := time.Now().Unix()

	ref := regionsettings.Ref{Kind: loginrule.KindHandover, Key: made.Subscription}
	known := func() bool {
		var all []regionsettings.Item[int64]
		c.Tx(func(ctx context.Context, tx store.Tx) (err error) {
			all, err = regionsettings.List[int64](ctx, tx, loginrule.KindHandover)
			return err
		})
		return len(all) == 1 && all[0].Ref == ref && before <= all[0].Value && all[0].Value <= after
	}
	c.Equal("the handover is known", known(), true)

	c.Tx(func(ctx context.Context, tx store.Tx) error { return regionsettings.Delete(ctx, c.Env, tx, ref) })
	c.Upgrade("sales.handovers")
	c.Equal("the handover of an earlier release is known", known(), true)
}
