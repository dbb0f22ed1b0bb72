package pages

import (
	"cmp"
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

func backToSettings(ctx context.Context) web.Action {
	return web.Action{Label: web.T(ctx, "Ticket settings"), Href: settingsPath}
}

func settingsPage(r *console.Request) error {
	list, err := loadChoices(r)
	if err != nil {
		return err
	}
	policies, err := items[sla.Policy](r, policiesRoute)
	if err != nil {
		return err
	}
	type row = tickets.Choice
	card := func(kind, heading, add string) templ.Component {
		return inside(web.Card(heading, web.Action{Label: add, Href: web.URL(settingsPath+"/edit", "kind", kind)}), web.Table([]web.Column[row]{
			{Title: kindName(r, kind), Cell: func(c row) web.Cell {
				cell := web.Link(web.T(r, c.Name), web.URL(settingsPath+"/edit", "kind", kind, "id", c.ID))
				if c.Retired {
					cell.Note = web.T(r, "No longer offered")
				}
				return cell
			}},
			{Title: web.T(r, "Queue"), Hide: kind != tickets.Category, Cell: func(c row) web.Cell { return web.Text(list.name(r, tickets.Queue, c.Queue)) }},
			{Title: web.T(r, "Priority"), Hide: kind != tickets.Category, Cell: func(c row) web.Cell { return priorityCell(r, c.Priority) }},
			{Title: web.T(r, "Message"), Hide: kind != tickets.CannedReply, Cell: func(c row) web.Cell { return web.Text(web.T(r, c.Text)) }},
		}, slices.DeleteFunc(slices.Clone(list), func(c row) bool { return c.Kind != kind }), ""))
	}
	name := web.T(r, "Ticket settings")
	return r.Render(name, web.Header(web.Head{Title: name, Back: web.Action{Label: web.T(r, "Tickets"), Href: listPath}}), policiesCard(r, policies),
		inside(web.Columns(), card(tickets.Category, web.T(r, "Categories"), web.T(r, "New category")),
			card(tickets.Queue, web.T(r, "Queues"), web.T(r, "New queue"))),
		card(tickets.CannedReply, web.T(r, "Canned replies"), web.T(r, "New canned reply")))
}

func choicePage(r *console.Request) error {
	list, err := loadChoices(r)
	if err != nil {
		return err
	}
	f, c := r.Form, list.find(r.Query("kind"), r.Query("id"))
	in := web.Bind(r, f, tickets.Choice{})
	in.Kind, in.ID = c.Kind, c.ID
	switch {
	case kindName(r, c.Kind) == "":
		return r.Redirect(settingsPath, "")
	case !r.Submitted():
		c.Priority = cmp.Or(c.Priority, "normal")
		f.Fill(c)
	case r.Submit("/v1/ticket-settings", in, nil):
		return r.Redirect(settingsPath, web.T(r, "The setting was saved."))
	}
	own := map[string]templ.Component{
		tickets.Category: web.Group(f.Select(list.field(r, tickets.Queue, "")), f.Select(priorityField(r))),
		tickets.CannedReply: f.TextArea(web.Field{Name: "text", Label: web.T(r, "Message"), Rows: 6, Required: true,
			Hint: web.T(r, "Write {first} for the customer's name, and {second} for the ticket's number.", "{name}", "{ticket}")}),
	}
	return formPage(r, kindName(r, c.Kind), backToSettings(r), f.Post(""),
		f.Input(web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Autofocus: true}),
		own[c.Kind], f.Checkbox(web.Field{Name: "retired", Label: web.T(r, "No longer offered")}), web.Submit(web.T(r, "Save"), settingsPath))
}
