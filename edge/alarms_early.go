package edge

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/edge/watch"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/alerting"
)

const (
	earlyTicks     = 10  // between two looks ahead, which ask the other nodes
	surgeStep      = 300 // seconds; the last such interval is compared with those before it
	surgeIntervals = 13
	leastReplies   = 20 // in a sample whose latency counts
)

// earlyWatch is the memory of the early alarms. One goroutine uses it.
type earlyWatch struct {
	disk, memory, latency watch.Trend
	sampled               time.Time
	replies               uint64
	waited                time.Duration

	surge   watch.Surge
	silence watch.Silence
	silent  []string             // the NAS that it found last
	missing map[string]time.Time // since when, by node
	fetched map[string]time.Time // when each router last fetched its list, or else when this node learnt of the list
}

// earlyProblems are the findings of the last look ahead, by alarm.
type earlyProblems struct {
	mu     sync.Mutex
	found  map[string]error
	silent []string // the NAS of the alarm nas_silent
}

func (p *earlyProblems) isSilent(nas string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.found["nas_silent"] != nil && slices.Contains(p.silent, nas)
}

func (p *earlyProblems) of(name string) func() error {
	return func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.found[name]
	}
}

func (n *Node) watchAhead(ctx context.Context) {
	var w earlyWatch
	thresholds := settings.NewCache[alerting.AlarmThresholds](alerting.KindThresholds)
	for ; ctx.Err() == nil; n.pause(ctx, earlyTicks*n.cfg.TickEach) {
		n.store.View(func(s *fsm.State) { thresholds.Refresh(s) })
		var found map[string]error
		if t := thresholds.Get(alerting.Single); t != nil {
			found = n.lookAhead(ctx, &w, *t, time.Now())
		}
		n.early.mu.Lock()
		n.early.found, n.early.silent = found, w.silent
		n.early.mu.Unlock()
	}
}

// lookAhead runs on every node, so that a new leader knows what the old one knew.
func (n *Node) lookAhead(ctx context.Context, w *earlyWatch, t alerting.AlarmThresholds, now time.Time) map[string]error {
	found := n.trends(w, t, now)
	found["refusals_surging"] = n.refusalsSurging(ctx, w, t, now)
	nodes, missing := n.regionTraffic(ctx, trafficQuery{})
	found["node_down"] = w.nodesDown(missing, now, time.Duration(t.NodeDownMinutes)*time.Minute)
	found["list_not_fetched"] = w.listsOverdue(n.routersWithLists(), nodes, now)
	after := time.Duration(t.SilentMinutes) * time.Minute
	if after == 0 || now.Sub(n.started) < min(after, time.Minute) { // the replica may still be catching up
		return found
	}
	if silent := w.silence.Look(n.nasHeard(nodes, now, now.Add(-after)), now, after); len(silent) > 0 {
		w.silent = silent
		found["nas_silent"] = fmt.Errorf("%d NAS sent nothing for %d minutes: %.300s", len(silent), t.SilentMinutes, strings.Join(silent, ", "))
	}
	return found
}

func (n *Node) trends(w *earlyWatch, t alerting.AlarmThresholds, now time.Time) map[string]error {
	disk, _ := n.store.Disk()
	if minute := now.Truncate(watch.SampleEach); !minute.Equal(w.sampled) {
		w.sampled = minute
		w.disk.Add(float64(disk.SizeBytes-disk.FreeBytes) - float64(n.record.Load().Stats().Bytes)) // the record gives way
		w.memory.Add(float64(n.memory.Load()))
		w.latency.Add(float64(n.meanLatency(w).Milliseconds()))
	}
	found, horizon := map[string]error{}, time.Duration(t.HorizonHours)*time.Hour
	if in, ok := w.disk.Reaches(float64(disk.SizeBytes)-float64(n.cfg.Disk.LowBytes), horizon); ok {
		found["disk_filling"] = fmt.Errorf("%d MiB are free: at the last hour's rate the disk is low in %.1f hours", disk.FreeBytes>>20, in.Hours())
	}
	if in, ok := w.memory.Reaches(float64(n.cfg.MemoryLimit/10*9), horizon); ok {
		found["memory_growing"] = fmt.Errorf("%d of %d MiB are in use: at the last hour's rate logins stop in %.1f hours",
			n.memory.Load()>>20, n.cfg.MemoryLimit>>20, in.Hours())
	}
	if _, ok := w.latency.Reaches(float64(t.LatencyMS), time.Hour); ok {
		found["latency_rising"] = fmt.Errorf("the mean time to a reply is above %d ms, or will be within an hour", t.LatencyMS)
	}
	return found
}

