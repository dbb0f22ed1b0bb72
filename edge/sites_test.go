package edge

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"meridian/internal/setting/fleet"
)

// The node beside the centre hands leadership to the only other node that is fit for it, and loses no accounting.
func TestLeadershipPrefersTheRegionsOwnSites(t *testing.T) {
	r := bareRegion(t, 3)
	for i, site := range []string{"east", "west", fleet.CentreSite} {
		r.cfgs[i].Site = site
	}
	r.begin()
	survival := func() fleet.Survival {
		var report fleet.Region
		_ = json.Unmarshal(r.leader().answerFleet(), &report) // an empty report is judged as unknown
		return report.Survival()
	}
	r.until("the region survives the loss of a site", func() bool { return survival().Survives == fleet.SurvivesYes })

	tr := r.traffic(1)
	r.stop(0)
	west, centre := r.nodes[1], r.nodes[2]
	r.until("the centre's node leads", func() bool {
		_ = r.leader().Transfer(t.Context(), centre.cfg.Node) // tried again if it fails
		return centre.store.IsLeader()
	})
	r.until("the west leads", west.store.IsLeader)
	r.goesOn(tr, "the handover")
	r.until("both remaining sites are needed", func() bool {
		s := survival()
		return slices.Equal(s.Fatal, []string{"centre", "west"}) && slices.Equal(s.Down, []string{"north-1"})
	})
	r.check(tr)
}

// A node that is short of disk space refuses accounting while it leads.
func TestANodeWithALowDiskIsNotHandedLeadership(t *testing.T) {
	r := bareRegion(t, 3)
	r.cfgs[0].Site, r.cfgs[0].Disk.LowBytes = "east", 1<<60
	r.cfgs[1].Site, r.cfgs[2].Site = "west", fleet.CentreSite
	r.begin()
	east, west := r.nodes[0], r.nodes[1]
	r.until("the west is fit", west.fitToLead)
	r.until("the east has caught up", func() bool { return time.Since(east.store.CurrentAt()) < time.Second/2 })
	if east.fitToLead() {
		t.Error("the node with the low disk is fit to lead")
	}
}

func TestOnlyRepeatedPacketLossIsAnAlarm(t *testing.T) {
	var loss packetLoss
	now := time.Now()
	period := func(counts map[string]segments) {
		now = now.Add(lossPeriod)
		loss.note(counts, now)
	}
	period(map[string]segments{"one outage": {600, 50}})
	for range lossyPeriods {
		period(map[string]segments{"lossy": {600, 6}, "busy": {60_000, 6}, "idle": {20, 1}})
		period(nil)
	}
	if got := loss.hosts(); !slices.Equal(got, []string{"lossy"}) {
		t.Errorf("packets are lost to %q", got)
	}
	for range lossMemory / lossPeriod {
		period(nil)
	}
	if got := loss.hosts(); len(got) > 0 {
		t.Errorf("five minutes later, packets are lost to %q", got)
	}
}
