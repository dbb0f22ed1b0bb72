package pages

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/console"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

// taxForms offers the national forms that the button PDF does not give.
func taxForms(r *console.Request, d *detail) templ.Component {
	if len(d.Forms) < 2 || d.Total == "" || !r.Can(access.PersonalRead) {
		return nil
	}
	var actions []web.Action
	for _, form := range d.Forms[1:] {
		actions = append(actions, web.Action{
			Label: web.T(r, taxdoc.Title(form, d.Kind != invoices.KindInvoice)),
			Href:  web.URL(web.Path(listPath, d.ID, "pdf"), "form", form),
		})
	}
	return inside(web.Card(web.T(r, "Tax documents")), links(actions...))
}

func missingNotice(r *console.Request, d *detail) templ.Component {
	if len(d.Missing) == 0 {
		return nil
	}
	var texts []string
	for _, m := range d.Missing {
		texts = append(texts, web.Sentence(web.T(r, m.Message)+": "+web.T(r, m.Remedy)))
	}
	return web.Notice(web.Warn, web.T(r, "The tax documents lack details."), strings.Join(texts, " "),
		web.Action{Label: web.T(r, "Add the missing details"), Href: web.Path(listPath, d.ID, "details"), Post: true,
			Hide: !r.Can(access.InvoicesCorrect) || !slices.ContainsFunc(d.Missing, invoices.MissingDetail.CanBeAdded)})
}

func addDetailsAction(r *console.Request) error {
	page := web.Path(listPath, r.Param("id"))
	if err := r.Post(web.Path(apiPath, r.Param("id"), "details"), struct{}{}, nil); err != nil {
		return r.RedirectWith(page, web.Bad, r.Explain(err))
	}
	return r.Redirect(page, web.T(r, "The missing details are added."))
}
