package pauses

import (
	"context"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

const textContext = web.Context("pauses")

// regionWait is how long the page waits for a connected region to act.
const regionWait = 3 * time.Second

func registerPages(c *console.Console) {
	c.Pages(textContext).Form("/console/customers/{id}/pause", access.ServicesWrite, page)
}

// page lists a service's pauses, and adds or ends one.
func page(r *console.Request) error {
	o, err := frame.Load(r, "service", r.Query("service"), "after", r.Query("after"))
	if err != nil {
		return err
	}
	title := web.T(r, "Holiday pause")
	head := web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}}
	if r.Query("service") == "" && o.Total != 1 {
		return r.Render(title, web.Header(head), chooseService(r, o))
	}
	if len(o.Services) == 0 {
		return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such service."), "")
	}
	s := &o.Services[0]
	head.Details = []string{s.Plan.Name, s.Login}
	route := web.Path("/v1/subscriptions", s.ID, "pauses")
	var list List
	if err := r.Get(route, &list); err != nil {
		return err
	}
	var content templ.Component
	if i := slices.IndexFunc(list.Items, func(p Pause) bool { return p.ID == r.Query("end") }); i >= 0 {
		p := list.Items[i]
		if r.Submitted() && r.Submit(web.Path("/v1/pauses", p.ID, "end"), struct{}{}, &p) {
			return finish(r, o, s, p)
		}
		content = endForm(r.Form, p, frame.Link(o.ID, "pause", "service", s.ID))
	} else {
		f, in := r.Form, Request{From: r.Form.Get("from"), Until: r.Form.Get("until"), Reason: r.Form.Get("reason")}
		content = web.Group(history(pauseColumns(r, o, s), list.Items), addForm(f, frame.Link(o.ID, "")))
		var p Pause
		var cost PreviewWithAddOns
		switch {
		case !r.Submitted():
			f.Set("from", list.Today)
		case f.WentBack() || !f.Require(r, "from", "until"):
		case f.Confirmed():
			if r.Submit(route, in, &p) {
				return finish(r, o, s, p)
			}
		case r.Check(r.Get(web.URL(web.Path("/v1/subscriptions", s.ID, "pause-preview"), "from", in.From, "until", in.Until), &cost)):
			content = confirmForm(f, pauseFacts(r, in.From, in.Until, cost), cost.Card, frame.Link(o.ID, ""))
		}
	}
	var offline templ.Component
	if !s.Live {
		offline = web.Notice(web.Warn, "",
			web.T(r, "Region {region} does not respond. It follows the pauses that it has received. A change takes effect when it is back.", s.Region))
	}
	return r.Render(title, web.Header(head), offline, content)
}

// pauseFacts shows the days of a pause, and the add-ons that it suspends.
func pauseFacts(ctx context.Context, from, until string, cost PreviewWithAddOns) []web.Fact {
	facts := []web.Fact{
		{Label: web.T(ctx, "First day without service"), Value: web.Text(web.Day(ctx, from))},
		{Label: web.T(ctx, "Service resumes on"), Value: web.Text(web.Day(ctx, until))},
	}
	for _, x := range cost.AddOns {
		facts = append(facts, web.Fact{Label: web.T(ctx, "Add-on"), Value: web.Text(addons.PauseText(ctx, x.Plan))})
	}
	return facts
}

