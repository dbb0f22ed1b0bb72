package network

import (
	"context"
	"fmt"
	"strings"
	"time"

	"meridian/central/access"
	"meridian/ops/alarm"
)

// awayAfter is how long a region is silent before the alarm. A server also waits that long after its start.
const awayAfter = 10 * time.Minute

// watchAway adds the alarm for the loss of a whole region, which none of its nodes can report.
func (s service) watchAway() {
	started := s.Wall()
	s.Alarm(alarm.Definition{Name: "region_away", Severity: alarm.Warning,
		Means: "A region has not been connected to the centre for ten minutes."}, func(ctx context.Context) error {
		if s.Sandbox != nil || s.Wall().Sub(started) < awayAfter {
			return nil
		}
		states, _ := s.states(ctx, access.Principal{}, "") // the database has its own alarms
		var away []string
		for _, r := range states {
			if r.State == Offline && r.silence() >= awayAfter {
				away = append(away, r.Name)
			}
		}
		if len(away) == 0 {
			return nil
		}
		return fmt.Errorf("not connected: %s", strings.Join(away, ", "))
	})
}