// meanLatency is of the replies since the last call.
func (n *Node) meanLatency(w *earlyWatch) (mean time.Duration) {
	s := n.radius.Stats()
	replies, waited := uint64(0), s.Auth.LatencySum+s.Acct.LatencySum
	for i := range s.Auth.Latency {
		replies += s.Auth.Latency[i] + s.Acct.Latency[i]
	}
	if count := int64(replies - w.replies); count >= leastReplies {
		mean = time.Duration(int64(waited-w.waited) / count)
	}
	w.replies, w.waited = replies, waited
	return mean
}

func (n *Node) refusalsSurging(ctx context.Context, w *earlyWatch, t alerting.AlarmThresholds, now time.Time) error {
	window := activity.Window{From: now.Unix() + 1 - surgeIntervals*surgeStep, Step: surgeStep, Points: surgeIntervals}
	nodes, _ := n.regionTraffic(ctx, trafficQuery{Window: &window})
	points := make([]activity.Counts, surgeIntervals)
	for _, node := range nodes {
		for i := range min(len(node.Points), len(points)) {
			points[i].Add(node.Points[i])
		}
	}
	if !w.surge.Look(points, uint64(t.Refusals)) {
		return nil
	}
	last := points[len(points)-1]
	reasons := slices.SortedFunc(maps.Keys(last.Reasons), func(a, b string) int {
		return cmp.Or(cmp.Compare(last.Reasons[b], last.Reasons[a]), cmp.Compare(a, b))
	})
	return fmt.Errorf("%d of %d logins were rejected in five minutes, against %d usually; the commonest reason is %s",
		last.Rejected, last.Rejected+last.Accepted, w.surge.Usual, cmp.Or(reasons...))
}

// nasHeard lists the NAS. Where no node has heard one since recent, it asks the sessions, which outlive a restart.
func (n *Node) nasHeard(nodes []nodeTraffic, now, recent time.Time) (all []activity.NAS) {
	n.store.View(func(s *fsm.State) {
		s.EachNAS(func(row feed.NAS) {
			nas := activity.NAS{ID: row.ID, Sessions: s.OnlineAt(row.ID)}
			for _, node := range nodes {
				nas.Add(node.NAS[row.ID])
			}
			if !nas.LastHeard.After(recent) {
				nas.Add(activity.NASCounts{LastHeard: n.toWall(time.Unix(s.LastReportAt(row.ID), 0))})
			}
			if least := s.LeastSilence(row.ID); least > 0 && nas.LastHeard.After(now.Add(-time.Duration(least)*time.Second)) {
				nas.LastHeard = now // its next reports are not overdue yet
			}
			all = append(all, nas)
		})
	})
	return all
}

func (w *earlyWatch) nodesDown(missing []string, now time.Time, after time.Duration) error {
	since := map[string]time.Time{}
	var down []string
	for _, node := range missing {
		if since[node] = cmp.Or(w.missing[node], now); after > 0 && now.Sub(since[node]) >= after {
			down = append(down, node)
		}
	}
	if w.missing = since; len(down) == 0 {
		return nil
	}
	return fmt.Errorf("down, unreachable or not upgraded: %s", strings.Join(down, ", "))
}
