package pages

import (
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

// endPartPage lists a bundle's parts with their rules. The chosen one leads into the flow that its rule names.
func endPartPage(r *console.Request, o *status.Overview, s *status.Service) error {
	title, parts := web.T(r, "End a part"), s.Plan.Parts
	if len(parts) == 0 {
		return carepages.RenderAction(r, o, s, title, web.Empty(web.T(r, "This service is not a bundle.")))
	}
	i := slices.IndexFunc(parts, func(p status.BundlePart) bool { return p.Name == r.Query("part") })
	if i < 0 {
		var choices []templ.Component
		for _, p := range parts {
			choices = append(choices, web.Notice(web.Neutral, "", bundles.Rule(r, p),
				web.Action{Label: web.T(r, "End {part}", p.Title), Href: frame.Link(o.ID, "end-part", "service", s.ID, "part", p.Name)}))
		}
		return carepages.RenderAction(r, o, s, title, choices...)
	}
	part, x := parts[i], terminateFlow(r, o, s)
	if part.Without != "" {
		x = changePlanFlow(r, o, s)
		x.fields = func() (templ.Component, error) {
			return web.Facts(carepages.PlanFact(r, web.T(r, "Current plan"), s.Plan)), nil
		}
	}
	x.part = part.Name
	x.page = func(content ...templ.Component) error {
		return carepages.RenderAction(r, o, s, web.T(r, "End {part}", part.Title), web.Notice(web.Warn, "", bundles.Rule(r, part)), web.Group(content...))
	}
	return x.serve(r, o)
}

// request is what the flow asks of the API. For the end of a part, the centre applies the bundle's rule again.
func (x flow) request() changes.ChangeRequest {
	in := x.in
	if x.part != "" {
		in.Process, in.Part, in.Offering = changes.EndPart, x.part, ""
	}
	return in
}
