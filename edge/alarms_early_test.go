package edge

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/edge/activity"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/alerting"
	"meridian/radius/attr"
)

func TestEarlyAlarms(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
	r.expectSessions("", "a1")
	n, thresholds := r.nodes[0], alerting.DefaultThresholds()
	var w earlyWatch
	for name, problem := range n.lookAhead(t.Context(), &w, thresholds, time.Now().Add(2*time.Minute)) {
		if problem != nil {
			t.Errorf("%s in a healthy region: %v", name, problem)
		}
	}

	later := time.Now().Add(time.Hour).Truncate(time.Minute)
	disk, _ := n.store.Disk()
	w.sampled = later
	for minute := range uint64(60) {
		w.disk.Add(float64(disk.SizeBytes / 200 * minute))
		w.latency.Add(float64(3 * minute))
	}
	found := n.lookAhead(t.Context(), &w, thresholds, later)
	for name, want := range map[string]string{"nas_silent": "15 minutes: nas", "disk_filling": "is low in", "latency_rising": "250 ms"} {
		if !strings.Contains(fmt.Sprint(found[name]), want) {
			t.Errorf("%s: %v", name, found[name])
		}
	}
	if heard := n.nasHeard(nil, later, later); time.Since(heard[0].LastHeard) > time.Hour {
		t.Errorf("after a restart of all nodes: %+v", heard)
	}
	if gone := []string{"north-2"}; w.nodesDown(gone, later, time.Minute) != nil || w.nodesDown(gone, later.Add(time.Minute), time.Minute) == nil {
		t.Error("a node must count as down after a minute, and not before")
	}

	ref := feed.SettingRef{Kind: alerting.KindThresholds, Region: "north", Key: alerting.Single}
	r.put(feed.KindOperator, ref.ID(), ref.Row(`{"refusals":3}`))
	before := time.Now().Add(-20 * time.Minute)
	r.until("the history has earlier traffic", func() bool {
		r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
		n.history.Record(before, n.trafficTotals)
		return n.history.Read(activity.Window{From: before.Unix() - 60, Step: 120, Points: 1})[0].Accounting > 0
	})
	r.until("the surge is reported", func() bool {
		r.login(0, "bob", "mistyped", nocSecret, false)
		var report alerting.RegionReport
		r.get(0, "/v1/alarms", &report)
		return strings.Contains(fmt.Sprint(report), "the commonest reason is password")
	})
}
