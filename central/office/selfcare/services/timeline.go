package services

import (
	"context"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/customers/timeline/view"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

type ownTimelineRequest struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Periods      int    `default:"3" doc:"How many of the newest periods to return." json:"-" maximum:"1000" minimum:"1" query:"periods"`
}

func getTimeline(ctx context.Context, c *portal.Call, in ownTimelineRequest) (t view.ServiceTimeline, _ error) {
	err := c.Get(ctx, web.URL(web.Path("/v1/subscriptions", in.Subscription, "timeline"), "periods", strconv.Itoa(in.Periods)), &t)
	if c.On(portal.Invoices) {
		t.ForCustomer(c.Units)
	} else {
		t.ForCustomer(nil)
	}
	return t, err
}

// timelineCard links each scheduled change to the page that cancels it, if the customer may.
func timelineCard(p *page) templ.Component {
	var t view.ServiceTimeline
	if err := p.Get(web.URL(p.route("timeline"), "periods", p.Query("periods")), &t); err != nil {
		return web.Notice(web.Warn, "", p.Explain(err))
	}
	var scheduled api.List[ScheduledChange]
	if len(t.Orders) > 0 {
		if err := p.Get(scheduledRoute, &scheduled); err != nil {
			return web.Notice(web.Warn, "", p.Explain(err))
		}
	}
	return t.Card(p, view.Links{
		Document: func(d view.TimelineDocument) string { return web.Path("/my/invoices", d.Invoice) },
		Order: func(o view.TimelineOrder) string {
			for i := range scheduled.Items {
				if x := &scheduled.Items[i]; x.Subscription == t.Subscription && x.At.Unix() == o.At.Unix() {
					return cancelLink(p.Request, x)
				}
			}
			return ""
		},
	})
}
