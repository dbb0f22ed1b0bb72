package edge

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/setting/fleet"
)

// level is the region's feature level as a node has it.
func (n *Node) regionLevel() (level uint64) {
	n.store.View(func(s *fsm.State) { level = s.Level })
	return level
}

// Nodes are upgraded one by one while accounting goes on: two versions run together
// at the level of the older, the level rises by itself when the last voter can do it,
// and a node that goes back to the old version stops by name, serves nothing, and
// goes on when it is upgraded again.
func TestVersionsRunTogetherUntilAllAreUpgraded(t *testing.T) {
	const old, next = command.FirstLevel, command.Level
	r := bareRegion(t, 3)
	for i := range r.cfgs {
		r.cfgs[i].level = old
	}
	r.begin()
	tr := r.traffic(2)
	for i := range r.cfgs {
		r.goesOn(tr, "an upgrade")
		if got := r.leader().regionLevel(); got != old {
			t.Fatalf("with %d of 3 upgraded the level is %d", i, got)
		}
		r.stop(i)
		r.cfgs[i].level = next
		r.start(i)
	}
	r.until("the level rises", func() bool { return r.leader().regionLevel() == next })
	r.goesOn(tr, "the level rose")

	back := 0
	for i, n := range r.nodes {
		if !n.store.IsLeader() {
			back = i
		}
	}
	r.stop(back)
	r.cfgs[back].level = old
	r.start(back)
	n := r.nodes[back]
	r.until("the old version stops by name", func() bool {
		a, bad := raised(n, "version_unfit")
		return bad && strings.Contains(a.Detail, "upgrade this node") && n.Status().Role == "shutdown"
	})
	if a, bad := raised(n, "heads_differ"); bad {
		t.Errorf("it is no difference: %+v", a)
	}
	r.goesOn(tr, "one went back")
	r.stop(back)
	r.cfgs[back].level = next
	r.start(back)
	r.goesOn(tr, "it was upgraded again")
	r.check(tr)
}

// One node holds the level, whichever leads. The region rises when that node starts without its hold.
func TestOneNodeHoldsTheLevel(t *testing.T) {
	const held = command.Level - 1
	r := bareRegion(t, 3)
	r.cfgs[2].HoldLevel = held
	r.begin()
	tr := r.traffic(2)
	for _, n := range []*Node{r.nodes[0], r.nodes[2]} {
		r.until("it leads", func() bool { return r.leader().Transfer(t.Context(), n.cfg.Node) == nil && n.store.IsLeader() })
		began := n.Status().RegionTime
		r.until("it has ticked", func() bool { return n.Status().RegionTime.Sub(began) > 4*n.cfg.TickEach })
		r.until("the level is the held one", func() bool { return n.regionLevel() == held })
	}
	var report fleet.Region
	r.until("every node reports", func() bool {
		return json.Unmarshal(r.leader().answerFleet(), &report) == nil &&
			!slices.ContainsFunc(report.Nodes, func(p fleet.Process) bool { return p.Offline == nil })
	})
	if report.Level != held || len(report.Nodes) != 3 {
		t.Fatalf("%+v", report)
	}
	for _, p := range report.Nodes {
		if p.MaxLevel != command.Level || p.CertificateEnds.IsZero() || (p.HeldAt == held) != (p.Name == r.cfgs[2].Node) {
			t.Errorf("%+v", p)
		}
	}
	r.stop(2)
	r.cfgs[2].HoldLevel = 0
	r.start(2)
	r.until("the level rises", func() bool { return r.leader().regionLevel() == command.Level })
	r.goesOn(tr, "the level rose")
	r.check(tr)
}

func TestARegionIsFoundedAtTheLevelThatItsFoundersOffer(t *testing.T) {
	const leftFromAnEarlierUpgrade = fleet.MinLevel - 1
	levels := map[uint64]uint64{0: command.Level, fleet.MinLevel: fleet.MinLevel, leftFromAnEarlierUpgrade: fleet.MinLevel}
	for hold, want := range levels {
		r := bareRegion(t, 3)
		r.cfgs[2].HoldLevel = hold
		for i := range r.cfgs {
			r.cfgs[i].TickEach = time.Hour // the level cannot rise after the founding
			r.start(i)
		}
		r.until("the region is founded", func() bool { return r.leader().regionLevel() != 0 })
		if got := r.leader().regionLevel(); got != want {
			t.Errorf("with hold_level %d it is founded at level %d, want %d", hold, got, want)
		}
	}
}
