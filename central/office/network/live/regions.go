package live

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/fleet"
)

const (
	// shareEvery is how often a server stores the heartbeats that it has received. Regions send one every second.
	shareEvery = 5 * time.Second
	// offlineAfter leaves room for one failed round of sharing, and for a change of leader.
	offlineAfter = 15 * time.Second
)

// States of a region.
const (
	Online  = "online"
	Offline = "offline"
	Unheard = "unheard"
	Held    = "held"
	Closed  = "closed"
)

// RegionState is what the centre knows of a region without asking it.
type RegionState struct {
	Name          string    `json:"name"`
	State         string    `doc:"unheard: it has never connected. held: its entries are refused until an admin releases it." enum:"online,offline,unheard,held,closed" json:"state"`
	HeardAt       time.Time `doc:"The last heartbeat." json:"heard_at,omitzero"`
	SilentSeconds int64     `doc:"The time since heard_at." json:"silent_seconds,omitempty"`
	Leader        string    `doc:"The node that sent the last heartbeat." json:"leader,omitempty"`
	Backlog       int64     `doc:"Ledger entries that waited for the centre at heard_at." json:"backlog_entries"`
	SettledUntil  time.Time `doc:"All usage from before this time has reached the centre." json:"settled_until,omitzero"`
	HeldBecause   string    `json:"held_because,omitempty" needs:"network:read"`
}

func (r RegionState) silence() time.Duration { return time.Duration(r.SilentSeconds) * time.Second }

// contact is a region's last heartbeat.
type contact struct {
	Region  string
	HeardAt time.Time
	Node    string
	Backlog int64
}

func contactOf(region string, r regions.Report) contact {
	return contact{Region: region, HeardAt: r.At, Node: r.Node, Backlog: int64(r.BacklogEntries)}
}

func stateOf(r regions.Region, last contact, now time.Time) RegionState {
	out := RegionState{Name: r.Name, HeardAt: last.HeardAt.UTC(), Leader: last.Node, Backlog: last.Backlog, HeldBecause: r.Held}
	if r.ClosedUntil > 0 {
		out.SettledUntil = time.Unix(r.ClosedUntil, 0).UTC()
	}
	if !last.HeardAt.IsZero() {
		out.SilentSeconds = max(int64(now.Sub(last.HeardAt)/time.Second), 0)
	}
	switch {
	case r.Revoked:
		out.State = Closed
	case r.Held != "":
		out.State = Held
	case last.HeardAt.IsZero() && r.Seq == 0:
		out.State = Unheard
	case last.HeardAt.IsZero() || out.silence() >= offlineAfter: // it may have left before heartbeats were stored
		out.State = Offline
	default:
		out.State = Online
	}
	return out
}

// states returns the user's regions by name, or only the named one.
func (s service) states(ctx context.Context, user access.Principal, only string) ([]RegionState, error) {
	return store.Read(ctx, s.DB, "network.regions", func(ctx context.Context, tx store.Tx) ([]RegionState, error) {
		return s.statesIn(ctx, tx, user, only)
	})
}

func (s service) statesIn(ctx context.Context, tx store.Tx, user access.Principal, only string) ([]RegionState, error) {
	all, err := s.Core.Registry.ListTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(r regions.Region) bool { return !user.InRegion(r.Name) || only != "" && r.Name != only })
	if only != "" && len(all) == 0 {
		return nil, fault.Missing("region", only, "the region", "check its name")
	}
	shared, err := db.Rows[contact](ctx, tx, "read heartbeats", `SELECT region, heard_at, node, backlog
		FROM region_contacts WHERE region = ANY($1::TEXT[])`,
		db.Column(all, func(r regions.Region) string { return r.Name }))
	if err != nil {
		return nil, err
	}
	last := map[string]contact{}
	for _, c := range shared {
		last[c.Region] = c
	}
	out := make([]RegionState, len(all))
	for i, r := range all {
		if own, ok := s.Core.Regions.Report(r.Name); ok && own.At.After(last[r.Name].HeardAt) {
			last[r.Name] = contactOf(r.Name, own)
		}
		out[i] = stateOf(r, last[r.Name], time.Now()) // heartbeats follow the real clock, not the office's //meridian:wallclock
	}
	return out, nil
}

func (s service) listRegions(ctx context.Context, c *api.Call, _ struct{}) (api.List[RegionState], error) {
	states, err := s.states(ctx, c.User, "")
	return api.List[RegionState]{Items: states}, err
}

// RegionStatus is a region's state, and its own view of itself if it responds.
type RegionStatus struct {
	RegionState
	Live *LeaderStatus `json:"live,omitempty"`
	Gap  *Gap          `doc:"Why live is absent." json:"gap,omitempty"`
}

