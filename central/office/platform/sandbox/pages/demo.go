package pages

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/sandbox"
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
	if r.HTTP.URL.Path != console.HomePath || r.User.Limited() {
		return nil
	}
	add := func(path, title, text string, needs ...access.Permission) {
		if !slices.ContainsFunc(needs, func(p access.Permission) bool { return !r.Can(p) }) {
			stops = append(stops, web.Link(title, console.HomePath+path).WithNote(text))
		}
	}
	add("regions/north", web.T(ctx, "Regions that work alone"),
		web.T(ctx, "A region keeps authorising and charging without the centre."), access.NetworkRead)
	add("branches/hilltop/check", web.T(ctx, "Audit a branch before the takeover"),
		web.T(ctx, "See what Hilltop's old billing system was hiding."), access.BranchesRead)
	add("plan-forecasts"+oldest(r, "/v1/plan-forecasts"), web.T(ctx, "Retire old plans"),
		web.T(ctx, "Twelve plans become four. Compare the first wave with its forecast, and start the next."),
		access.CatalogRead, access.MoneyRead)
	add("customers"+timelinePath(r), web.T(ctx, "One customer's timeline"),
		web.T(ctx, "A takeover, a discount, a pause and a coming change, with what each costs."),
		access.CustomersRead, access.PersonalRead)
	add("outages"+oldest(r, "/v1/outages"), web.T(ctx, "An outage and its credits"),
		web.T(ctx, "A router's port failed, and each line got back the time that it lost."), access.TicketsRead)
	add("reports/list-price-to-cash?period=last_month&by=branch", web.T(ctx, "From list price to cash"),
		web.T(ctx, "Find the branch that gives away too much."), access.ReportsRead, access.MoneyRead)
	add("churn", web.T(ctx, "Churn risk"),
		web.T(ctx, "See which of the invented customers may leave, and why."), access.ReportsRead, access.MoneyRead)
	add("books/periods", web.T(ctx, "Close a month"),
		web.T(ctx, "The earlier months are closed, and the last one is ready."), access.BooksRead, access.MoneyRead)
	add("sandbox", web.T(ctx, "Rehearse next month"),
		web.T(ctx, "Move the clock, and read the invoices before they are real."), access.JobsManage)
	return stops
}

// oldest returns "/ID" for the last item of a list that begins with the newest. That is the demo's own, whatever
// visitors have added. If there is none, or the user may not read the list, it returns "".
func oldest(r *console.Request, route string) string {
	var list struct{ Items []struct{ ID string } }
	if r.Get(route, &list) != nil || len(list.Items) == 0 {
		return ""
	}
	return "/" + list.Items[len(list.Items)-1].ID
}

// timelinePath returns the path below the customers of the service whose timeline the demo has filled, or "".
func timelinePath(r *console.Request) string {
	var list struct {
		Items []struct{ ID, Customer string }
	}
	if r.Get("/v1/subscriptions?login=lake000015", &list) != nil || len(list.Items) == 0 {
		return ""
	}
	return "/" + list.Items[0].Customer + "/service?service=" + list.Items[0].ID
}
