package edge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/replication/forward"
	"meridian/replication/identity"
	"meridian/replication/raftnode"
)

// Membership is who belongs to the region, as GET /v1/members tells.
type Membership struct {
	Leader    string   `json:"leader"`
	LeaderURL string   `json:"leader_url,omitempty"` // members are changed there
	Level     uint64   `json:"level"`                // the region's feature level
	Tolerates int      `json:"tolerates"`            // voters that may still fail; below 0 nothing is acknowledged
	Members   []Member `json:"members"`
}

// Member is a member as the asked node sees it.
type Member struct {
	ID       string `json:"id"`
	Site     string `json:"site,omitempty"`
	Raft     string `json:"raft"`
	URL      string `json:"url,omitempty"`
	Voter    bool   `json:"voter"`
	Leader   bool   `json:"leader"`
	Answers  bool   `json:"answers"`
	Applied  uint64 `json:"applied_index"`
	Level    uint64 `json:"level"` // the highest feature level that it offers: see Config.HoldLevel
	Software string `json:"version,omitempty"`
}

// quorum is how many of so many voters are a majority.
func quorum(voters int) int { return voters/2 + 1 }

// see asks members for their status; who does not answer in time is left out, and who does
// without a raft that runs: one that has no state, is being mended, or whose disk has failed.
func (n *Node) see(ctx context.Context, members []raftnode.Server, within time.Duration) map[string]forward.Status {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	out := map[string]forward.Status{n.cfg.Node: n.status()}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range members {
		addr, ok := n.forwardAddress(m.ID)
		if m.ID == n.cfg.Node || !ok {
			continue
		}
		wg.Go(func() {
			asked := time.Now()
			var now time.Time
			if n.store.IsLeader() {
				now, _ = n.regionTime.at(asked)
			}
			s, err := n.pool.Tell(ctx, addr, now)
			if err != nil || s.Node != m.ID || s.Waiting || len(s.Members) == 0 {
				return
			}
			n.clocksSeen.note(m.ID, s.Clock, asked, time.Now())
			mu.Lock()
			defer mu.Unlock()
			out[m.ID] = s
		})
	}
	wg.Wait()
	return out
}

// tend does the leader's part for the members: who has caught up gets its vote, and
// the feature level follows what all voters can do. caughtUp is the log index up to
// which a member must have come.
func (n *Node) tend(ctx context.Context, members []raftnode.Server, seen map[string]forward.Status, caughtUp uint64) {
	var level uint64
	n.store.View(func(s *fsm.State) { level = s.Level })
	for _, m := range members {
		st, answers := seen[m.ID]
		if m.Voter || !answers || st.AppliedIndex < caughtUp || st.Level < level || n.quorumWith(members, seen, m.ID) != nil {
			continue
		}
		if err := n.store.Raft().AddVoter(ctx, m.Peer); err != nil {
			n.logger.Warn("give a member its vote", "member", m.ID, "error", err)
		} else {
			n.logger.Info("member has caught up and votes", "member", m.ID, "applied_index", st.AppliedIndex)
		}
		return // one change at a time
	}
	can, all := n.commonLevel(members, seen)
	if !all || level == 0 || can <= level {
		return
	}
	if _, err := n.store.Do(ctx, &command.SetLevel{Meta: n.meta(), Level: can}); err != nil && ctx.Err() == nil {
		n.logger.Warn("raise the feature level", "from", level, "to", can, "error", err)
	} else if err == nil {
		n.logger.Info("feature level raised: every voter can do it", "from", level, "to", can)
	}
}

// commonLevel returns the highest feature level that the responding voters offer, and whether all voters responded.
func (n *Node) commonLevel(members []raftnode.Server, seen map[string]forward.Status) (level uint64, all bool) {
	level, all = n.offeredLevel(), true
	for _, m := range members {
		if !m.Voter {
			continue
		}
		if st, responds := seen[m.ID]; responds {
			level = min(level, st.Level)
		} else {
			all = false
		}
	}
	return level, all
}

// quorumWith tells why the voters that would be left, with one more or without one,
// could not go on.
func (n *Node) quorumWith(members []raftnode.Server, seen map[string]forward.Status, changed string) error {
	voters, alive := 0, 0
	for _, m := range members {
		if m.Voter == (m.ID == changed) { // neither a voter that goes nor one that comes
			continue
		}
		voters++
		if _, answers := seen[m.ID]; answers {
			alive++
		}
	}
	if voters == 0 || alive < quorum(voters) {
		return fmt.Errorf("of the %d voters that would remain, %d respond, and %d are needed", voters, alive, quorum(voters))
	}
	return nil
}

