package live

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"meridian/central/core/access"
	"meridian/ops/alarm"
)

// awayAfter is how long a region is silent before the alarm. A server also waits that long after its start.
const awayAfter = 10 * time.Minute

// watchAway adds the alarm for the loss of a whole region, which none of its nodes can report.
func (s service) watchAway() {
	var mu sync.Mutex
	earliest := s.Wall().Add(awayAfter) // at which any region can be away
	s.Alarm(alarm.Definition{Name: "region_away", Severity: alarm.Warning,
		Means: "A region has not been connected to the centre for ten minutes."}, func(ctx context.Context) error {
		mu.Lock()
		defer mu.Unlock()
		now := s.Wall()
		if s.Sandbox != nil || now.Before(earliest) {
			return nil
		}
		states, err := s.states(ctx, access.Principal{}, "") // the database has its own alarms
		var away []string
		var longest time.Duration
		for _, r := range states {
			if r.State != Closed {
				longest = max(longest, r.silence())
			}
			if r.State == Offline && r.silence() >= awayAfter {
				away = append(away, r.Name)
			}
		}
		if err == nil {
			earliest = now.Add(awayAfter - longest - time.Second) // silence is in whole seconds
		}
		if len(away) == 0 {
			return nil
		}
		return fmt.Errorf("not connected: %s", strings.Join(away, ", "))
	})
}
