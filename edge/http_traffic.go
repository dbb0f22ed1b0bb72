package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/edge/internal/creditcontrol"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/alerting"
	"meridian/internal/setting/fleet"
	"meridian/radius"
)

// trafficTimeout is how long the other nodes may take to send their counters.
const trafficTimeout = time.Second

// trafficQuery asks a node for its history in a window or, without one, for its counters by NAS.
type trafficQuery struct {
	Window *activity.Window `json:"window,omitempty"`
	Report bool             `json:"report,omitempty"` // asks for its alarms and CDR sources instead

	Process bool `json:"process,omitempty"` // asks for its version, level and certificate instead
}

// nodeTraffic is one node's response to a trafficQuery.
type nodeTraffic struct {
	Points []activity.Counts             `json:"points,omitempty"`
	NAS    map[string]activity.NASCounts `json:"nas,omitempty"`
	Report *alerting.NodeReport          `json:"report,omitempty"`

	Process   *fleet.Process `json:"process,omitempty"`
	FitToLead bool           `json:"fit_to_lead,omitempty"` // comes with Process
}

// trafficTotals reads the counters that the RADIUS and Diameter servers keep anyway.
func (n *Node) trafficTotals() activity.Counts {
	s, ports := n.aaa.Stats(), n.radius.Stats()
	c := activity.Counts{Accepted: s.Accepts, Reasons: map[string]uint64{}}
	for why, count := range s.RejectsByReason() {
		c.Rejected += count
		c.Reasons[why.String()] = count
	}
	for _, count := range s.AcctAcked {
		c.Accounting += count
	}
	for answered, count := range n.diameter.Stats().Answers {
		if answered.Request != creditcontrol.Other {
			c.Diameter += count
		}
	}
	for _, port := range []radius.PortStats{ports.Auth, ports.Acct} {
		c.Dropped += port.Dropped() - port.Drops[radius.DropInProgress] // the original of a retransmission is answered
	}
	return c
}

// recordTraffic feeds the history.
func (n *Node) recordTraffic(ctx context.Context) {
	for ; ctx.Err() == nil; n.pause(ctx, time.Second) {
		n.history.Record(time.Now(), n.trafficTotals)
	}
}

func (n *Node) ownTraffic(q trafficQuery) nodeTraffic {
	if q.Process {
		return nodeTraffic{Process: n.ownProcess(), FitToLead: n.fitToLead()}
	}
	if q.Report {
		return nodeTraffic{Report: n.ownReport()}
	}
	if q.Window != nil {
		n.history.Record(time.Now(), n.trafficTotals)
		return nodeTraffic{Points: n.history.Read(*q.Window)}
	}
	out := nodeTraffic{NAS: map[string]activity.NASCounts{}}
	for id, t := range n.aaa.NASTraffic() {
		out.NAS[id] = activity.NASCounts{LastHeard: t.LastHeard, Logins: t.Logins, Accounting: t.Accounting, Rejected: t.Rejected, Dropped: t.Dropped}
	}
	for id, at := range n.addresses.Fetched() {
		counts := out.NAS[id]
		counts.ListFetched = at
		out.NAS[id] = counts
	}
	for id, e := range n.flows.Status().Exporters {
		counts := out.NAS[id]
		counts.Flows = &e.State
		n.store.View(func(s *fsm.State) { e.State.Overlapping = s.OverlappingBytes(id) })
		out.NAS[id] = counts
	}
	return out
}

// answerTraffic reads this node's counters for another node.
func (n *Node) answerTraffic(query []byte) ([]byte, error) {
	var q trafficQuery
	if err := json.Unmarshal(query, &q); err != nil {
		return nil, fmt.Errorf("read the query: %w", err)
	}
	if q.Window != nil && !q.Window.Valid() {
		return nil, fmt.Errorf("the window %+v is not valid", *q.Window)
	}
	return json.Marshal(n.ownTraffic(q))
}

func (n *Node) peerTraffic(ctx context.Context, node string, q trafficQuery) (t nodeTraffic, err error) {
	addr, ok := n.forwardAddress(node)
	if !ok {
		return t, errors.New("its address is not known")
	}
	body, err := json.Marshal(q)
	if err == nil {
		body, err = n.pool.Traffic(ctx, addr, body)
	}
	if err == nil {
		err = json.Unmarshal(body, &t)
	}
	return t, err
}

// regionTraffic asks every member, since a NAS may use any of them. It needs neither a leader nor the centre.
func (n *Node) regionTraffic(ctx context.Context, q trafficQuery) (all []nodeTraffic, missing []string) {
	ctx, cancel := context.WithTimeout(ctx, trafficTimeout)
	defer cancel()
	peers := n.otherMembers()
	all = make([]nodeTraffic, len(peers))
	errs := make([]error, len(peers))
	var wg sync.WaitGroup
	for i, node := range peers {
		wg.Go(func() { all[i], errs[i] = n.peerTraffic(ctx, node, q) })
	}
	wg.Wait()
	for i, err := range errs {
		if err != nil {
			n.logger.Debug("request counters of another node are not available", "peer", peers[i], "error", err)
			missing = append(missing, peers[i])
		}
	}
	slices.Sort(missing)
	return append(all, n.ownTraffic(q)), missing
}

// getTraffic returns the region's requests over time.
func (n *Node) getTraffic(w http.ResponseWriter, r *http.Request) {
	span, now := r.URL.Query().Get("span"), time.Now()
	if span == "" {
		span = "1h"
	}
	window, ok := activity.Last(span, now)
	if !ok {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", fmt.Sprintf("span is %q", span), "use one of " + strings.Join(activity.Spans(), ", ")})
		return
	}
	nodes, missing := n.regionTraffic(r.Context(), trafficQuery{Window: &window})
	out := activity.Series{StepSeconds: window.Step, Until: now.UTC(), Points: make([]activity.Point, window.Points), MissingNodes: missing}
	for i := range out.Points {
		p := &out.Points[i]
		p.At = unixTime(window.From + int64(i)*window.Step)
		for _, node := range nodes {
			if i < len(node.Points) {
				p.Add(node.Points[i])
			}
		}
		out.Total.Add(p.Counts)
	}
	n.answer(w, out)
}

// getNAS lists the registered NAS with their traffic.
func (n *Node) getNAS(w http.ResponseWriter, r *http.Request) {
	nodes, missing := n.regionTraffic(r.Context(), trafficQuery{})
	out := activity.NASList{NAS: []activity.NAS{}, MissingNodes: missing}
	n.store.View(func(s *fsm.State) {
		s.EachNAS(func(nas feed.NAS) {
			out.NAS = append(out.NAS, activity.NAS{ID: nas.ID, Address: nas.Address, Vendor: nas.Vendor, CoA: nas.CoA, Sessions: s.OnlineAt(nas.ID),
				DoubtfulCounters: s.DoubtfulCounters(nas.ID)})
		})
	})
	own := n.aaa.NASTraffic()
	for i := range out.NAS {
		nas := &out.NAS[i]
		nas.Problem = own[nas.ID].Problem
		for _, node := range nodes {
			nas.Add(node.NAS[nas.ID])
		}
	}
	n.answer(w, out)
}
