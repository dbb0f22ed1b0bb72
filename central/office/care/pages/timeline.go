package pages

import (
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/access"
	"meridian/central/office/care/status"
	"meridian/central/office/console"
	"meridian/central/office/internal/timeline/view"
	"meridian/internal/web"
)

func timelineCard(r *console.Request, s *status.Service) templ.Component {
	var t view.ServiceTimeline
	if err := r.Get(web.URL(web.Path("/v1/subscriptions", s.ID, "timeline"), "periods", r.Query("periods")), &t); err != nil {
		return orProblem(r, err, nil)
	}
	return t.Card(r, view.Links{
		Document: func(d view.TimelineDocument) string {
			if d.Line == 0 {
				return web.Path("/console/invoices", d.Invoice)
			}
			return web.Path("/console/invoices", d.Invoice, "lines", strconv.Itoa(d.Line))
		},
		Order: func(o view.TimelineOrder) string {
			if o.SalesOrder == "" || !r.Can(access.SalesRead) {
				return ""
			}
			return web.Path("/console/sales-orders", o.SalesOrder)
		},
	})
}
