package regionactions

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/regions/repairs"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/web"
)

const textContext = web.Context("regionactions")

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(Page, access.SignedIn, listPage) // its route takes either of two permissions
	p.Post(Page+"/review", access.AssuranceManage, reviewPage)
}

func listPage(r *console.Request) error {
	var shown api.List[RegionAction]
	columns := actionColumns(r)
	return console.List[RegionAction]{
		Title: web.T(r, "Actions during outages"), Columns: columns, ExportColumns: exportColumns(r), Personal: true,
		Header: web.Header(web.Head{Title: web.T(r, "Actions during outages"),
			Details: []string{web.T(r, "What the regions did without the centre. It appears here when their link returns.")}}),
		Empty: web.T(r, "Nothing waits for review."),
		Filters: []web.Field{
			{Name: "show", Label: web.T(r, "Show"), Required: true, Options: []web.Option{{Value: "open", Label: web.T(r, "To review")},
				{Value: "conflicts", Label: web.T(r, "Conflicts")}, {Value: "reviewed", Label: web.T(r, "Reviewed")},
				{Value: "all", Label: web.T(r, "Everything")}}},
			{Name: "kind", Label: web.T(r, "Action"), Options: kinds(r)},
			{Name: "region", Label: web.T(r, "Region")}, {Name: "user", Label: web.T(r, "Employee")},
		},
		Fetch: func(query url.Values) (api.List[RegionAction], error) {
			shown = api.List[RegionAction]{}
			err := r.Get(Route+"?"+query.Encode(), &shown)
			return shown, err
		},
		Lead: templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
			all := reviewAction(r, web.T(r, "Mark this page as reviewed"), shown.Items...)
			return web.Button(all).Render(ctx, w)
		}),
	}.Serve(r)
}

// reviewAction marks those of some actions that the user can review, and returns to the list with its filters.
func reviewAction(r *console.Request, label string, actions ...RegionAction) web.Action {
	query := r.HTTP.URL.Query()
	query.Del("id")
	for i := range actions {
		if a := &actions[i]; a.ReviewedAt == nil && a.Booked && a.User != r.User.Login {
			query.Add("id", a.ID)
		}
	}
	return web.Action{Label: label, Href: Page + "/review?" + query.Encode(), Post: true, Hide: !query.Has("id") || !r.Can(access.AssuranceManage)}
}

func reviewPage(r *console.Request) error {
	query := r.HTTP.URL.Query()
	var out ReviewedActions
	if err := r.Post(Route+"/review", ActionReview{IDs: query["id"]}, &out); err != nil {
		return err
	}
	query.Del("id")
	query.Del("after")
	return r.Redirect(Page+"?"+query.Encode(), web.T(r, "Marked as reviewed: {count}.", web.Number(r, out.Reviewed)))
}

func actionColumns(r *console.Request) []web.Column[RegionAction] {
	return []web.Column[RegionAction]{
		{Title: web.T(r, "Time"), Sort: "at", Cell: func(a RegionAction) web.Cell { return web.TimeCell(r, a.At).WithNote(cmp.Or(a.Node, a.Region)) }},
		{Title: web.T(r, "Action"), Cell: func(a RegionAction) web.Cell { return web.Text(kindText(r, a.Kind)).WithNote(details(r, &a)) }},
		{Title: web.T(r, "Concerns"), Cell: func(a RegionAction) web.Cell { return subject(r, &a) }},
		{Title: web.T(r, "Amount"), Numeric: true, Hide: !r.Can(access.MoneyRead), Cell: func(a RegionAction) web.Cell {
			return web.MoneyCell(r, a.Amount, string(a.Currency))
		}},
		{Title: web.T(r, "Who and why"), Cell: func(a RegionAction) web.Cell { return web.Text(actor(r, &a)).WithNote(a.Reason) }},
		{Title: web.T(r, "Result"), Cell: func(a RegionAction) web.Cell { return result(r, &a) }},
		{Title: web.T(r, "Review"), Cell: func(a RegionAction) web.Cell {
			if a.ReviewedAt != nil {
				return web.TimeCell(r, *a.ReviewedAt).WithNote(a.ReviewedBy)
			}
			if mark := reviewAction(r, web.T(r, "Confirm"), a); !mark.Hide {
				return web.Custom(web.TextButton(mark))
			}
			return web.Cell{}
		}},
	}
}

