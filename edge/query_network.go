package edge

import (
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/diameter/peer"
	"meridian/internal/setting/fleet"
	"meridian/replication/link"
)

// centreLoginsTimeout is short, because the centre's other queries wait behind this one.
const centreLoginsTimeout = time.Second

// answerStatus responds to feed.QueryStatus. nas may be empty.
func (n *Node) answerStatus(nas string) []byte {
	s := struct {
		Status
		NAS *nasContact `json:"nas,omitempty"`
	}{Status: n.Status()}
	s.Headroom = nil
	if nas != "" {
		s.NAS = n.contactWith(nas)
	}
	body, _ := json.Marshal(s) // GET /status encodes the same value
	return body
}

// nasContact says where this node takes RADIUS requests, and what the region has had from one NAS.
type nasContact struct {
	activity.NASCounts
	FlowsAt       netip.AddrPort `json:"flows_at"`
	FlowsStranger string         `json:"flows_stranger,omitempty"`

	fleet.RADIUS
	// Diameter is where this node would serve the NAS as a Diameter peer.
	Diameter peer.Listener `json:"diameter"`
}

// maxInterfaces keeps the response small on a machine with many addresses.
const maxInterfaces = 64

func (n *Node) contactWith(nas string) *nasContact {
	c := &nasContact{RADIUS: *n.ownRADIUS(), Diameter: n.diameter.Listener()}
	c.FlowsAt, c.FlowsStranger = n.cfg.flowsAddr(), n.flows.Status().Stranger
	nodes, _ := n.regionTraffic(context.Background(), trafficQuery{})
	for _, node := range nodes {
		c.Add(node.NAS[nas])
	}
	return c
}

// readings returns a filter for each thing that the text can be. A login may look like a MAC or an IP address.
func readings(req feed.NetworkSearch) []search {
	base := search{NAS: req.NAS, Refused: req.Refused, Limit: min(max(req.Limit, 1), listMax)}
	var all []search
	for _, name := range []string{"mac", "ip", "login"} {
		if s := base; s.set(name, req.Text) == "" {
			all = append(all, s)
		}
	}
	return all
}

func positionOf(o *fsm.OnlineSession) feed.SessionPosition {
	return feed.SessionPosition{Start: o.Key.Start, NAS: o.Key.NAS, ID: o.Key.ID}
}

// answerSessions responds to feed.QuerySessions.
func (n *Node) answerSessions(subject string) []byte {
	var req feed.NetworkSearch
	if json.Unmarshal([]byte(subject), &req) != nil {
		return nil
	}
	filters, total := readings(req), 0
	found := newest[fsm.OnlineSession]{limit: filters[0].Limit, order: func(a, b fsm.OnlineSession) int { return positionOf(&a).Compare(positionOf(&b)) }}
	n.store.View(func(state *fsm.State) {
		state.EachOnline(req.NAS, func(o fsm.OnlineSession) bool {
			matches := req.Text == o.Key.ID || req.Text == o.Subscription
			for i := 0; i < len(filters) && !matches; i++ {
				matches = filters[i].hasSession(&o)
			}
			if matches {
				total++
				if req.After == nil || req.After.Compare(positionOf(&o)) < 0 {
					found.add(o)
				}
			}
			return true
		})
	})
	var views []SessionView
	for _, o := range found.sorted() {
		views = append(views, viewSession(&o))
	}
	return fitLink(len(views), func(rows int) any {
		return struct {
			SessionList
			More bool `json:"more,omitempty"`
		}{SessionList{Sessions: views[:rows], Total: total}, rows < found.total}
	})
}

// answerOnline responds to feed.QueryOnline.
func (n *Node) answerOnline(subject string) []byte {
	var ids []string
	if json.Unmarshal([]byte(subject), &ids) != nil {
		return nil
	}
	n.store.View(func(state *fsm.State) {
		ids = slices.DeleteFunc(ids, func(id string) bool { return len(state.OnlineOf(id)) == 0 })
	})
	body, _ := json.Marshal(ids) // strings always encode
	return body
}

// answerLoginLog responds to feed.QueryLogins.
func (n *Node) answerLoginLog(subject string) []byte {
	var req feed.NetworkSearch
	if json.Unmarshal([]byte(subject), &req) != nil {
		return nil
	}
	var log LoginLog
	for _, s := range readings(req) { // at most two: no text is both a MAC and an IP address
		ctx, cancel := context.WithTimeout(context.Background(), centreLoginsTimeout)
		log = n.regionLogins(ctx, s)
		cancel()
		if len(log.Logins) > 0 {
			break
		}
	}
	return fitLink(len(log.Logins), func(rows int) any {
		return LoginLog{Logins: log.Logins[:rows], More: log.More || rows < len(log.Logins), MissingNodes: log.MissingNodes}
	})
}

// fitLink encodes a response with as many of its rows as the link carries.
func fitLink(rows int, response func(rows int) any) []byte {
	for {
		body, _ := json.Marshal(response(rows)) // the API encodes the same values
		if len(body) <= link.MaxAnswerBytes || rows == 0 {
			return body
		}
		rows = rows * 3 / 4
	}
}
