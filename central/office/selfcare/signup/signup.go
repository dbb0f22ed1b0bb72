// Package signup is the public form on which a visitor asks to be connected. Each request becomes a lead.
package signup

import (
	"net/http"

	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/leads"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const maxFormBytes = 64 << 10

// Register adds the form, with the branding of self-care.
func Register(p *portal.Portal, s *leads.Service) {
	page := func(r *portal.Request) error { return formPage(r, s) }
	p.Pages(web.Context("signup")).Outside(dealers.FormPath, maxFormBytes, page)
}

func formPage(r *portal.Request, s *leads.Service) error {
	title := web.T(r, "Get connected")
	head := web.Header(web.Head{Title: title})
	settings, err := s.FormSettings(r)
	switch {
	case err != nil:
		r.Check(err) // the form keeps its input
	case !settings.FormEnabled:
		r.Status = http.StatusNotFound
		return r.Render(title, head, web.Notice(web.Info, "", web.T(r, "We do not take requests here at present. Please call us.")))
	case r.Submitted():
		if r.Check(s.Submit(r, r.Form, r.From())) {
			return r.Redirect(dealers.FormPath+"?sent=1", "")
		}
	case r.Query("sent") != "":
		return r.Render(title, head, web.Notice(web.OK, web.T(r, "Thank you."), web.T(r, "We have your request, and will call you.")))
	default:
		r.Form.Set("ref", r.Query("ref"))
	}
	return r.Render(title, head, publicForm(r.Form, settings.PrivacyURL))
}
