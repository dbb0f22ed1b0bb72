package gcgoal

import "testing"

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		mib  uint64
		want int
	}{{0, 1000}, {10, 1000}, {128, 400}, {512, 100}, {1024, 50}, {1200, 50}} {
		if got := Percent(c.mib << 20); got != c.want {
			t.Errorf("%d MiB live: %d per cent, want %d", c.mib, got, c.want)
		}
	}
}

// What is used is not beyond the goal that is set, nor close to it.
func TestGoalIsNotLoweredToWhatIsUsed(t *testing.T) {
	for _, c := range []struct {
		percent          int
		liveMiB, usedMiB uint64
		want             int
	}{
		{1000, 512, 600, 100},  // the goal is 1024 MiB
		{1000, 512, 1000, 144}, // 1250 MiB
		{1000, 512, 5000, 1000},
		{100, 512, 1000, 100}, // as it was: the next collection is near, and right
		{50, 512, 800, 100},
	} {
		if got := next(c.percent, c.liveMiB<<20, c.usedMiB<<20); got != c.want {
			t.Errorf("%d per cent, %d of %d MiB live: %d per cent, want %d", c.percent, c.liveMiB, c.usedMiB, got, c.want)
		}
	}
}
