package live

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/pure/region/uptime"
)

// routerHealth is how a NAS is doing.
type routerHealth struct {
	ID        string    `json:"id"`
	AsOf      time.Time `doc:"When its region last gave these figures. Absent if it never has." json:"as_of,omitzero"`
	Stale     bool      `doc:"The region does not respond now." json:"stale"`
	LastHeard time.Time `json:"last_heard,omitzero"`
	Silent    bool      `doc:"The alarm nas_silent names it." json:"silent"`

	Sessions int   `json:"sessions"`
	WeekAgo  *int  `doc:"Its sessions at the same time last week." json:"sessions_week_ago,omitempty"`
	Logins   int64 `doc:"Its Access-Requests in about the last hour." json:"logins"`
	Refused  int64 `doc:"Those that were rejected." json:"refused"`

	DoubtfulCounters uint64 `doc:"Its reports with a byte counter that went down or was missing." json:"doubtful_counters"`

	HasList     bool      `doc:"It has an address list." json:"has_list"`
	ListFetched time.Time `json:"list_fetched,omitzero"`
}

type routerSample struct {
	Slot     time.Time `doc:"The start of a quarter of an hour." json:"at"`
	Sessions int64     `json:"sessions"`
	Logins   int64     `json:"logins"`
	Refused  int64     `json:"refused"`
}

type routerHistory struct {
	Health  routerHealth   `json:"health"`
	Samples []routerSample `doc:"Oldest first. There are none while the region is offline." json:"samples"`
}

type routerPorts struct {
	Gap    *Gap        `json:"gap,omitempty"`
	By     string      `json:"by,omitempty"`
	Groups []portGroup `doc:"The largest first." json:"groups"`
	More   int         `doc:"How many groups are left out." json:"more"`
}

type portGroup uptime.Group

type healthRequest struct {
	api.Page
	Name string `json:"-" path:"name"`
}

type portsRequest struct {
	ID     string `json:"-" path:"id"`
	By     string `doc:"The default is circuit if any session has one." enum:"port,circuit,remote" json:"-" query:"by"`
	Prefix string `json:"-" maxLength:"600" query:"prefix"`
}

func nasOp(path, id, summary string, need access.Permission) api.Op {
	return api.Op{Path: "/v1/nas/{id}/" + path, ID: id, Summary: summary, Tag: "Network", Permission: need,
		Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef}}
}

func (s service) healthRoutes() {
	loop.Start(s.Env, loop.Loop{Name: "sample the NAS", Every: sampleEvery, Step: s.sampleAll, RealTime: true,
		FirstOnly: true})
	s.Core.Accounts.WatchNAS(forgetRemoved)
	api.Get(s.API, api.Op{Path: "/v1/network/regions/{name}/nas", ID: "list-nas-health", Tag: "Network",
		Summary: "List the sessions and refusals of a region's NAS", Permission: access.NetworkRead,
		Scope: api.ByRef, Refs: api.Refs{"name": api.RegionRef}}, s.listHealth)
	api.Get(s.API, nasOp("health", "get-nas-health", "Get a NAS's sessions and refusals of eight days",
		access.NetworkRead), s.getHistory)
	ports := nasOp("ports", "list-nas-ports", "Count a NAS's open sessions by port or circuit id", access.SessionsRead)
	ports.And = []access.Permission{access.PersonalRead}
	api.Get(s.API, ports, s.listPorts)
}

