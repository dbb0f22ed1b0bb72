package live

import (
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/loop"
	"meridian/ops/metrics"
)

const fleetPath = "/v1/network/nodes"

// fleetMember is a server of the centre or a node of a region.
type fleetMember struct {
	Region          string    `doc:"Absent for a server of the centre." json:"region,omitempty"`
	Name            string    `json:"name"`
	Site            string    `json:"site,omitempty"`
	Responds        bool      `doc:"False also for the nodes of an offline region." json:"responds"`
	Version         string    `json:"version,omitempty"`
	Level           uint64    `doc:"The region's feature level." json:"feature_level,omitempty"`
	MaxLevel        uint64    `doc:"The highest level of the node's version." json:"max_level,omitempty"`
	HeldAt          uint64    `doc:"The level at which the node holds its region." json:"held_at,omitempty"`
	CertificateEnds time.Time `json:"certificate_ends,omitzero"`
	OfflineDays     *float64  `doc:"How much longer the region could last offline." json:"offline_days,omitempty"`
	OfflineLimit    string    `doc:"What it would reach first." enum:"backlog_age,backlog_entries,backlog_bytes,disk,certificate" json:"offline_limit,omitempty"`
	ReportedAt      time.Time `json:"reported_at"`
}

const secondsPerDay = 24 * 60 * 60

func (s service) fleetRoutes() {
	loop.Start(s.Env, loop.Loop{Name: "store the versions of servers and nodes", Every: sampleEvery, AtOnce: true,
		RealTime: true, Step: s.reportFleet})
	s.Sample(s.fleetSamples)
	s.sitesRoutes()
	api.Get(s.API, api.Op{Path: fleetPath, ID: "list-servers-and-nodes", Tag: "Network",
		Summary:     "List the servers and nodes with their versions, feature levels and certificates",
		Description: "The regions are asked now. One that does not respond is listed as it last reported.",
		Permission:  access.NetworkRead, Scope: api.Filtered}, s.listFleet)
	api.Post(s.API, api.Op{Path: "/v1/regions/raise-level", ID: "raise-feature-level", Tag: "Network",
		Summary:     "Raise the feature level of a region whose nodes hold it",
		Description: "It cannot be undone: the nodes can no longer go back to a release that lacks the level.",
		Permission:  access.RegionsManage, Scope: api.National}, s.raiseLevel)
}

// members lists the processes of a report. For an offline region, the time since the report is used up.
func (r fleetReport) members(online bool, now time.Time) (out []fleetMember) {
	for _, p := range r.Report.Nodes {
		m := fleetMember{
			Name: p.Name, Site: p.Site, Responds: p.Responds && online, Version: p.Version, Level: r.Report.Level, MaxLevel: p.MaxLevel,
			HeldAt: p.HeldAt, CertificateEnds: p.CertificateEnds, ReportedAt: r.At.UTC(),
		}
		if r.Kind == kindRegion {
			m.Region = r.Name
		}
		if lasts := r.Report.Offline(); lasts != nil {
			left := float64(lasts.Seconds)
			if !online {
				left = max(left-now.Sub(r.At).Seconds(), 0)
			}
			days := math.Floor(left/secondsPerDay*10) / 10
			m.OfflineDays, m.OfflineLimit = &days, lasts.Limit
		}
		out = append(out, m)
	}
	return out
}

// fleetOf lists the servers, and then the nodes of the user's regions. With refresh, it asks the regions first.
func (s service) fleetOf(ctx context.Context, user access.Principal, refresh bool) (out []fleetMember, err error) {
	states, err := s.states(ctx, user, "")
	if err != nil {
		return nil, err
	}
	stored, err := s.storedReports(ctx)
	if err != nil {
		return nil, err
	}
	now, own := realNow(), s.ownReport()
	out = own.members(true, now)
	for _, r := range stored {
		if r.Kind == kindServer && r.Name != own.Name {
			out = append(out, r.members(now.Sub(r.At) < serverSilent, now)...)
		}
	}
	if user.Limited() {
		out = nil
	}
	states = slices.DeleteFunc(states, func(r RegionState) bool { return r.State == Closed })
	reports := reportsByRegion(stored)
	if refresh {
		s.refreshReports(ctx, reports, states, reportLife)
	}
	for _, region := range states {
		out = append(out, reports[region.Name].members(region.State == Online, now)...)
	}
	return out, nil
}

func (s service) listFleet(ctx context.Context, c *api.Call, _ struct{}) (api.List[fleetMember], error) {
	members, err := s.fleetOf(ctx, c.User, true)
	return api.List[fleetMember]{Items: append([]fleetMember{}, members...)}, err
}

// fleetSamples exports the stored reports, for a Prometheus that cannot reach the nodes.
func (s service) fleetSamples(ctx context.Context) (out []metrics.Sample) {
	add := func(name string, value float64, labels ...string) {
		out = append(out, metrics.Sample{Name: name, Value: value, Labels: labels})
	}
	members, _ := s.fleetOf(ctx, access.Principal{}, false) // the database has its own alarms
	for i, m := range members {
		if m.Region == "" {
			continue
		}
		add("node_info", 1, m.Region, m.Name, m.Version)
		if !m.CertificateEnds.IsZero() {
			add("node_certificate_expires_timestamp_seconds", float64(m.CertificateEnds.Unix()), m.Region, m.Name)
		}
		if i > 0 && members[i-1].Region == m.Region {
			continue
		}
		add("region_feature_level", float64(m.Level), m.Region)
		if m.OfflineDays != nil {
			add("region_offline_endurance_seconds", *m.OfflineDays*secondsPerDay, m.Region)
		}
	}
	return out
}
