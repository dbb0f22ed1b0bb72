// Package pages is the console's pages for outgoing webhooks: endpoints and their deliveries.
package pages

import (
	"context"
	"slices"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/webhooks"
	"meridian/internal/web"
)

const textContext = web.Context("webhooks/pages")

const (
	home  = "/console/webhooks"
	route = "/v1/webhooks"
)

// Register adds the pages.
func Register(c *console.Console) {
	p, need := c.Pages(textContext), access.WebhooksManage
	p.Get(home, need, listPage)
	p.Form(home+"/new", need, newPage)
	p.Get(home+"/{id}", need, endpointPage)
	p.Form(home+"/{id}/edit", need, editPage)
	p.Form(home+"/{id}/secret", need, secretPage)
	p.Form(home+"/{id}/delete", need, deletePage)
	p.Post(home+"/{id}/test", need, sendTest)
	p.Post(home+"/{id}/replay", need, replayFailed)
	p.Get(home+"/{id}/deliveries/{delivery}", need, deliveryPage)
	p.Post(home+"/{id}/deliveries/{delivery}/replay", need, replayDelivery)
}

type endpoint = webhooks.WebhookEndpoint

func load(r *console.Request) (*endpoint, error) {
	var e endpoint
	return &e, r.Get(web.Path(route, r.Param("id")), &e)
}

func statusTag(ctx context.Context, e *endpoint) web.Cell {
	switch {
	case e.Paused:
		return web.Tag(web.Warn, web.T(ctx, "Paused"))
	case e.Error != "":
		return web.Tag(web.Bad, web.T(ctx, "Failing"))
	}
	return web.Tag(web.OK, web.T(ctx, "Active"))
}

func filterText(ctx context.Context, e *endpoint) string {
	if len(e.Events) == 0 {
		return web.T(ctx, "All events")
	}
	return web.Join(ctx, e.Events...)
}

func listPage(r *console.Request) error {
	return console.List[endpoint]{
		Title: web.T(r, "Webhooks"), Path: route, NoExport: true,
		Actions: []web.Action{{Label: web.T(r, "Add endpoint"), Href: home + "/new", Primary: true}},
		Empty:   web.T(r, "Add an endpoint to send events, such as payments and suspensions, to a CRM or helpdesk."),
		Columns: []web.Column[endpoint]{
			{Title: web.T(r, "Name"), Cell: func(e endpoint) web.Cell { return web.Link(e.Name, web.Path(home, e.ID)).WithNote(e.URL) }},
			{Title: web.T(r, "Events"), Cell: func(e endpoint) web.Cell { return web.Text(filterText(r, &e)) }},
			{Title: web.T(r, "Status"), Cell: func(e endpoint) web.Cell { return statusTag(r, &e).WithNote(e.Error) }},
			{Title: web.T(r, "Pending"), Numeric: true, Cell: func(e endpoint) web.Cell { return web.Text(web.Number(r, e.Pending)) }},
			{Title: web.T(r, "Failed"), Numeric: true, Cell: func(e endpoint) web.Cell { return web.Text(web.Number(r, e.Failed)) }},
		},
	}.Serve(r)
}

func settingsOf(r *console.Request) webhooks.WebhookSettings {
	return web.Bind(r, r.Form, webhooks.WebhookSettings{})
}

// typeOptions keeps the groups that were set through the API.
func typeOptions(chosen []string) []web.Option {
	return web.Options(slices.Compact(slices.Sorted(slices.Values(slices.Concat(webhooks.Types(), chosen))))...)
}

func newPage(r *console.Request) error {
	var e endpoint
	if r.Submitted() && r.Form.Require(r, "name", "url") && r.Submit(route, settingsOf(r), &e) {
		return showSecret(r, &e)
	}
	title := web.T(r, "Add endpoint")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Webhooks"), Href: home}}), settingsForm(r.Form, home))
}

func showSecret(r *console.Request, e *endpoint) error {
	if e.Secret == "" { // the form was submitted again
		return r.RedirectWith(web.Path(home, e.ID), web.Warn, web.T(r, "The secret is shown only once. If you did not copy it, replace it."))
	}
	title := web.T(r, "Signing secret")
	return r.Render(title, web.Header(subHead(title, e)), secretCard(e.Secret, web.Path(home, e.ID)))
}

func subHead(title string, e *endpoint) web.Head {
	return web.Head{Title: title, Back: web.Action{Label: e.Name, Href: web.Path(home, e.ID)}}
}

func editPage(r *console.Request) error {
	e, err := load(r)
	if err != nil {
		return err
	}
	f, back := r.Form, web.Path(home, e.ID)
	if !r.Submitted() {
		f.Fill(e.WebhookSettings)
	} else if f.Require(r, "name", "url") && r.Submit(web.Path(route, e.ID), settingsOf(r), nil) {
		return r.Redirect(back, web.T(r, "The endpoint was saved."))
	}
	title := web.T(r, "Edit endpoint")
	return r.Render(title, web.Header(subHead(title, e)), settingsForm(f, back))
}

func secretPage(r *console.Request) error {
	e, err := load(r)
	if err != nil {
		return err
	}
	if r.Form.Confirmed() && r.Submit(web.Path(route, e.ID, "secret"), struct{}{}, e) {
		return showSecret(r, e)
	}
	title := web.T(r, "Replace secret")
	return r.Render(title, web.Header(subHead(title, e)), confirmation(r.Form, web.Confirmation{Label: title, Cancel: web.Path(home, e.ID)},
		web.T(r, "For 24 hours, deliveries are signed with both secrets. Give the receiver the new one in that time.")))
}

func deletePage(r *console.Request) error {
	e, err := load(r)
	if err != nil {
		return err
	}
	if r.Form.Confirmed() && r.Submit(web.Path(route, e.ID, "delete"), struct{}{}, nil) {
		return r.Redirect(home, web.T(r, "The endpoint was deleted."))
	}
	title := web.T(r, "Delete endpoint")
	return r.Render(title, web.Header(subHead(title, e)), confirmation(r.Form, web.Confirmation{Label: title, Danger: true, Cancel: web.Path(home, e.ID)},
		web.T(r, "Its log is lost, and pending deliveries are never sent. To keep them, pause the endpoint instead.")))
}
