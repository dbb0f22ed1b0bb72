package outages

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/web"
)

// impactView is the part of an outage's page about its lines.
type impactView struct {
	Outage
	impact.OutageImpact
	r     *console.Request
	first []impact.OutageLine // those that are not back, if there are any
}

func (v *impactView) load() error {
	if err := v.r.Get(web.Path(apiPath, v.ID, "impact"), &v.OutageImpact); err != nil || !v.r.Can(access.CustomersRead) {
		return err
	}
	state := ""
	if v.NotBack > 0 {
		state = impact.Down
	}
	var list api.List[impact.OutageLine]
	err := v.r.Get(web.URL(web.Path(apiPath, v.ID, "lines"), "limit", "10", "state", state), &list)
	v.first = list.Items
	return err
}

func (v *impactView) head() web.Head {
	r, writes := v.r, v.r.Can(access.TicketsWrite)
	path := func(step string) string { return web.Path(home, v.ID, step) }
	over := v.ResolvedAt != nil && !v.cancelled()
	return web.Head{Title: v.Title, Tags: []web.Cell{v.tag(r)}, Details: []string{v.where(r)},
		Back: web.Action{Label: web.T(r, "Outages"), Href: home},
		Actions: []web.Action{
			{Label: web.T(r, "Post an update"), Href: path("update"), Hide: !writes || !v.CanChange},
			{Label: v.resolveLabel(r), Href: path("resolve"), Primary: true, Hide: !writes || !v.CanChange},
			{Label: web.T(r, "Correct the outage"), Href: path("correct"), Hide: !writes || !over || v.Credited > 0},
			{Label: web.T(r, "Measure again"), Href: path("measure"), Post: true, Hide: !writes || !over},
			{Label: web.T(r, "Preview the compensation"), Href: path("compensate"), Post: true, Primary: v.Credited == 0,
				Hide: !r.Can(access.BalancesAdjust) || v.MeasuredAt == nil || v.Lost <= v.Credited},
			{Label: web.T(r, "Credit the declared time"), Href: web.URL(path("compensate"), "time", "declared"), Post: true,
				Hide: !r.Can(access.BalancesAdjust) || v.MeasuredAt == nil || !over || v.Lines == v.Credited},
		}}
}

func (v *impactView) notice() templ.Component {
	switch r := v.r; {
	case v.State == impact.Running:
		return web.Notice(web.Info, "", web.T(r, "The lines are being checked."))
	case v.State == impact.Waiting:
		return web.Notice(web.Warn, web.T(r, "The figures are incomplete until these regions have sent their sessions:"),
			web.Join(r, v.WaitsFor...))
	case v.State == impact.Archived:
		return web.Notice(web.Warn, "", web.T(r, "The usage of that time is archived. Restore it, and measure again."))
	case v.State == impact.Done && v.Lines == 0:
		return web.Notice(web.Warn, web.T(r, "No line matches. Check the NAS, the prefix and the tag."),
			web.T(r, "A line is found by its last session before the start."))
	case v.NotBack > 0 && v.measuredEarly():
		return web.Notice(web.Info, "", web.T(r, "A working line can show as not back until its NAS next reports it."))
	}
	return web.Group()
}

// measuredEarly reports whether the lines were measured before each had to report.
func (v *impactView) measuredEarly() bool {
	if v.MeasuredAt == nil || v.ResolvedAt == nil {
		return false
	}
	return v.MeasuredAt.Sub(*v.ResolvedAt) <= uptime.LongestInterval*time.Second
}

func (v *impactView) tiles() []web.Tile {
	r := v.r
	tiles := []web.Tile{{Label: web.T(r, "Start"), Value: web.Clock(r, v.StartedAt), Note: web.Date(r, v.StartedAt)}}
	if at := v.ExpectedAt; at != nil {
		tiles = append(tiles, web.Tile{Label: web.T(r, "Expected end"), Value: web.Clock(r, *at), Note: web.Date(r, *at)})
	}
	if at := v.ResolvedAt; at != nil && !v.cancelled() {
		tiles = append(tiles, web.Tile{Label: web.T(r, "End"), Value: web.Clock(r, *at),
			Note: web.Join(r, web.Date(r, *at), web.Duration(r, at.Sub(v.StartedAt)))})
	}
	tiles = append(tiles, web.Tile{Label: web.T(r, "Affected lines"), Value: web.Number(r, v.Lines), Hide: v.State == "none"})
	if v.MeasuredAt != nil && !v.cancelled() {
		tiles = append(tiles, web.Tile{Label: web.T(r, "Not back"), Value: web.Number(r, v.NotBack),
			Note: web.Ago(r, *v.MeasuredAt)})
	}
	for _, sum := range v.Credits {
		tiles = append(tiles, web.Tile{Label: web.T(r, "Compensation"), Value: web.Money(r, sum.Amount, sum.Currency)})
	}
	return append(tiles, web.Tile{Label: web.T(r, "Open tickets"), Value: web.Number(r, v.OpenTickets),
		Note: web.T(r, "Linked: {count}", web.Number(r, v.Tickets)), Hide: v.Tickets == 0})
}

