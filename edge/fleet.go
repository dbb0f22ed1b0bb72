package edge

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/fleet"
)

// fleetWatch is what the node's report needs from the replica. It has its own lock, so that a status request of the
// leader never waits for the state.
type fleetWatch struct {
	mu      sync.Mutex
	growth  fleet.Growth
	allowed uint64 // the region's feature level, or the higher one that the centre has allowed
}

// watchFleet follows the ledger's growth and the allowed feature level.
func (n *Node) watchFleet(ctx context.Context) {
	raised := settings.NewCache[uint64](fleet.LevelKind)
	for ; ctx.Err() == nil; n.pause(ctx, n.cfg.TickEach) {
		n.store.View(func(s *fsm.State) {
			raised.Refresh(s)
			n.fleet.mu.Lock()
			defer n.fleet.mu.Unlock()
			n.fleet.allowed = s.Level
			if level := raised.Get(fleet.LevelKey); level != nil {
				n.fleet.allowed = max(s.Level, *level)
			}
			if s.Now != 0 {
				n.fleet.growth.Add(fleet.Reading{At: time.UnixMicro(s.Now), Entries: s.Seq, Bytes: s.WrittenBytes()})
			}
		})
	}
}

// offeredLevel is the highest feature level to which this node lets its region rise. A leader of any release takes the
// lowest offer among the voters, so one node can hold the level. No hold keeps a region below fleet.MinLevel, where
// it would get no feed.
func (n *Node) offeredLevel() uint64 {
	if n.cfg.HoldLevel == 0 {
		return n.cfg.level
	}
	n.fleet.mu.Lock()
	defer n.fleet.mu.Unlock()
	return min(n.cfg.level, max(n.cfg.HoldLevel, fleet.MinLevel, n.fleet.allowed))
}

// endurance is nil until the region is founded.
func (n *Node) endurance() *fleet.Endurance {
	disk, _ := n.store.Disk()
	room := fleet.Room{
		Certificate: time.Until(n.certificateEnds()),
		DiskBytes:   int64(disk.FreeBytes) - int64(n.cfg.Disk.LowBytes),
	}
	var founded bool
	n.store.View(func(s *fsm.State) {
		if founded = s.Configured; !founded {
			return
		}
		p := s.PolicyInForce()
		room.Age = time.Duration(p.MaxBacklogAge-s.BacklogAge()) * time.Second
		room.Entries, room.Bytes = p.MaxBacklogEntries-int64(s.Backlog()), p.MaxBacklogBytes-int64(s.BacklogBytes())
	})
	if !founded {
		return nil
	}
	n.fleet.mu.Lock()
	defer n.fleet.mu.Unlock()
	lasts := n.fleet.growth.Lasts(room)
	return &lasts
}

func (n *Node) ownProcess() *fleet.Process {
	p := &fleet.Process{
		Name: n.cfg.Node, Responds: true, Version: n.cfg.Version, CertificateEnds: n.certificateEnds().UTC(),
		MaxLevel: n.cfg.level, Offline: n.endurance(), Site: n.cfg.Site, RADIUS: n.ownRADIUS(),
		Failed: n.diskFailed() != nil || n.partedFrom() != nil,
	}
	if offered := n.offeredLevel(); offered < n.cfg.level {
		p.HeldAt = offered
	}
	return p
}

// answerFleet responds to fleet.Query.
func (n *Node) answerFleet() []byte {
	members, err := n.Membership(context.Background())
	if err != nil {
		return nil
	}
	reports, _ := n.regionTraffic(context.Background(), trafficQuery{Process: true})
	out := fleet.Region{Level: members.Level}
	for _, m := range members.Members {
		p := fleet.Process{Name: m.ID, Responds: m.Answers, Version: m.Software, MaxLevel: m.Level, Site: m.Site}
		own := func(t nodeTraffic) bool { return t.Process != nil && t.Process.Name == m.ID }
		if i := slices.IndexFunc(reports, own); i >= 0 {
			p = *reports[i].Process
		}
		p.Joining = !m.Voter
		out.Nodes = append(out.Nodes, p)
	}
	body, _ := json.Marshal(out) // texts, numbers and times of certificates always encode
	return body
}

func (n *Node) fleetSamples(a *adder) {
	a.add("build_info", 1, n.cfg.Version)
	n.store.View(func(s *fsm.State) { a.count("feature_level", s.Level) })
	a.count("feature_level_max", n.cfg.level)
	a.count("feature_level_offered", n.offeredLevel())
	if lasts := n.endurance(); lasts != nil {
		a.add("offline_endurance_seconds", float64(lasts.Seconds))
	}
}
