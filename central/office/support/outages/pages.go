package outages

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

const textContext = web.Context("outages")

const home = "/console/outages"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.TicketsRead, listPage)
	pages.Form(home+"/new", access.TicketsWrite, func(r *console.Request) error { return editPage(r, Outage{}) })
	pages.Get(home+"/{id}", access.TicketsRead, with(outagePage))
	pages.Form(home+"/{id}/update", access.TicketsWrite, with(editPage))
	pages.Form(home+"/{id}/resolve", access.TicketsWrite, with(resolvePage))
	pages.Form(home+"/{id}/answer", access.TicketsWrite, with(answerPage))
	pages.Form(home+"/{id}/correct", access.TicketsWrite, with(correctPage))
	pages.Get(home+"/{id}/lines", access.TicketsRead, with(linesPage))
	pages.Post(home+"/{id}/measure", access.TicketsWrite, measureButton)
	pages.Post(home+"/{id}/compensate", access.BalancesAdjust, with(compensateButton))
	pages.Form(ruleHome, access.BillingConfigure, rulePage)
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
	switch {
	case o.cancelled():
		return web.Tag(web.Neutral, web.T(ctx, "Cancelled"))
	case o.ResolvedAt != nil:
		return web.Tag(web.OK, web.T(ctx, "Resolved"))
	case o.ahead(ctx):
		return web.Tag(web.Info, web.T(ctx, "Planned"))
	}
	return web.Tag(web.Bad, web.T(ctx, "Ongoing"))
}

func (b *Banner) ahead(ctx context.Context) bool {
	return b.PlannedUntil != nil && b.StartedAt.After(web.LocaleOf(ctx).Now)
}

func (o Outage) where(ctx context.Context) string {
	regions := strings.Join(o.Regions, ", ")
	if o.Scope == nil {
		return cmp.Or(regions, web.T(ctx, "All regions"))
	}
	parts := []string{regions, o.Scope.NAS, o.Scope.Prefix, o.Scope.Tag}
	if o.Scope.Listed > 0 {
		parts = append(parts, web.T(ctx, "Listed services: {count}", web.Number(ctx, o.Scope.Listed)))
	}
	return web.Join(ctx, parts...)
}

// resolveLabel names the step that ends the outage.
func (o Outage) resolveLabel(ctx context.Context) string {
	if o.ahead(ctx) {
		return web.T(ctx, "Cancel the work")
	}
	return web.T(ctx, "Resolve the outage")
}

func (o Outage) timeline(ctx context.Context) []web.Event {
	out := make([]web.Event, len(o.History))
	for i, s := range o.History {
		kind := map[string]string{"announced": web.T(ctx, "Announced"), "updated": web.T(ctx, "Updated"), "resolved": web.T(ctx, "Resolved"),
			"corrected": web.T(ctx, "Corrected"),
			"answered": web.T(ctx, "Tickets answered: {sent} of {all}", web.Number(ctx, s.Sent),
				web.Number(ctx, s.Tickets))}[s.Kind]
		out[len(out)-1-i] = web.Event{Text: cmp.Or(s.Text, kind), At: s.At, Note: web.Join(ctx, kind, s.Author)}
	}
	return out
}

func listPage(r *console.Request) error {
	return console.List[Outage]{Title: web.T(r, "Outages"), Path: apiPath,
		Empty:   web.T(r, "There are no outages. Announce one to warn the affected customers in self-care."),
		Actions: []web.Action{{Label: web.T(r, "Announce an outage"), Href: home + "/new", Primary: true, Hide: !r.Can(access.TicketsWrite)}},
		Filters: []web.Field{{Name: "state", Label: web.T(r, "Status"), Options: []web.Option{
			{Value: "active", Label: web.T(r, "Ongoing")}, {Value: "planned", Label: web.T(r, "Planned")},
			{Value: "resolved", Label: web.T(r, "Resolved")}, {Value: "compensate", Label: web.T(r, "To compensate again")}}}},
		Columns: []web.Column[Outage]{
			{Title: web.T(r, "Outage"), Cell: func(o Outage) web.Cell { return web.Link(o.Title, web.Path(home, o.ID)) }},
			{Title: web.T(r, "Status"), Cell: func(o Outage) web.Cell { return o.tag(r) }},
			{Title: web.T(r, "Where"), Cell: func(o Outage) web.Cell { return web.Text(o.where(r)) }},
			{Title: web.T(r, "Start"), Cell: func(o Outage) web.Cell { return web.TimeCell(r, o.StartedAt) }},
			{Title: web.T(r, "Open tickets"), Numeric: true, Cell: func(o Outage) web.Cell { return web.Text(strconv.FormatInt(o.OpenTickets, 10)) }},
		},
	}.Serve(r)
}

func outagePage(r *console.Request, o Outage) error {
	var list api.List[tickets.Ticket]
	if err := r.Get(web.URL(web.Path(apiPath, o.ID, "tickets"), "limit", "50", "after", r.Query("after")), &list); err != nil {
		return err
	}
	v := &impactView{Outage: o, r: r}
	if err := v.load(); err != nil {
		return err
	}
	return r.Render(o.Title, outageView(o, v, r.Can(access.TicketsWrite), list, []web.Column[tickets.Ticket]{
		{Title: web.T(r, "Ticket"), Cell: func(t tickets.Ticket) web.Cell {
			return web.Link(cmp.Or(t.Subject, t.ID), web.Path("/console/tickets", t.ID)).WithNote(web.Join(r, t.ID, t.CustomerName))
		}},
		{Title: web.T(r, "Status"), Cell: func(t tickets.Ticket) web.Cell { return tickets.StateTag(r, t.State) }},
		{Title: web.T(r, "Time"), Cell: func(t tickets.Ticket) web.Cell { return web.TimeCell(r, t.CreatedAt) }},
	}))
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
		options = append(options, web.Option{
			Value: t.ID, Label: cmp.Or(t.Subject, t.ID),
			Hint: web.Join(r, t.ID, t.CustomerName, web.DateTime(r, t.CreatedAt)),
		})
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

// ticketCard shows a ticket's outage, or offers those that affect its customer, or else the ongoing ones.
func ticketCard(r *console.Request, t *tickets.Detail) templ.Component {
	var list api.List[Outage]
	action, label := "unlink", web.T(r, "Unlink this ticket")
	err := r.Get(web.URL(apiPath, "ticket", t.ID), &list)
	lead := web.Group()
	if err == nil && len(list.Items) == 0 && t.State != tickets.Closed {
		action, label = "link", web.T(r, "Link this ticket")
		lead = web.Notice(web.Warn, "", web.T(r, "This customer is affected."))
		err = r.Get(web.URL(apiPath, "around", t.ID, "limit", "10"), &list)
	}
	if err == nil && len(list.Items) == 0 && t.State != tickets.Closed && r.Can(access.TicketsWrite) {
		lead = web.Text(web.T(r, "None of these is known to affect this customer."))
		err = r.Get(web.URL(apiPath, "state", "active", "limit", "10"), &list)
	}
	if err != nil || len(list.Items) == 0 {
		return nil
	}
	return cardView(lead, list.Items, func(o Outage) web.Action {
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
		tone, lead, when := web.Bad, web.T(ctx, "Known outage:"), web.T(ctx, "Since {time}", web.DateTime(ctx, b.StartedAt))
		if b.PlannedUntil != nil {
			tone, lead, when = web.Info, web.T(ctx, "Planned work:"), web.DateTime(ctx, b.StartedAt)
		}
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
