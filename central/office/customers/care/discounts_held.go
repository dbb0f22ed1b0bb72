package care

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/giveaway"
)

// dueHeld lists the services whose held discount begins by $2.
const dueHeld = `SELECT subscription FROM ` + giveaway.Held + ` AS h WHERE begins <= $2`

// watchHeldDiscounts ends a disabled user's discounts shortly before they begin. Adopting one means giving it again.
func (s *service) watchHeldDiscounts() {
	window := func() []any { return []any{s.Now(), s.Now().Add(giveaway.Grace)} }
	withdraw := func(ctx context.Context, tx store.Tx) (more bool, _ error) {
		ids, err := db.Values[string](ctx, tx, "find held discounts", dueHeld+` ORDER BY begins LIMIT 1`, window()...)
		if len(ids) == 0 {
			return false, err
		}
		x, err := s.readDiscounted(ctx, tx, ids[0])
		if err != nil {
			return false, err
		}
		return true, s.endLive(ctx, tx, &x)
	}
	loop.Start(s.Env, loop.Loop{Name: "withdraw held discounts", Every: 5 * time.Second, FirstOnly: true,
		When: feature.Probe{Due: []string{dueHeld}, Args: window}, Next: s.nextHeld,
		Step: loop.Drain(func(ctx context.Context) (bool, error) { return store.Run(ctx, s.DB, "care.held", withdraw) })})
}

func (s *service) nextHeld(ctx context.Context, tx store.Tx) (time.Time, error) {
	first, err := db.Value[*time.Time](ctx, tx, "find the next held discount",
		`SELECT min(begins) FROM `+giveaway.Held+` AS h`, s.Now())
	if first == nil {
		return time.Time{}, err
	}
	return first.Add(-giveaway.Grace), nil
}