// health renews the figures of some NAS of a region if it can, and returns them.
func (s service) health(ctx context.Context, region RegionState, ids []string) ([]routerHealth, error) {
	gap, err := s.sample(ctx, region, ids)
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, "network.health", func(ctx context.Context, tx store.Tx) ([]routerHealth, error) {
		last, err := readFigures(ctx, tx, ids)
		if err != nil {
			return nil, err
		}
		lists, err := regionsettings.List[addrlist.Settings](ctx, tx, addrlist.Kind)
		if err != nil {
			return nil, err
		}
		const lastHour = `, 0)::INT8 FROM nas_samples WHERE nas = x.id AND slot >= x.slot - INTERVAL '1 hour')`
		rows, err := db.Rows[routerHealth](ctx, tx, "sum samples of NAS", `SELECT x.id,
				(SELECT coalesce(sum(logins)`+lastHour+` AS logins, (SELECT coalesce(sum(refused)`+lastHour+` AS refused,
				(SELECT sessions FROM nas_samples WHERE nas = x.id AND slot = x.slot - INTERVAL '168 hours') AS week_ago
			FROM (SELECT id, n, (SELECT max(slot) FROM nas_samples WHERE nas = t.id) AS slot
				FROM unnest($1::TEXT[]) WITH ORDINALITY AS t (id, n)) AS x ORDER BY x.n`, ids)
		for i := range rows {
			h := &rows[i]
			f := last[h.ID].Figures
			h.AsOf, h.Stale, h.Sessions, h.Silent = last[h.ID].At.UTC(), gap != nil, f.Sessions, f.Silent
			h.DoubtfulCounters = f.Doubtful
			h.LastHeard, h.ListFetched = timeOrZero(f.Heard), timeOrZero(f.Fetched)
			h.HasList = slices.ContainsFunc(lists, func(l regionsettings.Item[addrlist.Settings]) bool {
				return l.Key == h.ID
			})
		}
		return rows, err
	})
}

func timeOrZero(unix int64) time.Time {
	if unix == 0 {
		return time.Time{}
	}
	return time.Unix(unix, 0).UTC()
}

func (s service) listHealth(ctx context.Context, c *api.Call, in healthRequest) (none api.List[routerHealth], _ error) {
	states, err := s.states(ctx, c.User, in.Name)
	if err != nil {
		return none, err
	}
	ids, err := s.nasOf(ctx, in.Name)
	if err != nil {
		return none, err
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return id <= in.After })
	rows, err := s.health(ctx, states[0], ids[:min(len(ids), in.Limit+1)])
	return api.ListOf(rows, in.Limit, func(h routerHealth) string { return h.ID }), err
}

// regionOf returns the state of a NAS's region.
func (s service) regionOf(ctx context.Context, c *api.Call, id string) (RegionState, error) {
	nas, err := readtx.Wrap(s.DB, "network.nas", s.getNAS)(ctx, c, nasRequest{id})
	if err != nil {
		return RegionState{}, err
	}
	states, err := s.states(ctx, c.User, nas.Region)
	if err != nil {
		return RegionState{}, err
	}
	return states[0], nil
}

func (s service) getHistory(ctx context.Context, c *api.Call, in nasRequest) (out routerHistory, _ error) {
	region, err := s.regionOf(ctx, c, in.ID)
	if err != nil {
		return out, err
	}
	now, err := s.health(ctx, region, []string{in.ID})
	if err != nil {
		return out, err
	}
	samples, err := store.Read(ctx, s.DB, "network.samples", func(ctx context.Context, tx store.Tx) ([]routerSample, error) {
		return db.Rows[routerSample](ctx, tx, "read a NAS's samples",
			`SELECT slot, sessions, logins, refused FROM nas_samples WHERE nas = $1 ORDER BY slot`, in.ID)
	})
	return routerHistory{now[0], samples}, err
}

func (s service) listPorts(ctx context.Context, c *api.Call, in portsRequest) (routerPorts, error) {
	region, err := s.regionOf(ctx, c, in.ID)
	if err != nil {
		return routerPorts{}, err
	}
	subject, _ := json.Marshal(uptime.PortsRequest{NAS: in.ID, By: in.By, Prefix: in.Prefix}) // texts always encode
	out, gap, err := ask[routerPorts](ctx, s.Core.Regions, region, uptime.QueryPorts, string(subject))
	out.Gap = gap
	return out, err
}
