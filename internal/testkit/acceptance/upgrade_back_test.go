//go:build upgrade

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"meridian/edge/command"
)

// TestWayBack has a region try this build with its level held, and go back to the earlier release under traffic. That
// release starts from snapshots, logs, ledgers and checkpoints that this build wrote. The region is then upgraded
// again, and raised from the centre.
func TestWayBack(t *testing.T) {
	t.Parallel()
	u := beginUpgrade(t, network(114), earlierBuild(t), binary)
	lead, _ := u.leader()
	held := u.level(lead)
	if held == command.Level {
		t.Fatalf("the earlier release has level %d too, so there is nothing to hold", held)
	}
	raise := []string{"region", "raise-level", "--region", "north", "--level", fmt.Sprint(command.Level)}
	u.centre.stop(t, promised)
	u.startCentreOf(u.next)
	u.lists(func(n listedNode) bool { return n.Level == held })
	u.says(1, "upgrade every node first", raise...)

	u.centre.stop(t, promised) // the hold needs no centre
	for n := 1; n <= nodes; n++ {
		u.replace(n, u.next, fmt.Sprint("hold_level: ", held))
	}
	before := u.snapshots()
	u.startCentreOf(u.next)
	u.lists(reportsAll(held, held))
	eventually(t, 3*time.Minute, func() error {
		for n, now := range u.snapshots() {
			if now == before[n] {
				return fmt.Errorf("north-%d has written no snapshot", n+1)
			}
		}
		return nil
	})
	u.reaches(held)

	for n := 1; n <= nodes; n++ {
		u.replace(n, u.old, "")
		u.settles()
		u.alike(someUncut)
	}
	u.reaches(held)

	for n := 1; n <= nodes; n++ {
		u.replace(n, u.next, fmt.Sprint("hold_level: ", held))
	}
	u.lists(reportsAll(held, held))
	u.says(1, "never falls", "region", "raise-level", "--region", "north", "--level", "2")
	u.says(0, "north", raise...)
	u.reaches(command.Level)
	u.lists(reportsAll(command.Level, 0))
	u.says(0, "POST /v1/regions/raise-level", "api", "GET", "/v1/audit/search")
	u.settles()
	u.alike(someUncut)
	u.end()
}

// replace restarts a node as another build, with a hold or without, and with frequent snapshots.
func (u *upgrade) replace(n int, build, hold string) {
	u.t.Helper()
	u.says(0, "can be stopped", "edge", "prepare-stop", "--url", u.node(n, ""), "--wait", "1m")
	u.region[n-1].stop(u.t, promised)
	file := filepath.Join(u.dir, fmt.Sprintf("north-%d.yaml", n))
	text := regexp.MustCompile(`(?m)^(hold_level|snapshot_entries):.*$`).ReplaceAllString(readFile(u.t, file), "")
	if err := os.WriteFile(file, []byte(text+"\nsnapshot_entries: 16\n"+hold+"\n"), 0o600); err != nil {
		u.t.Fatal(err)
	}
	u.runs(n, build)
	u.follows(n)
	u.goesOn(u.acks)
}

// snapshots names each node's complete snapshots.
func (u *upgrade) snapshots() (names [nodes]string) {
	for i := range names {
		all, _ := filepath.Glob(filepath.Join(u.dir, "data", fmt.Sprint("north-", i+1), "snapshots", "*"))
		names[i] = fmt.Sprint(slices.DeleteFunc(all, func(name string) bool { return filepath.Ext(name) == ".tmp" }))
	}
	return names
}
