package campaigns

import (
	"cmp"
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const textContext = web.Context("campaigns")

const (
	listPath = "/console/campaigns"
	newPath  = listPath + "/new"
)

func registerPages(c *console.Console) {
	p, need := c.Pages(textContext), access.CampaignsSend
	p.Get(listPath, need, listPage)
	p.Form(newPath, need, draftPage)
	p.Get(listPath+"/{id}", need, campaignPage)
	p.Form(listPath+"/{id}/edit", need, draftPage)
	p.Form(listPath+"/{id}/start", need, startPage)
	p.Post(listPath+"/{id}/cancel", need, cancelCampaign)
}

func stateTag(ctx context.Context, state string) web.Cell {
	return web.Tag(cmp.Or(map[string]web.Tone{Sending: web.Info, Done: web.OK}[state], web.Neutral), label(ctx, state))
}

// label names a state, a channel or the value of a filter.
func label(ctx context.Context, value string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		Draft: web.Mark("Draft"), Sending: web.Mark("Sending"), Done: web.Mark("Finished"), Cancelled: web.Mark("Cancelled"),
		"email": web.Mark("E-mail"), "sms": "SMS", "telegram": "Telegram",
		"active": web.Mark("Active"), "unpaid": web.Mark("Unpaid"), "barred": web.Mark("Barred"), "terminated": web.Mark("Terminated"),
		"suspended": web.Mark("Suspended for debt"), "paused": web.Mark("Paused"),
		"negative": web.Mark("Negative"), "zero": web.Mark("Zero"), "positive": web.Mark("Positive"),
		"individual": web.Mark("Individual"), "company": web.Mark("Company"),
	}[value], value))
}

func listPage(r *console.Request) error {
	return console.List[Campaign]{
		Title: web.T(r, "Campaigns"), Path: route, NoExport: true, Actions: []web.Action{{Label: web.T(r, "New campaign"), Href: newPath, Primary: true}},
		Empty: web.T(r, "A campaign sends one message to the customers who match your filters and have agreed to marketing."),
		Columns: []web.Column[Campaign]{
			{Title: web.T(r, "Name"), Cell: func(c Campaign) web.Cell { return web.Link(c.Name, web.Path(listPath, c.ID)) }},
			{Title: web.T(r, "Channel"), Cell: func(c Campaign) web.Cell { return web.Text(label(r, c.Channel)) }},
			{Title: web.T(r, "Status"), Cell: func(c Campaign) web.Cell { return stateTag(r, c.State) }},
			{Title: web.T(r, "Created"), Cell: func(c Campaign) web.Cell { return web.TimeCell(r, c.CreatedAt).WithNote(c.CreatedBy) }},
		},
	}.Serve(r)
}

// fetch reads the page's campaign, and the preview of a draft.
func fetch(r *console.Request) (c Campaign, preview CampaignPreview, err error) {
	if err = r.Get(web.Path(route, r.Param("id")), &c); err != nil || c.State != Draft {
		return c, CampaignPreview{Subject: c.Subject, Text: c.Text}, err
	}
	err = r.Get(web.Path(route, c.ID, "preview"), &preview)
	return c, preview, err
}

func campaignPage(r *console.Request) error {
	c, preview, err := fetch(r)
	if err != nil {
		return err
	}
	fields, err := audienceFields(r, c.Audience.Offering, c.Audience.Status)
	if err != nil {
		return err
	}
	draft, here := c.State == Draft, web.Path(listPath, c.ID)
	head := web.Head{
		Title: c.Name, Tags: []web.Cell{stateTag(r, c.State)}, Back: web.Action{Label: web.T(r, "Campaigns"), Href: listPath},
		Details: []string{label(r, c.Channel), web.T(r, "Messages a minute: {count}", web.Number(r, c.PerMinute))},
		Actions: []web.Action{
			{Label: web.T(r, "Cancel campaign"), Href: here + "/cancel", Post: true, Danger: true, Hide: !draft &&
				c.State != Sending && c.Messages[notify.Queued] == 0},
			{Label: web.T(r, "Edit"), Href: here + "/edit", Hide: !draft},
			{Label: web.T(r, "Make a copy"), Href: web.URL(newPath, "copy", c.ID), Hide: draft},
			{Label: web.T(r, "Start sending"), Href: here + "/start", Primary: true, Hide: !draft},
		},
	}
	tiles := previewTiles(r, &preview)
	if !draft {
		count := func(title, state, note string) web.Tile {
			return web.Tile{Label: title, Value: web.Number(r, c.Messages[state]), Note: note}
		}
		tiles = []web.Tile{count(web.T(r, "Sent"), notify.Sent, ""), count(web.T(r, "Waiting"), notify.Queued, ""),
			count(web.T(r, "Failed"), notify.Failed, ""),
			count(web.T(r, "Skipped"), notify.Skipped, web.T(r, "No address, no consent, or cancelled"))}
	}
	return r.Render(c.Name, web.Header(head), campaignView(tiles, &preview, audienceFacts(r, &c, fields), c.Effect))
}

func previewTiles(ctx context.Context, p *CampaignPreview) []web.Tile {
	return []web.Tile{
		{Label: web.T(ctx, "Matching customers"), Value: web.Number(ctx, p.Matching)},
		{Label: web.T(ctx, "Recipients"), Value: web.Number(ctx, p.Recipients), Note: web.T(ctx, "They have agreed to marketing")},
		{Label: web.T(ctx, "Control group"), Value: web.Number(ctx, p.Control), Note: web.T(ctx, "About so many of them get no message"), Hide: p.Control == 0},
		{Label: web.T(ctx, "Minutes to send"), Value: web.Number(ctx, p.Minutes)},
	}
}

func startPage(r *console.Request) error {
	here := web.Path(listPath, r.Param("id"))
	if r.Submitted() && r.Submit(web.Path(route, r.Param("id"), "start"), nil, nil) {
		return r.Redirect(here, web.T(r, "The campaign has started."))
	}
	c, preview, err := fetch(r)
	if err != nil {
		return err
	}
	if c.State != Draft {
		return r.Redirect(here, "")
	}
	title := web.T(r, "Start sending")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: c.Name, Href: here}}), startForm(r.Form, &preview, here))
}

func cancelCampaign(r *console.Request) error {
	if err := r.Post(web.Path(route, r.Param("id"), "cancel"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(listPath, r.Param("id")), web.T(r, "The campaign was cancelled."))
}
