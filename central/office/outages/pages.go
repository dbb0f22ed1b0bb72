package outages

import (
	"cmp"
	"context"
	"embed"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/care/frame"
	"meridian/central/office/care/status"
	"meridian/central/office/console"
	"meridian/central/office/tickets"
	"meridian/internal/web"
)

//go:embed locales
var locales embed.FS

const home = "/console/outages"

func registerPages(c *console.Console) {
	pages := c.Pages(locales)
	pages.Get(home, access.TicketsRead, listPage)
	pages.Form(home+"/new", access.TicketsWrite, func(r *console.Request) error { return editPage(r, Outage{}) })
	pages.Get(home+"/{id}", access.TicketsRead, with(outagePage))
	pages.Form(home+"/{id}/update", access.TicketsWrite, with(editPage))
	pages.Form(home+"/{id}/resolve", access.TicketsWrite, answerPage("resolve", web.Mark("Resolve the outage")))
	pages.Form(home+"/{id}/answer", access.TicketsWrite, answerPage("answer", web.Mark("Reply to all tickets")))
	pages.Form(home+"/{id}/candidates", access.TicketsWrite, with(candidatesPage))
	pages.Post(home+"/{id}/link", access.TicketsWrite, linkButton("link"))
	pages.Post(home+"/{id}/unlink", access.TicketsWrite, linkButton("unlink"))
	console.Extend(pages, frame.Alert(customerAlert))
}

func with(page func(*console.Request, Outage) error) console.Handler {
	return func(r *console.Request) error {
		var o Outage
		if err := r.Get(web.Path(apiPath, r.Param("id")), &o); err != nil {
			return err
		}
		return page(r, o)
	}
}

func (o Outage) tag(ctx context.Context) web.Cell {
	if o.ResolvedAt != nil {
		return web.Tag(web.OK, web.T(ctx, "Resolved"))
	}
	return web.Tag(web.Bad, web.T(ctx, "Ongoing"))
}

func (o Outage) where(ctx context.Context) string {
	return cmp.Or(strings.Join(o.Regions, ", "), web.T(ctx, "All regions"))
}

func (o Outage) timeline(ctx context.Context) []web.Event {
	out := make([]web.Event, len(o.History))
	for i, s := range o.History {
		kind := map[string]string{"announced": web.T(ctx, "Announced"), "updated": web.T(ctx, "Updated"), "resolved": web.T(ctx, "Resolved"),
			"answered": web.T(ctx, "Tickets answered: {sent} of {all}", web.Number(ctx, s.Sent), web.Number(ctx, s.Tickets))}[s.Kind]
		out[len(out)-1-i] = web.Event{Text: s.Text, At: s.At, Note: web.Join(ctx, kind, s.Author)}
	}
	return out
}

func listPage(r *console.Request) error {
	return console.List[Outage]{Title: web.T(r, "Outages"), Path: apiPath, Empty: web.T(r, "There are no outages. Announce one to warn the affected customers in self-care."),
		Actions: []web.Action{{Label: web.T(r, "Announce an outage"), Href: home + "/new", Primary: true, Hide: !r.Can(access.TicketsWrite)}},
		Filters: []web.Field{{Name: "state", Label: web.T(r, "Status"), Options: []web.Option{{Value: "active", Label: web.T(r, "Ongoing")}, {Value: "resolved", Label: web.T(r, "Resolved")}}}},
		Columns: []web.Column[Outage]{
			{Title: web.T(r, "Outage"), Cell: func(o Outage) web.Cell { return web.Link(o.Title, web.Path(home, o.ID)) }},
			{Title: web.T(r, "Status"), Cell: func(o Outage) web.Cell { return o.tag(r) }},
			{Title: web.T(r, "Regions"), Cell: func(o Outage) web.Cell { return web.Text(o.where(r)) }},
			{Title: web.T(r, "Announced"), Cell: func(o Outage) web.Cell { return web.TimeCell(r, o.StartedAt) }},
			{Title: web.T(r, "Open tickets"), Numeric: true, Cell: func(o Outage) web.Cell { return web.Text(strconv.FormatInt(o.OpenTickets, 10)) }},
		},
	}.Serve(r)
}

func outagePage(r *console.Request, o Outage) error {
	var list api.List[tickets.Ticket]
	if err := r.Get(web.URL(web.Path(apiPath, o.ID, "tickets"), "limit", "50", "after", r.Query("after")), &list); err != nil {
		return err
	}
	return r.Render(o.Title, outageView(o, r.Can(access.TicketsWrite), list, []web.Column[tickets.Ticket]{
		{Title: web.T(r, "Ticket"), Cell: func(t tickets.Ticket) web.Cell {
			return web.Link(cmp.Or(t.Subject, t.ID), web.Path("/console/tickets", t.ID)).WithNote(web.Join(r, t.ID, t.CustomerName))
		}},
		{Title: web.T(r, "Status"), Cell: func(t tickets.Ticket) web.Cell { return tickets.StateTag(r, t.State) }},
		{Title: web.T(r, "Time"), Cell: func(t tickets.Ticket) web.Cell { return web.TimeCell(r, t.CreatedAt) }},
	}))
}