// Membership asks all members how they are.
func (n *Node) Membership(ctx context.Context) (Membership, error) {
	members, err := n.store.Raft().Servers()
	if err != nil {
		return Membership{}, err
	}
	seen := n.see(ctx, members, atOnce)
	var out Membership
	out.Leader, _ = n.store.Raft().Leader()
	out.LeaderURL = n.urlOf(out.Leader)
	n.store.View(func(s *fsm.State) { out.Level = s.Level })
	voters, alive := 0, 0
	for _, m := range members {
		st, answers := seen[m.ID]
		if m.Voter {
			voters++
		}
		if m.Voter && answers {
			alive++
		}
		g, _ := n.gossip.Member(m.ID)
		out.Members = append(out.Members, Member{
			ID: m.ID, Raft: m.Addr, URL: n.urlOf(m.ID), Voter: m.Voter, Leader: m.ID == out.Leader, Answers: answers,
			Applied: st.AppliedIndex, Level: st.Level, Software: g.Software, Site: g.Site,
		})
	}
	out.Tolerates = alive - quorum(voters)
	return out, nil
}

// urlOf is where a node's API is served, "" when that is not known.
func (n *Node) urlOf(id string) string {
	m, ok := n.gossip.Member(id)
	switch {
	case !ok || m.HTTPAddr == "":
		return ""
	case m.HTTPS:
		return "https://" + m.HTTPAddr
	}
	return "http://" + m.HTTPAddr
}

// refusal is why a change of members is not made.
type refusal struct {
	status  int
	code    string
	message string
	remedy  string
}

// Error implements error.
func (r *refusal) Error() string { return r.message + ": " + r.remedy }

func conflict(code, remedy, format string, args ...any) error {
	return &refusal{409, code, fmt.Sprintf(format, args...), remedy}
}

var errNotLeader = errors.New("edge: only the leader can change the members")

// oneAtATime refuses a change while another is under way.
func oneAtATime(members []raftnode.Server, but string) error {
	for _, m := range members {
		if !m.Voter && m.ID != but {
			return conflict("busy", "wait until it becomes a voter, or remove it", "member %s is still catching up", m.ID)
		}
	}
	return nil
}

// AddMember has a node that waits to join get the log; tend gives it its vote when
// it has caught up. addr may be "" when gossip knows the node.
func (n *Node) AddMember(ctx context.Context, id, addr string) error {
	if !identity.ValidName(id) {
		return &refusal{400, "invalid", fmt.Sprintf("%q is not a valid node name", id), "use 1 to 63 lower-case letters, digits and hyphens"}
	}
	if !n.store.IsLeader() {
		return errNotLeader
	}
	members, err := n.store.Raft().Servers()
	if err != nil {
		return err
	}
	for _, m := range members {
		switch {
		case m.ID == id && m.Voter:
			return conflict("is_member", "no action is needed; if its disk was lost, remove it first, then add it", "node %s is already a voter", id)
		case m.ID == id:
			return nil
		}
	}
	if err := oneAtATime(members, id); err != nil {
		return err
	}
	if g, ok := n.gossip.Member(id); ok && addr == "" {
		addr = g.RaftAddr
	}
	if addr == "" {
		return &refusal{404, "not_found", "no node " + id + " was found", "start it, with one of this region's nodes among its peers, or give its raft address"}
	}
	return n.store.Raft().AddNonvoter(ctx, raftnode.Peer{ID: id, Addr: addr})
}

// RemoveMember takes a node out of the region, unless the others could not go on
// without it.
func (n *Node) RemoveMember(ctx context.Context, id string) error {
	if !n.store.IsLeader() {
		return errNotLeader
	}
	members, err := n.store.Raft().Servers()
	if err != nil {
		return err
	}
	voter, found := false, false
	for _, m := range members {
		if m.ID == id {
			voter, found = m.Voter, true
		}
	}
	if !found {
		return &refusal{404, "not_found", "node " + id + " is not a member", "see GET /v1/members"}
	}
	if err := oneAtATime(members, id); err != nil {
		return err
	}
	if voter {
		if err := n.quorumWith(members, n.see(ctx, members, beforeRemoval), id); err != nil {
			return conflict("quorum", "start the nodes that do not respond, or remove them first", "without %s the region would stop: %s", id, err)
		}
	}
	if id == n.cfg.Node {
		if err := n.store.Raft().TransferLeadership(ctx); err != nil {
			return err
		}
		return errNotLeader
	}
	if err := n.store.Raft().RemoveServer(ctx, id); err != nil {
		return err
	}
	n.logger.Info("member removed", "member", id)
	return nil
}

// Transfer hands leadership to a voter, or with "" to the one that has the most.
func (n *Node) Transfer(ctx context.Context, to string) error {
	if !n.store.IsLeader() {
		return errNotLeader
	}
	if to == "" {
		return n.store.Raft().TransferLeadership(ctx)
	}
	voters, err := n.store.Raft().Peers()
	if err != nil {
		return err
	}
	for _, v := range voters {
		switch {
		case v.ID == to && to == n.cfg.Node:
			return nil
		case v.ID == to:
			return n.store.Raft().TransferTo(ctx, v)
		}
	}
	return &refusal{404, "not_found", "node " + to + " is not a voter", "see GET /v1/members"}
}

// others are the region's other nodes, as they are configured and as gossip knows them.
func (n *Node) others() (ids []string) {
	for _, p := range n.cfg.Peers {
		ids = append(ids, p.ID)
	}
	for _, m := range n.gossip.Members() {
		ids = append(ids, m.ID)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == n.cfg.Node })
}
