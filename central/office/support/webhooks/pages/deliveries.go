package pages

import (
	"bytes"
	"context"
	"encoding/json"
	"strconv"
	"time"

	"meridian/central/office/kit/console"
	"meridian/central/office/support/webhooks"
	"meridian/internal/web"
)

type delivery = webhooks.WebhookDelivery

func stateTag(ctx context.Context, s webhooks.State) web.Cell {
	switch s {
	case webhooks.Delivered:
		return web.Tag(web.OK, web.T(ctx, "Delivered"))
	case webhooks.Failed:
		return web.Tag(web.Bad, web.T(ctx, "Failed"))
	default:
		return web.Tag(web.Neutral, web.T(ctx, "Pending"))
	}
}

func timeCell(ctx context.Context, t *time.Time) web.Cell {
	if t == nil {
		return web.Cell{}
	}
	return web.TimeCell(ctx, *t)
}

func resultCell(d *delivery) web.Cell {
	if d.Error != "" || d.Status == 0 {
		return web.Text(d.Error)
	}
	return web.ID("HTTP " + strconv.FormatInt(d.Status, 10))
}

func endpointPage(r *console.Request) error {
	e, err := load(r)
	if err != nil {
		return err
	}
	page := web.Path(home, e.ID)
	var states []web.Option
	for _, s := range []webhooks.State{webhooks.Pending, webhooks.Delivered, webhooks.Failed} {
		states = append(states, web.Option{Value: string(s), Label: stateTag(r, s).Text})
	}
	return console.List[delivery]{
		Title: e.Name, Path: web.Path(route, e.ID, "deliveries"), Live: 3 * time.Second, NoExport: true,
		Header: web.Header(web.Head{Title: e.Name, Tags: []web.Cell{statusTag(r, e)}, Details: []string{web.LTR(r, e.URL), filterText(r, e)},
			Back: web.Action{Label: web.T(r, "Webhooks"), Href: home},
			Actions: []web.Action{
				{Label: web.T(r, "Replay failures"), Href: page + "/replay", Post: true, Hide: e.Failed == 0 && e.Error == ""},
				{Label: web.T(r, "Edit endpoint"), Href: page + "/edit"},
				{Label: web.T(r, "Send test event"), Href: page + "/test", Post: true, Primary: true},
			},
			More: []web.Action{
				{Label: web.T(r, "Replace secret"), Href: page + "/secret"},
				{Label: web.T(r, "Delete endpoint"), Href: page + "/delete", Danger: true},
			},
		}),
		Empty: web.T(r, "Nothing was sent yet. Send a test event to check the receiver."),
		Filters: []web.Field{
			{Name: "state", Label: web.T(r, "Status"), Options: states},
			{Name: "type", Label: web.T(r, "Event"), Options: typeOptions([]string{webhooks.TestType})},
		},
		Columns: []web.Column[delivery]{
			{Title: web.T(r, "Created"), Cell: func(d delivery) web.Cell { return web.TimeCell(r, d.CreatedAt) }},
			{Title: web.T(r, "Event"), Cell: func(d delivery) web.Cell { return web.Link(d.Type, web.Path(page, "deliveries", d.ID)) }},
			{Title: web.T(r, "Status"), Cell: func(d delivery) web.Cell { return stateTag(r, d.State) }},
			{Title: web.T(r, "Attempts"), Numeric: true, Cell: func(d delivery) web.Cell { return web.Text(web.Number(r, d.Attempts)) }},
			{Title: web.T(r, "Result"), Cell: func(d delivery) web.Cell { return resultCell(&d) }},
			{Title: web.T(r, "Next attempt"), Cell: func(d delivery) web.Cell { return timeCell(r, d.NextAt) }},
		},
	}.Serve(r)
}

func deliveryPage(r *console.Request) error {
	e, err := load(r)
	if err != nil {
		return err
	}
	var d delivery
	if err := r.Get(web.Path(route, e.ID, "deliveries", r.Param("delivery")), &d); err != nil {
		return err
	}
	var body bytes.Buffer
	if err := json.Indent(&body, []byte(d.Body), "", "  "); err != nil {
		return err
	}
	head := subHead(d.Type, e)
	head.Tags = []web.Cell{stateTag(r, d.State)}
	head.Actions = []web.Action{{Label: web.T(r, "Send again"), Href: web.Path(home, e.ID, "deliveries", d.ID, "replay"), Post: true}}
	return r.Render(d.Type, web.Header(head), deliveryCards(body.String(), d.Response, []web.Fact{
		{Label: "webhook-id", Value: web.ID(d.ID)},
		{Label: web.T(r, "Created"), Value: web.TimeCell(r, d.CreatedAt)},
		{Label: web.T(r, "Attempts"), Value: web.Text(web.Number(r, d.Attempts))},
		{Label: web.T(r, "Last attempt"), Value: timeCell(r, d.AttemptedAt)},
		{Label: web.T(r, "Result"), Value: resultCell(&d)},
		{Label: web.T(r, "Next attempt"), Value: timeCell(r, d.NextAt), Hide: d.NextAt == nil},
	}))
}

func sendTest(r *console.Request) error {
	if err := r.Post(web.Path(route, r.Param("id"), "test"), struct{}{}, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(home, r.Param("id")), web.T(r, "The test event is queued. Its result appears below."))
}

func replayFailed(r *console.Request) error {
	var out webhooks.WebhookReplay
	if err := r.Post(web.Path(route, r.Param("id"), "replay"), struct{}{}, &out); err != nil {
		return err
	}
	return r.Redirect(web.Path(home, r.Param("id")), web.T(r, "Deliveries queued again: {count}", web.Number(r, out.Queued)))
}

func replayDelivery(r *console.Request) error {
	if err := r.Post(web.Path(route, r.Param("id"), "deliveries", r.Param("delivery"), "replay"), struct{}{}, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(home, r.Param("id")), web.T(r, "Deliveries queued again: {count}", web.Number(r, 1)))
}
