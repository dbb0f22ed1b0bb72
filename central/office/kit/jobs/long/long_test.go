package long

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestEveryWaitsForTheWarmUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		period, midnight := Every(24*time.Hour), time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
		for _, want := range []time.Time{{}, midnight} {
			if start, _ := period(midnight.Add(time.Hour)); !start.Equal(want) {
				t.Errorf("the period starts at %s, want %s", start, want)
			}
			time.Sleep(warmUp)
		}
	})
}