func editPage(r *console.Request, o Outage) error {
	title, target := web.T(r, "Announce an outage"), apiPath
	if o.ID != "" {
		title, target = web.T(r, "Post an update"), web.Path(apiPath, o.ID)
	}
	if f := r.Form; r.Submitted() {
		if r.Submit(target, web.Bind(r, f, Announcement{}), &o) {
			return r.Redirect(web.Path(home, o.ID), web.T(r, "The affected customers now see it in self-care."))
		}
	} else if o.ID != "" {
		f.Fill(Announcement{Title: o.Title, Regions: o.Regions, AllRegions: len(o.Regions) == 0, Notice: o.Notice})
		if o.ExpectedAt != nil {
			f.Set("expected_at", o.ExpectedAt.In(web.LocaleOf(r).Zone).Format("2006-01-02T15:04"))
		}
	}
	var names RegionNames
	if err := r.Get(apiPath+"/regions", &names); err != nil {
		return err
	}
	return r.Render(title, editView(title, r.Form, names.Regions, !r.User.Limited()))
}

func answerPage(action, title string) console.Handler {
	return with(func(r *console.Request, o Outage) error {
		if r.Submitted() && r.Submit(web.Path(apiPath, o.ID, action), web.Bind(r, r.Form, Answer{}), nil) {
			return r.Redirect(web.Path(home, o.ID), "")
		}
		return r.Render(web.T(r, title), answerView(web.T(r, title), r.Form, o))
	})
}

// candidatesPage ticks the tickets about the connection beforehand.
func candidatesPage(r *console.Request, o Outage) error {
	if r.Submitted() && r.Submit(web.Path(apiPath, o.ID, "link"), Selection{Tickets: r.Form.List("tickets")}, nil) {
		return r.Redirect(web.Path(home, o.ID), "")
	}
	var list api.List[tickets.Ticket]
	if err := r.Get(web.URL(web.Path(apiPath, o.ID, "tickets"), "candidates", "true", "limit", "200", "after", r.Query("after")), &list); err != nil {
		return err
	}
	var options []web.Option
	for _, t := range list.Items {
		options = append(options, web.Option{Value: t.ID, Label: cmp.Or(t.Subject, t.ID), Hint: web.Join(r, t.ID, t.CustomerName, web.DateTime(r, t.CreatedAt))})
		if !r.Submitted() && t.Category == "connection" {
			r.Form.Values.Add("tickets", t.ID)
		}
	}
	return r.Render(web.T(r, "Link tickets"), candidatesView(r.Form, o, options, list.Next))
}

func linkButton(action string) console.Handler {
	return func(r *console.Request) error {
		if err := r.Post(web.Path(apiPath, r.Param("id"), action), Selection{Tickets: []string{r.Query("ticket")}}, nil); err != nil {
			return err
		}
		return r.Redirect(web.Path("/console/tickets", r.Query("ticket")), "")
	}
}

// ticketCard shows a ticket's outage, or offers the ongoing ones.
func ticketCard(r *console.Request, t *tickets.Detail) templ.Component {
	var list api.List[Outage]
	action, label := "unlink", web.T(r, "Unlink this ticket")
	err := r.Get(web.URL(apiPath, "ticket", t.ID), &list)
	if err == nil && len(list.Items) == 0 && t.State != tickets.Closed && r.Can(access.TicketsWrite) {
		action, label = "link", web.T(r, "Link this ticket")
		err = r.Get(web.URL(apiPath, "state", "active", "limit", "10"), &list)
	}
	if err != nil || len(list.Items) == 0 {
		return nil
	}
	return cardView(list.Items, func(o Outage) web.Action {
		return web.Action{Label: label, Href: web.URL(web.Path(home, o.ID, action), "ticket", t.ID), Post: true, Hide: !r.Can(access.TicketsWrite)}
	})
}

// customerAlert tells an agent of the outages that the caller may be asking about.
func customerAlert(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	var found CustomerOutages
	if err := r.Get(web.Path("/v1/customers", o.ID, "outages"), &found); err != nil {
		return web.Notice(web.Warn, web.T(ctx, "Outages could not be checked."), r.Explain(err))
	}
	var notices []templ.Component
	for _, b := range found.Items {
		tone, lead, when := web.Bad, web.T(ctx, "Known outage:"), web.T(ctx, "Announced: {time}", web.DateTime(ctx, b.StartedAt))
		if b.ResolvedAt != nil {
			tone, lead, when = web.OK, web.T(ctx, "An outage is over:"), web.DateTime(ctx, *b.ResolvedAt)
		} else if b.ExpectedAt != nil {
			when = web.Join(ctx, when, web.T(ctx, "Expected end: {time}", web.DateTime(ctx, *b.ExpectedAt)))
		}
		notices = append(notices, web.Notice(tone, lead, web.Join(ctx, b.Notice.In(web.LocaleOf(ctx).Language), when),
			web.Action{Label: web.T(ctx, "Outages"), Href: home, Hide: !r.CanOpen(home)}))
	}
	return web.Group(notices...)
}
