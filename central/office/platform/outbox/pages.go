package outbox

import (
	"cmp"
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("outbox")

const home = "/console/sandbox/outbox"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(home, access.ChannelsManage, listPage)
	p.Get(home+"/{id}", access.ChannelsManage, itemPage)
}

func kinds(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: "email", Label: web.T(ctx, "E-mail")}, {Value: "sms", Label: "SMS"}, {Value: "telegram", Label: "Telegram"},
		{Value: Webhook, Label: web.T(ctx, "Webhook")}, {Value: Card, Label: web.T(ctx, "Card payment")},
		{Value: Partner, Label: web.T(ctx, "Request to a partner")},
	}
}

func kindName(ctx context.Context, kind string) string {
	for _, o := range kinds(ctx) {
		if o.Value == kind {
			return o.Label
		}
	}
	return kind
}

func recipientCell(r *console.Request, i *SandboxItem) web.Cell {
	if page := web.Path("/console/customers", i.Customer); i.Customer != "" && r.Can(access.CustomersRead) {
		return web.Link(cmp.Or(i.To, i.Customer), page)
	}
	return web.Text(i.To)
}

func messageCell(r *console.Request, i *SandboxItem) web.Cell {
	title := cmp.Or(i.Subject, i.Topic, kindName(r, i.Kind))
	if r.Can(access.CustomersReveal) {
		return web.Link(title, web.Path(home, i.ID)).WithNote(i.Text)
	}
	return web.Text(title).WithNote(i.Text)
}

func listPage(r *console.Request) error {
	return console.List[SandboxItem]{
		Title: web.T(r, "Outbox"), Path: route, NoExport: true,
		Empty:   web.T(r, "A sandbox sends nothing out. Its messages, webhooks and card payments appear here."),
		Filters: []web.Field{{Name: "kind", Label: web.T(r, "Kind"), Options: kinds(r)}},
		Columns: []web.Column[SandboxItem]{
			{Title: web.T(r, "Time"), Cell: func(i SandboxItem) web.Cell { return web.TimeCell(r, i.CreatedAt) }},
			{Title: web.T(r, "Kind"), Cell: func(i SandboxItem) web.Cell { return web.Text(kindName(r, i.Kind)) }},
			{Title: web.T(r, "Recipient"), Cell: func(i SandboxItem) web.Cell { return recipientCell(r, &i) }},
			{Title: web.T(r, "Message"), Cell: func(i SandboxItem) web.Cell { return messageCell(r, &i) }},
		},
	}.Serve(r)
}

func itemPage(r *console.Request) error {
	var i SandboxItem
	if err := r.Get(web.Path(route, r.Param("id")), &i); err != nil {
		return err
	}
	title := cmp.Or(i.Subject, kindName(r, i.Kind))
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Outbox"), Href: home}}),
		itemCards(i.Text, []web.Fact{
			{Label: web.T(r, "Time"), Value: web.TimeCell(r, i.CreatedAt)},
			{Label: web.T(r, "Kind"), Value: web.Text(kindName(r, i.Kind)).WithNote(i.Topic)},
			{Label: web.T(r, "Recipient"), Value: recipientCell(r, &i)},
			{Label: web.T(r, "Attachments"), Value: web.Text(web.Join(r, i.Files...)), Hide: len(i.Files) == 0},
		}))
}
