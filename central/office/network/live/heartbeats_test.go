package live

import (
	"testing"
	"time"

	"meridian/central/core/regions"
	"meridian/replication/link"
)

func TestOnlyTheRealClockMakesASilence(t *testing.T) {
	start := time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
	business := start
	beats := &heartbeats{now: func() time.Time { return business }, regions: map[string]heard{}}
	beat := func(second int, mode string) comeback {
		beats.note("north", regions.Report{Health: link.Health{Mode: mode}, At: start.Add(time.Duration(second) * time.Second)})
		return beats.all()["north"].back
	}
	first := beat(0, "connected")
	business = start.AddDate(0, 1, 0) // a sandbox's clock jumps
	if got := beat(14, "connected"); got != first {
		t.Errorf("14 seconds count as a silence: %+v", got)
	}
	want := comeback{before: start.Add(14 * time.Second), at: start.Add(29 * time.Second), businessAt: business, noticed: true}
	if got := beat(29, "isolated"); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := beat(30, "connected"); got != want {
		t.Errorf("the next heartbeat changed it to %+v", got)
	}
}
