package live

import (
	"context"
	"net"
	"net/url"
	"slices"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

// refresh is how often the live pages reload.
const refresh = 5 * time.Second

func regionPath(name string) string { return web.Path("/console/regions", name) }

// statusTags warns every user of regions whose figures are not current.
func statusTags(r *console.Request) []web.Cell {
	var list api.List[RegionState]
	if r.Get("/v1/network/regions", &list) != nil {
		return nil // the page itself reports a database that is down
	}
	troubled := slices.DeleteFunc(list.Items, func(s RegionState) bool { return s.State != Offline && s.State != Held })
	var tags []web.Cell
	for _, s := range troubled {
		tag := web.Cell{Tone: web.Warn, Href: regionPath(s.Name), Text: web.T(r, "{region} offline for {duration}", s.Name, web.Duration(r, s.silence()))}
		if s.State == Held {
			tag.Tone, tag.Text = web.Bad, web.T(r, "{region} on hold", s.Name)
		} else if s.HeardAt.IsZero() {
			tag.Text = web.T(r, "{region} offline", s.Name)
		}
		tags = append(tags, tag)
	}
	if len(tags) > 2 {
		tags = []web.Cell{{Tone: web.Warn, Href: "/console/regions", Text: web.N(r, len(tags), "{n} region is not connected", "{n} regions are not connected")}}
	}
	for i := range tags {
		if !r.Can(access.NetworkRead) {
			tags[i].Href = ""
		}
	}
	return tags
}

func stateTag(ctx context.Context, s RegionState) web.Cell {
	switch s.State {
	case Online:
		return web.Tag(web.OK, web.T(ctx, "Online"))
	case Offline:
		return web.Tag(web.Warn, web.T(ctx, "Offline"))
	case Held:
		return web.Tag(web.Bad, web.T(ctx, "On hold"))
	case Closed:
		return web.Tag(web.Neutral, web.T(ctx, "Closed"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Never connected"))
}

func lastContact(ctx context.Context, s RegionState) web.Cell {
	c := web.TimeCell(web.RealTime(ctx), s.HeardAt)
	if c.Text != "" {
		c.Text = web.Ago(ctx, web.LocaleOf(ctx).Now.Add(-s.silence()))
	}
	return c
}

func regionsPage(r *console.Request) error {
	sites, err := readSites(r, "recent", "true")
	if err != nil {
		return err
	}
	return console.List[RegionState]{
		Title: web.T(r, "Regions"), Live: refresh, Empty: web.T(r, "There is no region yet. An admin creates one with meridian ctl region create."),
		Actions: []web.Action{{Label: web.T(r, "Servers and nodes"), Href: "/console/nodes"}},
		Fetch: func(url.Values) (list api.List[RegionState], err error) {
			err = r.Get("/v1/network/regions", &list)
			return list, err
		},
		Columns: []web.Column[RegionState]{
			{Title: web.T(r, "Region"), Cell: func(s RegionState) web.Cell { return web.Link(s.Name, regionPath(s.Name)) }},
			{Title: web.T(r, "Status"), Cell: func(s RegionState) web.Cell { return stateTag(r, s) }},
			{Title: web.T(r, "Last contact"), Cell: func(s RegionState) web.Cell { return lastContact(r, s) }},
			{Title: web.T(r, "Leader"), Cell: func(s RegionState) web.Cell { return web.ID(s.Leader) }},
			{Title: web.T(r, "Survives the loss of a site"), Cell: func(s RegionState) web.Cell {
				return survivalCell(r, sites[s.Name])
			}},
			{Title: web.T(r, "Backlog"), Numeric: true, Cell: func(s RegionState) web.Cell {
				if s.State != Online {
					return web.Cell{} // it has grown since the last heartbeat
				}
				return web.Cell{Text: web.Number(r, s.Backlog), Export: strconv.FormatInt(s.Backlog, 10)}
			}},
			{Title: web.T(r, "Usage complete until"), Cell: func(s RegionState) web.Cell { return web.TimeCell(r, s.SettledUntil) }},
		},
	}.Serve(r)
}

func regionPage(r *console.Request) error {
	var region RegionDetails
	if err := r.Get(web.Path("/v1/network/regions", r.Param("name")), &region); err != nil {
		return err
	}
	var registry struct {
		NAS []NAS `json:"nas"`
	}
	if err := r.Get(web.URL("/v1/nas", "region", region.Name, "after", r.Query("after"), "limit", strconv.Itoa(console.PageSize+1)), &registry); err != nil {
		return err
	}
	var health api.List[routerHealth]
	route := web.Path("/v1/network/regions", region.Name, "nas")
	if err := r.Get(web.URL(route, "after", r.Query("after"), "limit", strconv.Itoa(console.PageSize)), &health); err != nil {
		return err
	}
	var offline api.List[offlinePeriod]
	route = web.Path("/v1/network/regions", region.Name, "offline-periods")
	if err := r.Get(web.URL(route, "limit", strconv.Itoa(periodsShown)), &offline); err != nil {
		return err
	}
	sites, err := readSites(r, "region", region.Name)
	if err != nil {
		return err
	}
	page := api.ListOf(registry.NAS, console.PageSize, func(n NAS) string { return n.ID })
	return r.Render(region.Name, regionView(r, region, page, health.Items, offline.Items, sites[region.Name]))
}

func regionHead(r *console.Request, s RegionState) web.Head {
	return web.Head{
		Title: s.Name, Tags: []web.Cell{stateTag(r, s)}, Back: web.Action{Label: web.T(r, "Regions"), Href: "/console/regions"},
		Actions: []web.Action{
			{Label: web.T(r, "Sessions"), Href: web.URL("/console/sessions", "region", s.Name), Hide: !r.Can(access.SessionsRead)},
			{Label: web.T(r, "Login log"), Href: web.URL("/console/logins", "region", s.Name), Hide: !r.Can(access.SessionsRead)},
			{Label: web.T(r, "Actions during outages"), Href: web.URL("/console/region-actions", "region", s.Name)},
			{Label: web.T(r, "Revoke a certificate"), Href: regionPath(s.Name) + "/revoke-certificate", Hide: !r.Can(access.RegionsManage)},
		},
	}
}

func regionTiles(ctx context.Context, region RegionDetails) []web.Tile {
	live := region.Live
	if live == nil {
		return []web.Tile{
			{Label: web.T(ctx, "Last contact"), Value: lastContact(ctx, region.RegionState).Text, Note: region.Leader},
			{Label: web.T(ctx, "Backlog at last contact"), Value: web.Number(ctx, region.Backlog), Hide: region.HeardAt.IsZero()},
			{Label: web.T(ctx, "Usage complete until"), Value: web.DateTime(ctx, region.SettledUntil)},
		}
	}
	up := len(slices.DeleteFunc(slices.Clone(live.Nodes), func(n RegionNode) bool { return !n.Alive }))
	nodes := web.Tile{Label: web.T(ctx, "Nodes responding"), Value: web.T(ctx, "{up} of {all}", up, len(live.Nodes))}
	if up < len(live.Nodes) {
		nodes.Tone = web.Bad
	}
	backlog := web.Tile{Label: web.T(ctx, "Backlog"), Value: web.Number(ctx, live.Backlog), Note: web.T(ctx, "Entries waiting for the centre")}
	if age := time.Duration(live.BacklogAge) * time.Second; age >= time.Minute {
		backlog.Tone, backlog.Note = web.Warn, web.T(ctx, "The oldest has waited {duration}", web.Duration(ctx, age))
	}
	return []web.Tile{
		{Label: web.T(ctx, "Open sessions"), Value: web.Number(ctx, live.OpenSessions), Note: web.N(ctx, live.Subscriptions, "{n} service", "{n} services")},
		nodes, backlog,
		{Label: web.T(ctx, "Usage complete until"), Value: web.DateTime(ctx, region.SettledUntil)},
	}
}

func nodeColumns(ctx context.Context, leader string) []web.Column[RegionNode] {
	return []web.Column[RegionNode]{
		{Title: web.T(ctx, "Node"), Cell: func(n RegionNode) web.Cell { return web.ID(n.Node) }},
		{Title: web.T(ctx, "Site"), Cell: func(n RegionNode) web.Cell { return web.ID(n.Site) }},
		{Title: web.T(ctx, "Status"), Cell: func(n RegionNode) web.Cell {
			switch {
			case !n.Alive:
				return web.Tag(web.Bad, web.T(ctx, "Not responding"))
			case n.Node == leader:
				return web.Tag(web.Info, web.T(ctx, "Leader"))
			}
			return web.Tag(web.OK, web.T(ctx, "Follower"))
		}},
		{Title: web.T(ctx, "Version"), Cell: func(n RegionNode) web.Cell { return web.Text(n.Version) }},
		{Title: web.T(ctx, "Console"), Cell: func(n RegionNode) web.Cell {
			c, address := web.ID(n.HTTP), url.URL{Scheme: "http", Host: n.HTTP, Path: "/console/"}
			if n.HTTPS {
				address.Scheme = "https"
			}
			if host, _, err := net.SplitHostPort(n.HTTP); err == nil && host != "" && !net.ParseIP(host).IsUnspecified() {
				c.Href = address.String()
			}
			return c
		}},
	}
}

func alarmEvents(ctx context.Context, alarms []RegionAlarm) []web.Event {
	events := make([]web.Event, len(alarms))
	for i, a := range alarms {
		events[i] = web.Event{
			Text: nocwords.Alarm(ctx, a.Name), At: a.Since, Note: web.Join(ctx, a.Name, a.Detail),
			Tag: web.Tag(web.Warn, web.T(ctx, "Warning")),
		}
		if a.Severity == "critical" {
			events[i].Tag = web.Tag(web.Bad, web.T(ctx, "Critical"))
		}
	}
	return events
}

func gapText(ctx context.Context, g Gap) string {
	switch g.Reason {
	case GapOffline:
		return web.T(ctx, "Region {region} is not connected, so its live data is missing. The consoles of its nodes still show it.", g.Region)
	case GapOldVersion:
		return web.T(ctx, "Region {region} runs an older version, which cannot send its live data to the centre. Upgrade its nodes.", g.Region)
	case GapNodes:
		return web.T(ctx, "Requests to these nodes of {region} are missing, because they did not respond: {nodes}", g.Region, web.Join(ctx, g.Nodes...))
	}
	return web.T(ctx, "Region {region} did not respond in time, so its live data is missing.", g.Region)
}
