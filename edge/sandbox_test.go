package edge

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/internal/process/clockfile"
)

func sandboxClock(t *testing.T, start time.Time) *clockfile.Clock {
	t.Helper()
	path := filepath.Join(t.TempDir(), "clock")
	if err := clockfile.Create(path, start); err != nil {
		t.Fatal(err)
	}
	clock, err := clockfile.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = clock.Close() })
	return clock
}

func TestACutOffRegionRenewsThroughAJumpOfItsSandbox(t *testing.T) {
	start := time.Date(2025, time.June, 1, 10, 0, 0, 0, time.UTC)
	clock := sandboxClock(t, start)
	r := bareRegion(t, 1)
	r.cfgs[0].Sandbox = clock
	r.begin()
	r.feedFlatRate()
	r.until("the first period is paid", func() bool { return r.paidUntil() != 0 })
	first := r.paidUntil()

	if err := clock.Hold(start.Add(361 * day)); err != nil {
		t.Fatal(err)
	}
	r.until("twelve more periods are paid", func() bool {
		return r.time().Unix() == clock.Now().Unix() && r.paidUntil() == first+12*30*86400
	})

	r.stop(0)
	r.cfgs[0].Sandbox = nil
	if _, err := r.open(0); !strings.Contains(fmt.Sprint(err), "belongs to a sandbox") {
		t.Errorf("a sandbox's data opens as production: %v", err)
	}
}

func TestProductionDataRefusesASandboxsClock(t *testing.T) {
	r := newRegion(t, 1)
	r.stop(0)
	r.cfgs[0].Sandbox = sandboxClock(t, time.Now())
	if _, err := r.open(0); !strings.Contains(fmt.Sprint(err), "holds production data") {
		t.Errorf("production data opens with a sandbox's clock: %v", err)
	}
}
