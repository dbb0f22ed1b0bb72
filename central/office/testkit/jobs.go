package testkit

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/kit/jobs"
)

// RunJob runs a job of a kind that takes no arguments, and waits until all of that kind are done.
func (w *World) RunJob(kind string) {
	w.T.Helper()
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := w.Env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: kind})
		return err
	})
	w.Await(kind+" is done", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = $1 AND state <> 'done'`, kind) == 0
	})
}

// Upgrade runs upgrade steps again, for a test that has changed rows to those of an earlier release.
func (w *World) Upgrade(steps ...string) {
	w.T.Helper()
	w.RunJob("upgrade.steps")
	w.Exec(`DELETE FROM upgrade_steps WHERE name = ANY($1::TEXT[])`, steps)
	w.RunJob("upgrade.steps")
	w.Equal("the finished steps", w.Number(`SELECT count(*) FROM upgrade_steps WHERE name = ANY($1::TEXT[]) AND finished`, steps),
		len(steps))
}
