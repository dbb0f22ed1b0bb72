package live

import (
	"context"
	"strconv"
	"time"

	"meridian/central/office/kit/console"
	"meridian/internal/setting/fleet"
	"meridian/internal/web"
)

func fleetPage(r *console.Request) error {
	realTime := web.RealTime(r)
	return console.List[fleetMember]{
		Title: web.T(r, "Servers and nodes"), Path: fleetPath, Empty: web.T(r, "No node has reported yet."),
		Columns: []web.Column[fleetMember]{
			{Title: web.T(r, "Region"), Cell: func(m fleetMember) web.Cell {
				if m.Region == "" {
					return web.Text(web.T(r, "Centre"))
				}
				return web.Link(m.Region, regionPath(m.Region))
			}},
			{Title: web.T(r, "Node"), Cell: func(m fleetMember) web.Cell { return web.ID(m.Name) }},
			{Title: web.T(r, "Site"), Cell: func(m fleetMember) web.Cell { return web.ID(m.Site) }},
			{Title: web.T(r, "Status"), Cell: func(m fleetMember) web.Cell {
				if !m.Responds {
					return web.Tag(web.Warn, web.T(r, "Not responding"))
				}
				return web.Tag(web.OK, web.T(r, "Online"))
			}},
			{Title: web.T(r, "Version"), Cell: func(m fleetMember) web.Cell { return web.ID(m.Version) }},
			{Title: web.T(r, "Feature level"), Cell: func(m fleetMember) web.Cell { return levelCell(r, m) }},
			{Title: web.T(r, "Certificate expires"), Cell: func(m fleetMember) web.Cell {
				return web.TimeCell(realTime, m.CertificateEnds)
			}},
			{Title: web.T(r, "Could last offline"), Cell: func(m fleetMember) web.Cell { return enduranceCell(r, m) }},
			{Title: web.T(r, "Last contact"), Cell: func(m fleetMember) web.Cell { return web.TimeCell(realTime, m.ReportedAt) }},
		},
	}.Serve(r)
}

func levelCell(ctx context.Context, m fleetMember) web.Cell {
	switch {
	case m.Level == 0:
		return web.Cell{}
	case m.HeldAt != 0:
		return web.Tag(web.Info, web.T(ctx, "{level}, held; supports {highest}", m.Level, m.MaxLevel))
	case m.MaxLevel > m.Level:
		return web.Text(web.T(ctx, "{level}; supports {highest}", m.Level, m.MaxLevel))
	}
	return web.Text(strconv.FormatUint(m.Level, 10))
}

func enduranceCell(ctx context.Context, m fleetMember) web.Cell {
	if m.OfflineDays == nil {
		return web.Cell{}
	}
	lasts := web.Duration(ctx, time.Duration(*m.OfflineDays*secondsPerDay)*time.Second)
	c := web.Cell{Export: strconv.FormatFloat(*m.OfflineDays, 'f', 1, 64)}
	switch m.OfflineLimit {
	case fleet.LimitCertificate:
		c.Text = web.T(ctx, "{duration}, until a certificate expires", lasts)
	case fleet.LimitDisk:
		c.Text = web.T(ctx, "{duration}, until a disk is full", lasts)
	default:
		c.Text = web.T(ctx, "{duration}, until the backlog is full", lasts)
	}
	return c
}
