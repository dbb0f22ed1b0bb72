package care

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
)

// NotRefundedUntil returns the end of the last paid period that runs at an instant and is not refunded: its fee has no
// refund rule, or another billing system or holder has paid it. It returns the zero time if there is none.
func NotRefundedUntil(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.Subscription, at time.Time,
) (time.Time, error) {
	running := *sub
	running.Terminated = false
	line, err := timeline.LoadOne(ctx, tx, env, &running)
	if err != nil {
		return time.Time{}, err
	}
	until, err := line.KeptUntil(at.Unix())
	if err != nil {
		return time.Time{}, err
	}
	elsewhere, err := timeline.RunningElsewhere(ctx, tx, env, sub, at)
	for _, p := range elsewhere {
		until = max(until, p.Stop.Unix())
	}
	return unix(until), err
}
