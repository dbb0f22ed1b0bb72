package live

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/web"
)

func nasPath(id string) string { return web.Path("/console/nas", id) }

func agoCell(ctx context.Context, at time.Time) web.Cell {
	if at.IsZero() {
		return web.Text(web.T(ctx, "Never"))
	}
	return web.Cell{Text: web.Ago(web.RealTime(ctx), at), Title: at.Format(time.RFC3339), NoWrap: true}
}

func (h routerHealth) heard(ctx context.Context) web.Cell {
	c := agoCell(ctx, h.LastHeard)
	if h.Silent {
		return web.Tag(web.Bad, web.T(ctx, "Silent")).WithNote(c.Text)
	}
	return c
}

func (h routerHealth) sessions(ctx context.Context) web.Cell {
	c := web.Text(web.Number(ctx, h.Sessions))
	if h.WeekAgo != nil {
		c.Note = web.T(ctx, "Last week: {count}", web.Number(ctx, *h.WeekAgo))
	}
	return c
}

func (h routerHealth) refusals(ctx context.Context) web.Cell {
	if h.Logins == 0 {
		return web.Cell{}
	}
	percent := min((100*h.Refused+h.Logins/2)/h.Logins, 100)
	return web.Text(web.LTR(ctx, web.Number(ctx, percent)+"%")).
		WithNote(web.T(ctx, "{part} of {all} in an hour", web.Number(ctx, h.Refused), web.Number(ctx, h.Logins)))
}

func (h routerHealth) doubts(ctx context.Context) web.Cell {
	return web.Text(web.Number(ctx, h.DoubtfulCounters))
}

func (h routerHealth) fetched(ctx context.Context) web.Cell {
	if !h.HasList {
		return web.Cell{}
	}
	c := agoCell(ctx, h.ListFetched)
	if h.AsOf.Sub(h.ListFetched) > addrlist.FetchOverdue {
		c.Tone = web.Warn
	}
	return c
}

// healthColumns are the figures of the list of NAS, and the tiles of one.
func healthColumns(ctx context.Context, all []routerHealth) []web.Column[NAS] {
	cell := func(of func(routerHealth, context.Context) web.Cell) func(NAS) web.Cell {
		return func(n NAS) web.Cell {
			i := slices.IndexFunc(all, func(h routerHealth) bool { return h.ID == n.ID })
			if i < 0 || all[i].AsOf.IsZero() {
				return web.Cell{}
			}
			return of(all[i], ctx)
		}
	}
	return []web.Column[NAS]{
		{Title: web.T(ctx, "Last heard"), Cell: cell(routerHealth.heard)},
		{Title: web.T(ctx, "Sessions"), Numeric: true, Cell: cell(routerHealth.sessions)},
		{Title: web.T(ctx, "Refused logins"), Numeric: true, Cell: cell(routerHealth.refusals)},
		{Title: web.T(ctx, "Doubtful counters"), Numeric: true, Cell: cell(routerHealth.doubts),
			Hide: !slices.ContainsFunc(all, func(h routerHealth) bool { return h.DoubtfulCounters > 0 })},
		{Title: web.T(ctx, "List fetched"), Cell: cell(routerHealth.fetched),
			Hide: !slices.ContainsFunc(all, func(h routerHealth) bool { return h.HasList })},
	}
}

// ageNotice says how old the figures of a region that does not respond are.
func ageNotice(ctx context.Context, all ...routerHealth) templ.Component {
	all = slices.DeleteFunc(slices.Clone(all), func(h routerHealth) bool { return !h.Stale || h.AsOf.IsZero() })
	if len(all) == 0 {
		return web.Group()
	}
	oldest := slices.MinFunc(all, func(a, b routerHealth) int { return a.AsOf.Compare(b.AsOf) })
	return web.Notice(web.Warn, "", web.T(ctx, "The region does not respond. These figures were taken {ago}.",
		agoCell(ctx, oldest.AsOf).Text))
}