func (v *impactView) linesTitle() string {
	if v.NotBack > 0 {
		return web.T(v.r, "Not back")
	}
	return web.T(v.r, "Affected lines")
}

func lineTag(ctx context.Context, state string) web.Cell {
	switch state {
	case impact.Back:
		return web.Tag(web.OK, web.T(ctx, "Back online"))
	case impact.Down:
		return web.Tag(web.Bad, web.T(ctx, "Not back"))
	case impact.Unseen:
		return web.Tag(web.Neutral, web.T(ctx, "Has no sessions"))
	case impact.Stopped:
		return web.Tag(web.Neutral, web.T(ctx, "Was stopped anyway"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Not measured"))
}

func lineColumns(r *console.Request, o Outage) []web.Column[impact.OutageLine] {
	type line = impact.OutageLine
	ongoing, anonymous := o.ResolvedAt == nil || o.cancelled(), !r.Can(access.PersonalRead)
	return []web.Column[line]{
		{Title: web.T(r, "Customer"), Cell: func(l line) web.Cell {
			return web.Link(cmp.Or(l.Name, l.Customer), frame.Link(l.Customer, ""))
		}},
		{Title: web.T(r, "Login"), Hide: anonymous, Cell: func(l line) web.Cell { return web.ID(l.Login) }},
		{Title: "NAS", Cell: func(l line) web.Cell { return web.ID(l.NAS) }},
		{Title: web.T(r, "Port or circuit"), Hide: anonymous, Cell: func(l line) web.Cell {
			return web.ID(cmp.Or(strings.TrimPrefix(l.Circuit, "- / "), l.Port))
		}},
		{Title: web.T(r, "Status"), Hide: ongoing, Cell: func(l line) web.Cell { return lineTag(r, l.State) }},
		{Title: web.T(r, "Time lost"), Numeric: true, Hide: ongoing, Cell: func(l line) web.Cell {
			if l.LostSeconds == 0 {
				return web.Cell{}
			}
			lost := time.Duration(l.LostSeconds) * time.Second
			return web.Cell{Text: web.Duration(r, lost), Export: strconv.FormatInt(l.LostSeconds, 10)}
		}},
		{Title: web.T(r, "Compensation"), Numeric: true, Hide: ongoing || !r.Can(access.MoneyRead),
			Cell: func(l line) web.Cell { return web.MoneyCell(r, l.Credit, l.Currency) }},
	}
}

func linesPage(r *console.Request, o Outage) error {
	head := web.Head{Title: web.T(r, "Affected lines"), Back: web.Action{Label: o.Title, Href: web.Path(home, o.ID)}}
	filter := web.Field{Name: "state", Label: web.T(r, "Status")}
	for _, state := range []string{impact.Down, impact.Back, impact.Unseen, impact.Stopped, impact.Affected} {
		filter.Options = append(filter.Options, web.Option{Value: state, Label: lineTag(r, state).Text})
	}
	ids := func(x impact.OutageLine) []string { return []string{x.Customer, x.Account, x.Subscription} }
	return idfile.WithIDs(ids, console.List[impact.OutageLine]{Title: head.Title, Header: web.Header(head), Personal: true,
		Path: web.Path(apiPath, o.ID, "lines"), Filters: []web.Field{filter}, Columns: lineColumns(r, o),
		Empty: web.T(r, "No line matches. Check the NAS, the prefix and the tag.")}).Serve(r)
}

func measureButton(r *console.Request) error {
	if err := r.Post(web.Path(apiPath, r.Param("id"), "measure"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(home, r.Param("id")), "")
}

func compensateButton(r *console.Request, o Outage) error {
	var made struct{ ID string }
	in := map[string]any{"action": "compensate", "outage": o.ID, "reason": fmt.Sprintf("%.100s", o.Title),
		"declared_time": r.Query("time") == "declared"}
	if err := r.Post("/v1/mass-changes", in, &made); err != nil {
		return err
	}
	return r.Redirect(web.Path("/console/mass-changes", made.ID), "")
}
