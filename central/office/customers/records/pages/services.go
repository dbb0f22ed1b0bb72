package pages

import (
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func planCell(ctx context.Context, c *records.Summary) web.Cell {
	if s := c.Services; s.Count > len(s.Plans) {
		return web.Text(web.N(ctx, s.Count, "{n} service", "{n} services"))
	}
	return web.Text(strings.Join(c.Services.Plans, " + "))
}

func regionCell(c *records.Summary) web.Cell {
	regions := slices.Concat(c.Regions, c.Services.Regions)
	slices.Sort(regions)
	return web.Text(strings.Join(slices.Compact(regions), ", "))
}

// statusCell shows what needs attention. Otherwise, with live, it shows whether the customer is online.
func statusCell(ctx context.Context, c *records.Summary, live bool) web.Cell {
	s := c.Services
	tag := overallStatus(ctx, slices.Concat(c.States, s.States))
	switch {
	case !live || tag.Tone != web.OK || s.Online == nil:
		return tag
	case *s.Online == 0:
		return web.Tag(web.Neutral, web.T(ctx, "Not connected"))
	case *s.Online < s.Count && c.Kind == "company": // a person's other services are mostly add-ons
		return web.Tag(web.OK, web.T(ctx, "{some} of {all} online", web.Number(ctx, *s.Online), web.Number(ctx, s.Count)))
	}
	return web.Tag(web.OK, web.T(ctx, "Online"))
}

// unitsCard shows the services of a company's branches on its overview.
func unitsCard(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	if o.Kind != "company" {
		return nil
	}
	var units records.Page
	if err := r.Get(web.URL(apiPath, "parent", o.ID, "services", "true", "limit", "25"), &units); err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	if len(units.Items) == 0 {
		return nil
	}
	type row = records.Summary
	all := web.Action{Label: web.T(ctx, "Show all"), Href: web.URL(listPath, "parent", o.ID), Hide: units.Next == ""}
	return unitsView(web.T(ctx, "Subsidiaries and departments"), all, web.Table([]web.Column[row]{
		{Title: web.T(ctx, "Name"), Cell: func(c row) web.Cell { return customerCell(r, c.ID, c.Name) }},
		{Title: web.T(ctx, "Plan"), Cell: func(c row) web.Cell { return planCell(ctx, &c) }},
		{Title: web.T(ctx, "Region"), Cell: func(c row) web.Cell { return regionCell(&c) }},
		{Title: web.T(ctx, "Status"), Cell: func(c row) web.Cell { return statusCell(ctx, &c, true) }},
	}, units.Items, ""))
}
