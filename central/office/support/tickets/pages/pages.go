// Package pages holds the console's pages for tickets, disputes and SLA policies.
package pages

import (
	"context"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

const textContext = web.Context("tickets/pages")

const (
	listPath     = "/console/tickets"
	settingsPath = "/console/ticket-settings"
	refresh      = 15 * time.Second
)

// Pages lets other features add to the ticket page.
type Pages struct {
	cards []func(*console.Request, *tickets.Detail) templ.Component
}

// AddCard adds to the side column of the ticket page. card may return nil. Call it while the features register.
func (p *Pages) AddCard(card func(*console.Request, *tickets.Detail) templ.Component) {
	p.cards = append(p.cards, card)
}

// Register adds the pages, and the alerts in the top bar and on the home page.
func Register(c *console.Console) *Pages {
	const read, write, configure = access.TicketsRead, access.TicketsWrite, access.TicketsConfigure
	const one, customer = listPath + "/{id}", "/console/customers/{id}/"
	out, p := &Pages{}, c.Pages(textContext)
	p.Status(write, alerts)

	console.Extend(p, console.Finder{Find: findTickets, List: func(q string) string { return web.URL(listPath, "number", ticketNumber(q)) }})
	p.Get(listPath, read, listPage)
	p.Get(listPath+"/new", write, chooseCustomerPage)
	p.Get(customer+"tickets", read, customerPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Tickets"), Page: "tickets", Order: 60})
	p.Form(customer+"new-ticket", write, newPage)
	p.Form(customer+"sla", configure, accountPolicyPage)
	p.Form("/console/invoices/{id}/dispute", write, disputePage)

	p.Get(one, read, onTicket(out.ticketPage))
	p.Post(one, write, onTicket(out.ticketPage))
	p.Get(one+"/files/{file}", read, func(r *console.Request) error {
		return r.Relay(web.Path("/v1/tickets", r.Param("id"), "files", r.Param("file")))
	})
	p.Post(one+"/take", write, onTicket(func(v *view) error { return v.act("change", tickets.Routing{Assignee: &v.User.Login}) }))
	p.Post(one+"/close", write, onTicket(func(v *view) error { return v.act("close", nil) }))
	p.Post(one+"/reopen", write, onTicket(func(v *view) error { return v.act("reopen", nil) }))
	p.Form(one+"/change", write, onTicket(changePage))
	p.Form(one+"/attach", write, onTicket(attachPage))
	p.Form(one+"/erase", access.CustomersErase, onTicket(erasePage))
	p.Form(one+"/credit", access.InvoicesCorrect, onTicket(creditPage))
	p.Form(one+"/refuse", access.InvoicesCorrect, onTicket(refusePage))
	p.Form(one+"/withdraw", write, onTicket(withdrawPage))
	p.Form(one+"/penalties/{clock}/grant", access.BalancesAdjust, onTicket(grantPage))
	p.Form(one+"/penalties/{clock}/decline", access.BalancesAdjust, onTicket(declinePage))

	p.Get(settingsPath, configure, settingsPage)
	p.Form(settingsPath+"/edit", configure, choicePage)
	p.Form(settingsPath+"/policy", configure, policyPage)
	return out
}

// choices are the queues, categories and canned replies.
type choices []tickets.Choice

func loadChoices(r *console.Request) (choices, error) {
	return items[tickets.Choice](r, "/v1/ticket-settings")
}

func items[T any](r *console.Request, route string) ([]T, error) {
	var list api.List[T]
	err := r.Get(route, &list)
	return list.Items, err
}

func (list choices) find(kind, id string) tickets.Choice {
	if i := slices.IndexFunc(list, func(c tickets.Choice) bool { return c.Kind == kind && c.ID == id }); i >= 0 {
		return list[i]
	}
	return tickets.Choice{Kind: kind}
}

func (list choices) name(ctx context.Context, kind, id string) string {
	return web.T(ctx, list.find(kind, id).Name)
}

// field offers the choices of a kind that are in use, and the current one.
func (list choices) field(ctx context.Context, kind, current string) web.Field {
	field := web.Field{Name: kind, Label: kindName(ctx, kind)}
	for _, c := range list {
		if c.Kind == kind && (!c.Retired || c.ID == current) {
			field.Options = append(field.Options, web.Option{Value: c.ID, Label: web.T(ctx, c.Name)})
		}
	}
	return field
}

func kindName(ctx context.Context, kind string) string {
	return web.T(ctx, map[string]string{
		tickets.Queue: web.Mark("Queue"), tickets.Category: web.Mark("Category"),
		tickets.CannedReply: web.Mark("Canned reply"),
	}[kind])
}

func priorityCell(ctx context.Context, priority string) web.Cell {
	name := map[string]string{"urgent": web.Mark("Urgent"), "high": web.Mark("High"), "normal": web.Mark("Normal"), "low": web.Mark("Low")}[priority]
	return web.Tag(map[string]web.Tone{"urgent": web.Bad, "high": web.Warn}[priority], web.T(ctx, name))
}

func priorityField(ctx context.Context, first ...web.Option) web.Field {
	for _, p := range sla.Priorities() {
		first = append(first, web.Option{Value: p, Label: priorityCell(ctx, p).Text})
	}
	return web.Field{Name: "priority", Label: web.T(ctx, "Priority"), Options: first}
}

func assigneeField(r *console.Request, current string) (web.Field, error) {
	users, err := items[tickets.Assignee](r, "/v1/ticket-assignees")
	if u := (tickets.Assignee{Login: current}); current != "" && !slices.Contains(users, u) {
		users = append(users, u)
	}
	field := web.Field{Name: "assignee", Label: web.T(r, "Assignee"), Options: []web.Option{{Label: web.T(r, "Nobody")}}}
	for _, u := range users {
		field.Options = append(field.Options, web.Option{Value: u.Login, Label: u.Login})
	}
	return field, err
}

// formPage shows a form alone on a page.
func formPage(r *console.Request, title string, back web.Action, form templ.Component, fields ...templ.Component) error {
	return r.Render(title, web.Header(web.Head{Title: title, Back: back}), narrow(inside(web.Card(""), inside(form, fields...))))
}

func uploads(r *console.Request) []tickets.File {
	files, err := tickets.FormFiles(r.HTTP)
	r.Check(err)
	return files
}
