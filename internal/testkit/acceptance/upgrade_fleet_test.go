package acceptance

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"meridian/edge/command"
)

// ctl runs a command of this build, and returns what it printed and its exit status.
func (u *upgrade) ctl(args ...string) (string, int) {
	cmd := exec.CommandContext(u.t.Context(), binary, append([]string{"ctl", "--dir", u.dir}, args...)...)
	out, _ := cmd.CombinedOutput()
	return string(out), cmd.ProcessState.ExitCode()
}

// says requires an exit status and a text of a command.
func (u *upgrade) says(status int, text string, args ...string) {
	u.t.Helper()
	if out, got := u.ctl(args...); got != status || !strings.Contains(out, text) {
		u.t.Fatalf("ctl %v: want status %d and %q, got %d: %s", args, status, text, got, out)
	}
}

// stopsOnlyOne has the leader prepared for its stop, and no second node while that one is down. It starts it again.
func (u *upgrade) stopsOnlyOne(build string) {
	u.t.Helper()
	lead, _ := u.leader()
	prepare := func(n int, args ...string) []string {
		return append([]string{"edge", "prepare-stop", "--url", u.node(n, "")}, args...)
	}
	name := fmt.Sprint("north-", lead)
	u.says(2, "is not a member", prepare(lead, "north-9")...)
	u.says(0, name+" can be stopped", prepare(lead, "--wait", "30s")...)
	if now, _ := u.leader(); now == lead {
		u.t.Fatalf("%s still leads", name)
	}
	u.region[lead-1].stop(u.t, promised)
	u.says(1, name+" does not respond", prepare(lead%nodes+1, "--wait", "0s")...)
	u.says(3, "check that Meridian is running", prepare(lead, "--wait", "0s")...)
	u.runs(lead, build)
	u.follows(lead)
}

// listedNode is a row of ctl region versions.
type listedNode struct {
	Region, Name, Version string
	Responds              bool
	Level                 uint64    `json:"feature_level"`
	MaxLevel              uint64    `json:"max_level"`
	HeldAt                uint64    `json:"held_at"`
	Ends                  time.Time `json:"certificate_ends"`
	Days                  float64   `json:"offline_days"`
}

// lists waits until the centre lists a server, and every node as wanted.
func (u *upgrade) lists(want func(node listedNode) bool) {
	u.t.Helper()
	eventually(u.t, time.Minute, func() error {
		out, _ := u.ctl("region", "versions")
		var list struct{ Items []listedNode }
		if err := json.Unmarshal([]byte(out), &list); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		servers, good := 0, 0
		for _, m := range list.Items {
			switch {
			case !m.Responds || m.Version == "":
			case m.Region == "" && m.Ends.After(time.Now()):
				servers++
			case m.Region == "north" && want(m):
				good++
			}
		}
		if servers == 0 || good != nodes {
			return fmt.Errorf("the centre lists %s", out)
		}
		return nil
	})
}

// reportsAll is true for a node of this build whose region is at a level.
func reportsAll(level, heldAt uint64) func(listedNode) bool {
	return func(n listedNode) bool {
		return n.Level == level && n.HeldAt == heldAt && n.MaxLevel == command.Level && n.Days > 0 && n.Ends.After(time.Now())
	}
}
