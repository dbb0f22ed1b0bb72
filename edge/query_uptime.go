package edge

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/internal/pure/region/uptime"
)

// maxPortGroups is as many as one page shows.
const maxPortGroups = 100

// answerLines responds to uptime.QueryLines.
func (n *Node) answerLines(subject string) []byte {
	var in uptime.LinesRequest
	if json.Unmarshal([]byte(subject), &in) != nil {
		return nil
	}
	var out uptime.Lines
	n.store.View(func(s *fsm.State) {
		out.Epoch, out.Seq = s.Epoch, s.Seq
		for _, id := range in.Subscriptions {
			out.Lines = append(out.Lines, s.Uptime(id, in.Since))
		}
	})
	return fitLink(len(out.Lines), func(rows int) any {
		out.Lines = out.Lines[:rows]
		return out
	})
}

// answerNAS responds to uptime.QueryNAS.
func (n *Node) answerNAS(subject string) []byte {
	var ids []string
	if json.Unmarshal([]byte(subject), &ids) != nil {
		return nil
	}
	nodes, _ := n.regionTraffic(context.Background(), trafficQuery{})
	out := make([]uptime.NAS, len(ids))
	for i, id := range ids {
		var sum activity.NASCounts
		for _, node := range nodes {
			sum.Add(node.NAS[id])
		}
		nas := uptime.NAS{ID: id, Heard: max(sum.LastHeard.Unix(), 0), Fetched: max(sum.ListFetched.Unix(), 0),
			Silent: n.early.isSilent(id), Nodes: len(nodes), Logins: sum.Logins, Refused: sum.Rejected}
		if sum.Flows != nil {
			nas.Heard = max(nas.Heard, sum.Flows.LastHeard.Unix())
		}
		var reported int64
		n.store.View(func(s *fsm.State) { nas.Sessions, reported = s.OnlineAt(id), s.LastReportAt(id) })
		n.store.View(func(s *fsm.State) { nas.Doubtful = s.DoubtfulCounters(id) })
		nas.Heard = max(nas.Heard, n.toWall(time.Unix(reported, 0)).Unix()) // sessions outlive a node's counters
		out[i] = nas
	}
	return fitLink(len(out), func(rows int) any { return out[:rows] })
}

// answerPorts responds to uptime.QueryPorts.
func (n *Node) answerPorts(subject string) []byte {
	var in uptime.PortsRequest
	if json.Unmarshal([]byte(subject), &in) != nil {
		return nil
	}
	var places []uptime.Place
	n.store.View(func(s *fsm.State) {
		s.EachOnline(in.NAS, func(o fsm.OnlineSession) bool {
			places = append(places, uptime.Place{Port: o.NASPort, Circuit: o.Sent.Circuit})
			return true
		})
	})
	out := uptime.Ports{By: cmp.Or(in.By, uptime.ByPort)}
	if in.By == "" && slices.ContainsFunc(places, func(p uptime.Place) bool { return p.Name(uptime.ByCircuit) != "" }) {
		out.By = uptime.ByCircuit
	}
	names := make([]string, len(places))
	for i, p := range places {
		names[i] = p.Name(out.By)
	}
	groups := uptime.Groups(names, in.Prefix)
	return fitLink(min(len(groups), maxPortGroups), func(rows int) any {
		out.Groups, out.More = groups[:rows], len(groups)-rows
		return out
	})
}
