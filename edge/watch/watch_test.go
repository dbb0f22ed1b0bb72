package watch

import (
	"fmt"
	"testing"
	"time"

	"meridian/edge/activity"
)

func TestTrend(t *testing.T) {
	for name, c := range map[string]struct {
		at   func(minute int) int
		want string
	}{
		"steady growth":        {func(m int) int { return 5 * m }, "1h50m0s true"},
		"growth with sawtooth": {func(m int) int { return 5*m + m%5*50 }, "1h50m0s true"},
		"above the limit":      {func(int) int { return 1001 }, "0s true"},
		"slow growth":          {func(m int) int { return m }, "0s false"},
		"sawtooth":             {func(m int) int { return m % 30 * 30 }, "0s false"},
		"one step":             {func(m int) int { return m / 60 * 900 }, "0s false"},
		"spike":                {func(m int) int { return m / 85 * 5000 }, "0s false"},
	} {
		var trend Trend
		for m := range 90 {
			trend.Add(float64(c.at(m)))
		}
		if in, ok := trend.Reaches(1000, 12*time.Hour); fmt.Sprint(in.Round(time.Minute), ok) != c.want {
			t.Errorf("%s: %v %v, want %s", name, in, ok, c.want)
		}
	}
}

func TestSurge(t *testing.T) {
	var s Surge
	for _, step := range []struct {
		name                       string
		before, rejected, accepted uint64
		want                       bool
	}{
		{"debtors who always redial", 500, 600, 10, false},
		{"too few", 1, 99, 0, false},
		{"everybody reconnects", 10, 500, 20000, false},
		{"surge", 10, 500, 100, true},
		{"it lasts", 500, 500, 100, true},
		{"it ends", 500, 20, 100, false},
	} {
		if got := s.Look([]activity.Counts{{}, {Rejected: step.before}, {Rejected: step.rejected, Accepted: step.accepted}}, 100); got != step.want {
			t.Errorf("%s: %v", step.name, got)
		}
	}
}

func TestSilence(t *testing.T) {
	var s Silence
	for _, step := range []struct{ now, heard, sessions, want int }{
		{20, 0, 0, 0}, {30, 20, 1, 0}, {40, 20, 1, 1}, {90, 20, 0, 1}, {95, 94, 0, 0}, {120, 94, 1, 1}, {1600, 94, 0, 0},
	} {
		nas := activity.NAS{ID: "bng", Sessions: step.sessions, NASCounts: activity.NASCounts{LastHeard: time.Unix(int64(step.heard)*60, 0)}}
		if got := s.Look([]activity.NAS{nas}, time.Unix(int64(step.now)*60, 0), 15*time.Minute); len(got) != step.want {
			t.Errorf("%+v: %v", step, got)
		}
	}
}