func exportColumns(r *console.Request) []web.Column[RegionAction] {
	text := func(title string, of func(*RegionAction) string) web.Column[RegionAction] {
		return web.Column[RegionAction]{Title: title, Cell: func(a RegionAction) web.Cell { return web.Text(of(&a)) }}
	}
	return slices.Concat(actionColumns(r)[:4], []web.Column[RegionAction]{
		text(web.T(r, "Currency"), func(a *RegionAction) string { return string(a.Currency) }),
		text(web.T(r, "Region"), func(a *RegionAction) string { return a.Region }),
		text(web.T(r, "Details"), func(a *RegionAction) string { return details(r, a) }),
		text(web.T(r, "Employee"), func(a *RegionAction) string { return a.User }),
		text(web.T(r, "Reason"), func(a *RegionAction) string { return a.Reason }),
		text(web.T(r, "Conflict"), func(a *RegionAction) string { return conflictText(r, a.Conflict) }),
		text(web.T(r, "Review"), func(a *RegionAction) string { return a.ReviewedBy }),
	})
}

func subject(r *console.Request, a *RegionAction) web.Cell {
	c := web.ID(cmp.Or(a.Login, a.Subscription, a.Account, a.Target))
	switch {
	case a.Customer != "" && r.Can(access.CustomersRead):
		c.Href = web.Path("/console/customers", a.Customer)
	case a.Booked && (a.Kind == string(uptime.Declared) || a.Kind == string(uptime.Ended)) && r.Can(access.TicketsRead):
		return web.Cell{Text: web.T(r, "Outage"), Href: web.Path("/console/outages", a.Target), Export: a.Target}
	case len(a.Changes) > 0:
		c.Href = web.Path("/console/regions", a.Region)
	}
	return c
}

func details(ctx context.Context, a *RegionAction) string {
	var parts []string
	for _, v := range a.Changes {
		switch value := web.LTR(ctx, v.After); {
		case v.Field == "secret":
			parts = append(parts, web.T(ctx, "new secret"))
		case v.Field == "coa":
			parts = append(parts, web.LTR(ctx, "CoA "+v.After))
		case v.Before == "":
			parts = append(parts, value)
		default:
			parts = append(parts, web.T(ctx, "{new} instead of {old}", value, web.LTR(ctx, v.Before)))
		}
	}
	if a.MAC != "" {
		parts = append(parts, web.LTR(ctx, a.MAC))
	}
	if a.Account != "" && a.Target != "" && a.Conflict != repairs.BarredAgain {
		parts = append(parts, web.LTR(ctx, a.Target))
	}
	if a.Until != nil {
		parts = append(parts, web.T(ctx, "until {time}", web.DateTime(ctx, *a.Until)))
	}
	return web.Join(ctx, parts...)
}

func actor(ctx context.Context, a *RegionAction) string {
	if a.User == "" && a.By == "customer" {
		return web.T(ctx, "The customer")
	}
	return cmp.Or(a.User, web.T(ctx, "The region's rules"))
}

func result(ctx context.Context, a *RegionAction) web.Cell {
	switch {
	case !a.Booked:
		return web.Tag(web.Info, web.T(ctx, "Being booked"))
	case a.Conflict != "":
		return web.Tag(web.Bad, web.T(ctx, "Conflict")).WithNote(conflictText(ctx, a.Conflict))
	case a.Late:
		return web.Tag(web.OK, web.T(ctx, "Accepted")).WithNote(web.T(ctx, "Found on a disk of the lost region."))
	}
	return web.Tag(web.OK, web.T(ctx, "Accepted"))
}
