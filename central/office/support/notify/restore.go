package notify

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
)

// The jobs that turn one event, or many, into messages.
const eventJob, batchJob = "notify.event", "notify.events"

// holdAfterRestore stops the queue. SendSecret is not held: its codes are new, and somebody waits for them.
func (s *Service) holdAfterRestore() {
	const waiting = `channel IN ('email', 'sms', 'telegram') AND state = 'queued'`
	s.env.Holds.Add(hold.Kind{Name: hold.Messages, Jobs: []string{eventJob, batchJob},
		Waiting: func(ctx context.Context, tx store.Tx, _ time.Time) (int64, error) {
			return db.Value[int64](ctx, tx, "count waiting messages", `SELECT count(*) FROM notifications WHERE `+waiting)
		},
		Discard: func(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error) {
			events, err := s.env.Jobs.Discard(ctx, tx, eventJob, restoredAt)
			if err != nil {
				return 0, err
			}
			batches, err := s.env.Jobs.Discard(ctx, tx, batchJob, restoredAt)
			if err != nil {
				return 0, err
			}
			n, err := db.Exec(ctx, tx, "discard messages", `UPDATE notifications SET state = 'skipped', reason = $2, sending = false, finished_at = $3
				WHERE `+waiting+` AND created_at <= $1`, restoredAt, Cancelled, s.env.Now())
			return events + batches + n, err
		}})
}
