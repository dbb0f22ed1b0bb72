package pages

import (
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline/view"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// withoutScheduledPauses returns an overview without the pauses that a service's timeline lists.
func withoutScheduledPauses(o status.Overview, service string) *status.Overview {
	o.Services = slices.Clone(o.Services)
	for i := range o.Services {
		if s := &o.Services[i]; s.ID == service {
			s.Pauses = slices.DeleteFunc(slices.Clone(s.Pauses), func(p status.Pause) bool { return !p.Running })
		}
	}
	return &o
}

func timelineCard(r *console.Request, customer string, s *status.Service) templ.Component {
	var t view.ServiceTimeline
	if err := r.Get(web.URL(web.Path("/v1/subscriptions", s.ID, "timeline"), "periods", r.Query("periods")), &t); err != nil {
		return orProblem(r, err, nil)
	}
	var pauses, correct string
	if r.Can(access.ServicesWrite) {
		pauses = frame.Link(customer, "pause", "service", s.ID)
		correct = frame.Link(customer, "correct", "service", s.ID)
	}
	return t.Card(r, view.Links{
		Pauses: pauses, Correct: correct,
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
