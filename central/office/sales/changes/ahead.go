package changes

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/sales/mass/placed"
)

// When many plan changes are due together, they go to their regions early, and the regions wait for the time. A region
// cannot take a command back, so the centre keeps each for as long as it can still send the rest on time.
const (
	sentOnTime = 1000                  // plan changes that need not go early
	sendPace   = 20 * time.Millisecond // is allowed for each, about four times what it takes on two cores
	sendSpare  = 5 * time.Minute
	ahead      = 3 * time.Hour // none goes earlier
)

// crowded finds a plan change if more than sentOnTime are due until $1.
const crowded = `SELECT id FROM (SELECT id FROM sales_orders WHERE state = 'open' AND scheduled_at <= $1
	AND process = 'plan_change' ORDER BY scheduled_at LIMIT 1 OFFSET 1000) AS due`

// dueTogether counts the plan changes of one instant.
type dueTogether struct {
	ScheduledAt time.Time
	Orders      int64
}

// pressing returns the last instant whose plan changes must start to go now, or the zero time. due is sorted by time.
func pressing(due []dueTogether, now time.Time) (until time.Time) {
	var orders int64
	for _, d := range due {
		orders += d.Orders
		needed := sendSpare + time.Duration(orders)*sendPace
		if orders > sentOnTime && d.ScheduledAt.Sub(now) <= needed {
			until = d.ScheduledAt
		}
	}
	return until
}

// sendAhead sends some of the plan changes that can wait no longer. It leaves those that wait for add-ons.
func (s *service) sendAhead(ctx context.Context) error {
	due, err := store.Read(ctx, s.DB, "sales.ahead", func(ctx context.Context, tx store.Tx) ([]dueTogether, error) {
		return db.Rows[dueTogether](ctx, tx, "count the coming plan changes", `SELECT scheduled_at, count(*) AS orders
			FROM sales_orders WHERE state = 'open' AND scheduled_at <= $1 AND process = 'plan_change'
			GROUP BY scheduled_at ORDER BY scheduled_at`, s.Now().Add(ahead))
	})
	if err != nil {
		return err
	}
	until := pressing(due, s.Now())
	if until.IsZero() {
		return nil
	}
	const early = `SELECT id FROM sales_orders AS o WHERE state = 'open' AND scheduled_at <= $1 AND process = 'plan_change'
		AND (move::JSONB ->> 'waits') IS NULL AND NOT ` + placed.Withdrawn + ` ORDER BY scheduled_at LIMIT 2000 OFFSET 1000`
	return s.sendUntil(ctx, early, until)
}