// nasView is the page of one NAS.
type nasView struct {
	NAS
	routerHistory
	ports *routerPorts // nil if the user may not see them
	r     *console.Request
}

func nasPage(r *console.Request) error {
	v, route := &nasView{r: r}, web.Path("/v1/nas", r.Param("id"))
	if err := r.Get(route, &v.NAS); err != nil {
		return err
	}
	if err := r.Get(route+"/health", &v.routerHistory); err != nil {
		return err
	}
	if r.Can(access.SessionsRead) && r.Can(access.PersonalRead) {
		if err := r.Get(web.URL(route+"/ports", "by", r.Query("by"), "prefix", r.Query("prefix")), &v.ports); err != nil {
			return err
		}
	}
	head := web.Head{Title: nameOf(r, v.ID), Back: v.back(), Details: []string{v.Address, v.Vendor},
		Actions: []web.Action{v.announce("")}}
	return r.Render(head.Title, web.Header(head), links(nasActions(r, v.NAS)...), nasFiguresView(v))
}

func (v *nasView) announce(prefix string) web.Action {
	return web.Action{Label: web.T(v.r, "Announce an outage"), Hide: !v.r.Can(access.TicketsWrite),
		Href: web.URL("/console/outages/new", "nas", v.ID, "prefix", prefix)}
}

func (v *nasView) tiles() (tiles []web.Tile) {
	for _, column := range healthColumns(v.r, []routerHealth{v.Health}) {
		c := column.Cell(v.NAS)
		tiles = append(tiles, web.Tile{Label: column.Title, Value: cmp.Or(c.Text, web.None), Note: c.Note,
			Tone: c.Tone, Hide: column.Hide})
	}
	return tiles
}

// chart has a point for each hour with samples. It shows the hour's fewest sessions, so that a short fault is seen.
func (v *nasView) chart() web.Chart {
	c := web.Chart{Title: web.T(v.r, "The last days"), Axis: web.T(v.r, "Time")}
	var sessions, refused []float64
	for i, s := range v.Samples {
		if hour := s.Slot.Truncate(time.Hour); i == 0 || v.Samples[i-1].Slot.Before(hour) {
			c.Labels = append(c.Labels, web.DateTime(v.r, hour))
			sessions, refused = append(sessions, float64(s.Sessions)), append(refused, 0)
		}
		last := len(sessions) - 1
		sessions[last] = min(sessions[last], float64(s.Sessions))
		refused[last] += float64(s.Refused)
	}
	c.Series = []web.Series{{Name: web.T(v.r, "Sessions"), Values: sessions},
		{Name: web.T(v.r, "Refused logins"), Values: refused}}
	return c
}

func (v *nasView) groupings() []web.NavLink {
	link := func(by, label string) web.NavLink {
		return web.NavLink{Label: label, Href: web.URL(nasPath(v.ID), "by", by), Current: by == v.ports.By}
	}
	return []web.NavLink{link(uptime.ByPort, web.T(v.r, "By port")), link(uptime.ByCircuit, web.T(v.r, "By circuit id")),
		link(uptime.ByRemote, web.T(v.r, "By remote id"))}
}

func (v *nasView) portColumns() []web.Column[portGroup] {
	return []web.Column[portGroup]{
		{Title: web.T(v.r, "Prefix"), Cell: func(g portGroup) web.Cell {
			c := web.ID(g.Prefix)
			if g.Sessions > 1 && len(v.ports.Groups) > 1 {
				c.Href = web.URL(nasPath(v.ID), "by", v.ports.By, "prefix", g.Prefix)
			}
			return c
		}},
		{Title: web.T(v.r, "Sessions"), Numeric: true, Cell: func(g portGroup) web.Cell {
			return web.Text(web.Number(v.r, g.Sessions))
		}},
		{Cell: func(g portGroup) web.Cell { return web.Custom(links(v.announce(g.Prefix))) }},
	}
}
