package live

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/fleet"
	"meridian/internal/web"
)

const sitesPath = "/v1/network/sites"

// regionSites says whether a region survives the loss of a site.
type regionSites struct {
	Region     string    `json:"region"`
	Survives   string    `doc:"Whether a majority remains after the loss of any one site. unknown: nodes have no site." enum:"yes,no,unknown" json:"survives"`
	Fatal      []string  `doc:"The sites whose loss stops the region. A node without a site has its own name here." json:"stops_without,omitempty"`
	Sites      []string  `json:"sites,omitempty"`
	Unplaced   []string  `json:"nodes_without_site,omitempty"`
	Down       []string  `doc:"They count as lost already." json:"nodes_down,omitempty"`
	ReportedAt time.Time `json:"reported_at,omitzero"`
}

type sitesRequest struct {
	Region string `doc:"Only this region." query:"region"`
	Recent bool   `doc:"Do not ask a region that has reported in the last minute." query:"recent"`
}

func (s service) listSites(ctx context.Context, c *api.Call, in sitesRequest) (api.List[regionSites], error) {
	out := api.List[regionSites]{Items: []regionSites{}}
	states, err := s.states(ctx, c.User, in.Region)
	if err != nil {
		return out, err
	}
	life := reportLife
	if in.Recent {
		life = time.Minute
	}
	reports, err := s.regionReports(ctx, states, life)
	for _, region := range states {
		report, reported := reports[region.Name]
		if !reported || region.State == Closed {
			continue
		}
		v := report.Report.Survival()
		out.Items = append(out.Items, regionSites{
			Region: region.Name, Survives: v.Survives, Fatal: v.Fatal, Sites: v.Sites, Unplaced: v.Unplaced, Down: v.Down,
			ReportedAt: report.At.UTC(),
		})
	}
	return out, err
}

func (s service) sitesRoutes() {
	api.Get(s.API, api.Op{Path: sitesPath, ID: "list-region-sites", Tag: "Network",
		Summary:     "Say for each region whether it survives the loss of a site",
		Description: "The regions are asked now. One that does not respond is judged as it last reported.",
		Permission:  access.NetworkRead, Scope: api.Filtered}, s.listSites)
}

// readSites returns the verdicts by region. query has pairs of names and values.
func readSites(r *console.Request, query ...string) (map[string]regionSites, error) {
	var list api.List[regionSites]
	err := r.Get(web.URL(sitesPath, query...), &list)
	byRegion := map[string]regionSites{}
	for _, s := range list.Items {
		byRegion[s.Region] = s
	}
	return byRegion, err
}

// survivalCell answers the question "Survives the loss of a site".
func survivalCell(ctx context.Context, s regionSites) web.Cell {
	switch s.Survives {
	case fleet.SurvivesYes:
		return web.Tag(web.OK, web.T(ctx, "Yes"))
	case fleet.SurvivesNo:
		return web.Tag(web.Warn, web.T(ctx, "No")).WithNote(web.T(ctx, "Losing any of these stops it: {sites}", web.Join(ctx, s.Fatal...)))
	case fleet.SurvivesUnknown:
		return web.Tag(web.Neutral, web.T(ctx, "Unknown")).WithNote(web.T(ctx, "Nodes without a site: {nodes}", web.Join(ctx, s.Unplaced...)))
	}
	return web.Cell{}
}
