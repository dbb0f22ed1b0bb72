package partners

import (
	"context"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/ops/alarm"
)

// failingAfter is how long a viewer's state may fail to arrive before the alarm is raised.
const failingAfter = 15 * time.Minute

// failingPlatforms finds the platforms that have failed since $1, and have not taken a state that was wanted before $1.
// Failures are retried more often than that, so a platform that works costs no look at its viewers.
const failingPlatforms = `SELECT p.name FROM partner_platforms AS p WHERE p.id > '' AND p.driver = 'http' AND NOT p.paused AND p.failed_at > $1
	AND EXISTS (SELECT 1 FROM partner_viewers WHERE platform = p.id AND next_at IS NOT NULL AND error <> '' AND changed_at <= $1)`

func (s *service) watchFailures() {
	since := func() []any { return []any{s.Now().Add(-failingAfter)} }
	s.AlarmWhen(alarm.Definition{Name: "partner_failing", Severity: alarm.Warning,
		Means: "A partner's platform has not confirmed a viewer's state for 15 minutes. Its services are not switched on or off, and orders wait."},
		feature.Probe{Args: since, Due: []string{failingPlatforms}}, func(ctx context.Context) error {
			names, _ := store.Read(ctx, s.DB, "partners.failing", func(ctx context.Context, tx store.Tx) ([]string, error) { // the database has its own alarms
				return db.Values[string](ctx, tx, "find failing platforms", failingPlatforms+` ORDER BY p.name`, since()...)
			})
			if len(names) == 0 {
				return nil
			}
			return fmt.Errorf("deliveries to %s keep failing: see the error under Settings, Partner platforms", strings.Join(names, ", "))
		})
}
