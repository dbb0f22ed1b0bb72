package pages

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/office/console"
	"meridian/central/office/internal/platform/sandbox"
	"meridian/internal/web"
)

// announceDemo says on every page what the demo is doing. When it is ready, the home page has a tour.
func announceDemo(ctx context.Context, r *console.Request) (notice templ.Component, readOnly string) {
	var demo sandbox.Demo
	if r.Get(sandbox.DemoRoute, &demo) != nil || demo.Stage == "" {
		return nil, ""
	}
	watch := web.Action{Label: web.T(ctx, "Watch the regions"), Href: "/console/regions", Hide: !r.Can(access.NetworkRead)}
	switch demo.Stage {
	case "history":
		now := web.LocaleOf(r).Now
		readOnly = web.T(ctx, "The console is read-only until the demo's history reaches today.")
		text := web.T(ctx, "Simulated date: {date}.", web.Date(web.RealTime(ctx), now)) + " " + readOnly
		notice = historyProgress(text, int(now.Sub(demo.From).Hours()), int(demo.To.Sub(demo.From).Hours()))
	case "outage":
		notice = web.Notice(web.Info, "",
			web.T(ctx, "The demo has cut region north off, and will kill its leader. Subscribers stay online."), watch)
	case "recovery":
		notice = web.Notice(web.Info, "",
			web.T(ctx, "Region north is back. The demo checks that no charge was lost or doubled."), watch)
	default:
		return tourView(tour(ctx, r)), ""
	}
	return stageView(notice), readOnly
}

// tour returns the stops that the user may open, on the home page only.
func tour(ctx context.Context, r *console.Request) (stops []web.Cell) {
	add := func(need access.Permission, path, title, text string) {
		if r.HTTP.URL.Path == console.HomePath && r.Can(need) && !r.User.Limited() {
			stops = append(stops, web.Link(title, console.HomePath+path).WithNote(text))
		}
	}
	add(access.NetworkRead, "regions/north", web.T(ctx, "Regions that work alone"),
		web.T(ctx, "A region keeps authorising and charging without the centre."))
	add(access.BranchesRead, "branches/hilltop/check", web.T(ctx, "Audit a branch before the takeover"),
		web.T(ctx, "See what Hilltop's old billing system was hiding."))
	add(access.CatalogWrite, "plan-forecasts", web.T(ctx, "Retire old plans"),
		web.T(ctx, "Forecast each customer's bill before anybody is moved."))
	add(access.CustomersRead, "customers/abelova", web.T(ctx, "Why a line does not work"),
		web.T(ctx, "The customer's page names the cause and the remedy."))
	add(access.JobsManage, "sandbox", web.T(ctx, "Rehearse next month"),
		web.T(ctx, "Move the clock, and read the invoices before they are real."))
	return stops
}