// RegionDetails is the response for one region.
type RegionDetails struct {
	RegionStatus
	FeedHeld bool `doc:"Its feature level is too low, so the centre sends it no changes." json:"feed_held,omitempty"`

	Revoked []RevokedCertificates `json:"revoked_certificates,omitempty"`

	DiameterPeers []string          `doc:"The ids of the NAS that are Diameter peers." json:"diameter_peers,omitempty"`
	NASNames      map[string]string `doc:"By id." json:"nas_names,omitempty"`
}

// LeaderStatus is a region as its leader sees it. The names are those of a node's GET /status.
type LeaderStatus struct {
	Node          string        `json:"node"`
	Backlog       uint64        `json:"backlog"`
	BacklogMax    uint64        `json:"backlog_max"`
	BacklogAge    float64       `json:"backlog_age_seconds"`
	FeedError     string        `doc:"Why changes from the centre are not applied." json:"feed_error,omitempty"`
	Nodes         []RegionNode  `json:"nodes"`
	Alarms        []RegionAlarm `doc:"The leader's active alarms. Other nodes show their own in their consoles." json:"alarms"`
	Subscriptions int           `json:"subscriptions"`
	OpenSessions  int           `json:"open_sessions"`
}

// RegionNode is a member of a region.
type RegionNode struct {
	Node    string   `json:"node"`
	Site    string   `json:"site,omitempty"`
	Alive   bool     `json:"alive"`
	Version string   `json:"version,omitempty"`
	HTTP    string   `doc:"The address of its API and console." json:"http,omitempty"`
	HTTPS   bool     `json:"https,omitempty"`
	Skew    *float64 `doc:"Its clock minus the leader's." json:"clock_skew_seconds,omitempty"`
}

// RegionAlarm is an active alarm of a node.
type RegionAlarm struct {
	Name     string    `json:"name"`
	Severity string    `json:"severity"`
	Means    string    `json:"means"`
	Detail   string    `json:"detail,omitempty"`
	Since    time.Time `json:"since"`
}

type regionRequest struct {
	Name string `json:"-" path:"name"`
}

func (s service) getRegion(ctx context.Context, c *api.Call, in regionRequest) (RegionDetails, error) {
	type status struct {
		LeaderStatus
		Level uint64                            `json:"feature_level"`
		Live  struct{ Subscriptions, Open int } `json:"live"`
	}
	states, err := s.states(ctx, c.User, in.Name)
	if err != nil {
		return RegionDetails{}, err
	}
	out := RegionDetails{RegionStatus: RegionStatus{RegionState: states[0]}}
	if out.Revoked, err = s.listRevoked(ctx, in.Name); err != nil {
		return out, err
	}
	if out.NASNames, err = s.names(ctx, in.Name); err != nil {
		return out, err
	}
	if out.DiameterPeers, err = s.diameterPeers(ctx, in.Name); err != nil {
		return out, err
	}
	got, gap, err := ask[status](ctx, s.Core.Regions, states[0], feed.QueryStatus, "")
	if err != nil {
		return out, err
	}
	if gap != nil {
		out.Gap, out.FeedHeld = gap, gap.Reason == GapOldVersion
		return out, nil
	}
	got.Subscriptions, got.OpenSessions = got.Live.Subscriptions, got.Live.Open
	out.Live, out.FeedHeld = &got.LeaderStatus, got.Level < fleet.MinLevel
	return out, nil
}

// NAS is a registered NAS, as in GET /v1/nas. Its secret is never returned.
type NAS struct {
	ID      string `json:"id"`
	Region  string `json:"region"`
	Address string `json:"address"`
	Vendor  string `json:"vendor"`
	CoA     string `json:"coa,omitempty"`
	Service string `json:"service,omitempty"`
	Calls   string `json:"calls,omitempty"`
}

type nasRequest struct {
	ID string `json:"-" path:"id"`
}

func (s service) getNAS(ctx context.Context, tx store.Tx, _ *api.Call, in nasRequest) (NAS, error) {
	found, err := s.DB.Accounts(tx).RegisteredNAS(ctx, in.ID)
	if err != nil {
		return NAS{}, err
	}
	if len(found) == 0 {
		return NAS{}, fault.Missing("id", in.ID, "the NAS", "check the NAS id")
	}
	n := found[0]
	return NAS{ID: n.ID, Region: n.Region, Address: n.Address, Vendor: n.Vendor, CoA: n.CoA, Service: n.Service, Calls: n.Calls}, nil
}

// Silent lists the regions that were once connected, and whose heartbeats have stopped.
func Silent(ctx context.Context, tx store.Tx) ([]string, error) {
	since := time.Now().Add(-offlineAfter) //meridian:wallclock
	return db.Values[string](ctx, tx, "list silent regions",
		`SELECT region FROM region_contacts WHERE region > '' AND heard_at < $1`, since)
}
