package runs

import (
	"context"
	"errors"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

func TestAFailedScheduleIsRepeatedWhileTheClockStands(t *testing.T) {
	now := time.Date(2028, time.November, 30, 23, 0, 0, 0, time.UTC)
	s := &Service{env: &feature.Env{}}
	s.env.Now = func() time.Time { return now }
	calls := 0
	step := s.scheduleEachMinute(func(context.Context) (string, error) {
		if calls++; calls == 1 {
			return "", store.ErrUnavailable
		}
		return "", nil
	})
	now = now.Add(time.Hour)
	for i, want := range []error{store.ErrUnavailable, nil, nil} {
		if err := step(t.Context()); !errors.Is(err, want) {
			t.Errorf("step %d returns %v, want %v", i+1, err, want)
		}
	}
	if calls != 2 {
		t.Errorf("%d calls in one minute, want the failed one and one more", calls)
	}
}