// finish waits briefly for an order that is due at once, and leads to the customer's page with its outcome.
func finish(r *console.Request, o *status.Overview, s *status.Service, p Pause) error {
	var list List
	waits := func() bool {
		return p.Ending || p.State == orders.PauseScheduled && (list.Today == "" || p.From <= list.Today)
	}
	for deadline := time.Now().Add(regionWait); waits(); time.Sleep(100 * time.Millisecond) { //meridian:wallclock
		if err := r.Get(web.Path("/v1/subscriptions", s.ID, "pauses"), &list); err != nil {
			return err
		}
		if i := slices.IndexFunc(list.Items, func(x Pause) bool { return x.ID == p.ID }); i >= 0 {
			p = list.Items[i]
		}
		if !s.Live || time.Now().After(deadline) { //meridian:wallclock
			break
		}
	}
	back := frame.Link(o.ID, "")
	switch {
	case waits():
		return r.RedirectWith(back, web.Warn, web.T(r, "The change is sent. It takes effect when region {region} receives it.", s.Region))
	case p.Result != "":
		return r.RedirectWith(back, web.Bad, web.T(r, "Region {region} refused the change: {reason}.", s.Region, p.Result))
	}
	return r.Redirect(back, web.T(r, map[string]string{
		orders.PauseScheduled: web.Mark("The pause is scheduled."), orders.PauseActive: web.Mark("The service is paused."),
		orders.PauseEnded: web.Mark("The pause has ended."), orders.PauseCancelled: web.Mark("The pause is cancelled."),
	}[p.State]))
}

func chooseService(r *console.Request, o *status.Overview) templ.Component {
	columns := []web.Column[status.Service]{
		{Title: web.T(r, "Which service?"), Cell: func(s status.Service) web.Cell {
			return web.Link(frame.ServiceName(r, &s), frame.Link(o.ID, "pause", "service", s.ID))
		}},
		{Title: web.T(r, "Status"), Cell: func(s status.Service) web.Cell { return frame.StateTag(r, &s) }},
	}
	more := web.Action{Label: web.T(r, "More services"), Href: frame.Link(o.ID, "pause", "after", o.Next), Hide: o.Next == ""}
	return serviceList(web.Table(columns, o.Active(), web.T(r, "This customer has no service to pause.")), more)
}

func pauseColumns(r *console.Request, o *status.Overview, s *status.Service) []web.Column[Pause] {
	return []web.Column[Pause]{
		{Title: web.T(r, "First day without service"), Cell: func(p Pause) web.Cell { return web.Text(web.Day(r, p.From)) }},
		{Title: web.T(r, "Service resumes on"), Cell: func(p Pause) web.Cell {
			switch {
			case !p.EndedAt.IsZero():
				return web.Text(web.Date(r, p.EndedAt))
			case p.Until == "":
				return web.Text(web.T(r, "No end date"))
			}
			return web.Text(web.Day(r, p.Until))
		}},
		{Title: web.T(r, "Reason"), Cell: func(p Pause) web.Cell {
			if p.Cause == feed.PauseDebt {
				return web.Text(web.T(r, "Debt")).WithNote(p.Reason)
			}
			return web.Text(web.T(r, "Holiday")).WithNote(p.Reason)
		}},
		{Title: web.T(r, "Status"), Cell: func(p Pause) web.Cell { return stateTag(r, p).WithNote(p.Result) }},
		{Title: web.T(r, "Action"), Cell: func(p Pause) web.Cell {
			if !p.Live() || p.Ending {
				return web.Cell{}
			}
			return web.Link(endLabel(r, p), frame.Link(o.ID, "pause", "service", s.ID, "end", p.ID))
		}},
	}
}

func stateTag(ctx context.Context, p Pause) web.Cell {
	switch {
	case p.Ending:
		return web.Tag(web.Warn, web.T(ctx, "Ends when the region responds"))
	case p.State == orders.PauseScheduled:
		return web.Tag(web.Info, web.T(ctx, "Scheduled"))
	case p.State == orders.PauseActive:
		return web.Tag(web.Info, web.T(ctx, "Paused"))
	case p.State == orders.PauseCancelled:
		return web.Tag(web.Neutral, web.T(ctx, "Cancelled"))
	case p.State == orders.PauseRefused:
		return web.Tag(web.Bad, web.T(ctx, "Refused"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Ended"))
}

func endLabel(ctx context.Context, p Pause) string {
	if p.State == orders.PauseScheduled {
		return web.T(ctx, "Cancel the pause")
	}
	return web.T(ctx, "Resume service now")
}
