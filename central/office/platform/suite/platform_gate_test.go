package suite_test

import (
	"context"
	"slices"
	"testing"

	"meridian/central/base/store"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
)

func TestAGatedConsumerGetsEventsOnlyWhileItsConditionHolds(t *testing.T) {
	c := testkit.Shared(t)
	log := events.New(jobs.New(jobs.DefaultConfig(), c.Env.Jobs.Deps))
	const gate = `EXISTS (SELECT 1 FROM customers WHERE id = 'gate')`
	var followed []string
	log.ConsumeIf("gated", []events.Kind{"a.b"}, gate, func(context.Context, store.Tx, events.Event) error { return nil })
	log.Follow(gate, func(_ context.Context, tx store.Tx, list []events.Event) error {
		tx.AfterCommit(func() { followed = append(followed, list[0].ID) })
		return nil
	})
	emit := func(id string, kind events.Kind) {
		c.Tx(func(ctx context.Context, tx store.Tx) error {
			return log.Emit(ctx, tx, events.Event{ID: id, Kind: kind, Customer: "c"})
		})
	}
	emit("before", "a.b")
	c.Post("/v1/customers", `{"id":"gate","kind":"company","name":"Gate"}`, nil)
	emit("after", "a.b")
	emit("other", "a.c")
	got := c.Texts(`SELECT id FROM jobs WHERE kind = 'gated' UNION ALL SELECT id FROM events WHERE customer = 'c' ORDER BY id`)
	if !slices.Equal(got, []string{"after", "before", "gated@after", "other"}) || !slices.Equal(followed, []string{"after", "other"}) {
		t.Errorf("jobs and events %v, followed %v", got, followed)
	}
}
