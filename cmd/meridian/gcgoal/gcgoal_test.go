package gcgoal

import "testing"

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		mib  uint64
		want int
	}{{0, 1000}, {10, 1000}, {64, 400}, {256, 100}, {512, 50}, {1200, 50}} {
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
		{1000, 256, 300, 100}, // the goal is 512 MiB
		{1000, 256, 500, 144}, // 625 MiB
		{1000, 256, 2500, 1000},
		{100, 256, 500, 100}, // as it was: the next collection is near, and right
		{50, 256, 400, 100},
	} {
		if got := next(c.percent, c.liveMiB<<20, c.usedMiB<<20); got != c.want {
			t.Errorf("%d per cent, %d of %d MiB live: %d per cent, want %d", c.percent, c.liveMiB, c.usedMiB, got, c.want)
		}
	}
}
