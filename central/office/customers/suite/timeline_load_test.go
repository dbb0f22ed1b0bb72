package suite_test

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/testkit"
)

func TestTheTimelineLoadsABatchInAsManyStatementsAsOneService(t *testing.T) {
	c := &warningWorld{World: testkit.Shared(t)}
	var ids []string
	for n := range 6 {
		name := fmt.Sprint("timeline-batch-", n)
		c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, name, "30.00", "50Mbit", ""), nil)
		ids = append(ids, c.subscriber(name, name, "100").Subscription)
	}
	statements := func(ids []string) int64 {
		var m cockroach.Meter
		err := c.Env.DB.View(cockroach.WithMeter(t.Context(), &m), "test", func(ctx context.Context, tx store.Tx) error {
			subs, err := c.Env.DB.Accounts(tx).Subscriptions(ctx, ids)
			if err != nil {
				return err
			}
			lines, err := timeline.Load(ctx, tx, c.Env, subs)
			if len(lines) != len(ids) {
				t.Errorf("%d lines for %d services", len(lines), len(ids))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return m.Statements.Load()
	}
	if one, all := statements(ids[:1]), statements(ids); one == 0 || all != one {
		t.Errorf("one service takes %d statements, and %d take %d", one, len(ids), all)
	}
}
