package edge

import (
	"strings"
	"testing"
	"time"

	"meridian/edge/activity"
)

func TestARouterThatStopsFetchingItsListIsNamed(t *testing.T) {
	var w earlyWatch
	start := time.Unix(1_800_000_000, 0)
	for minute, want := range []string{"", "", "", "", "", "", "never", "never", "never, stops"} {
		now := start.Add(time.Duration(minute) * time.Minute)
		nodes := []nodeTraffic{{NAS: map[string]activity.NASCounts{"works": {ListFetched: now}}}}
		if minute <= 2 { // then the node that it used restarts
			nodes = append(nodes, nodeTraffic{NAS: map[string]activity.NASCounts{"stops": {ListFetched: now}}})
		}
		err := w.listsOverdue([]string{"never", "stops", "works"}, nodes, now)
		if (err == nil) != (want == "") || err != nil && !strings.HasSuffix(err.Error(), ": "+want) {
			t.Errorf("minute %d: %v, want %q", minute, err, want)
		}
	}
}
