package invoiceforms

import (
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/console"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

const printPath = "/console/invoices/print"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	for _, form := range []string{"pdf", "html", "ubl", "usage"} {
		pages.Get("/console/invoices/{id}/"+form, access.InvoicesRead, func(r *console.Request) error {
			// The parameter is not lang, which would change the language of the console too.
			return r.Relay(web.URL(web.Path("/v1/invoices", r.Param("id"), form), "lang", r.Query("language"), "by", r.Query("by"), "form", r.Query("form")))
		})
	}
	pages.Get(printPath, access.InvoicesRead, printBatchPage)
}

func batchParameters(r *console.Request) (pairs []string) {
	for _, name := range []string{"run", "from", "to", "entity"} {
		pairs = append(pairs, name, r.Query(name))
	}
	for _, name := range []string{"unpaid", "duplex"} {
		if r.Query(name) != "" && r.Query(name) != "false" {
			pairs = append(pairs, name, "true")
		}
	}
	return pairs
}

// batchView is the print batch page.
type batchView struct {
	fields  []web.Field
	count   BatchCount
	problem string // why there is no batch
	file    string
}

func printBatchPage(r *console.Request) error {
	title := web.T(r, "Print batch")
	if !r.Can(access.CustomersExport) {
		return r.Render(title, web.Header(web.Head{Title: title}),
			web.Empty(web.T(r, "A print batch holds many customers' addresses, so it needs the permission customers:export.")))
	}
	if r.Query("run") == "" && r.Query("from") == "" && r.Query("to") == "" {
		l := web.LocaleOf(r)
		today := l.Now.In(l.Zone)
		return r.Redirect(web.Here(r, "from", today.Format("2006-01")+"-01", "to", today.Format(time.DateOnly)), "")
	}
	if r.Query("export") == "pdf" {
		return r.Relay(web.URL("/v1/print-batch/pdf", append(batchParameters(r), "form", r.Query("form"))...))
	}
	view := batchView{fields: batchFields(r), file: web.Here(r, "export", "pdf")}
	filter := web.URL("/v1/print-batch", batchParameters(r)...)
	if err := r.Get(filter, &view.count); fault.Is(err, fault.Invalid) {
		view.problem = web.T(r, "Choose a first and a last date, with at most {limit} documents between them.", web.Number(r, MaxBatch))
	} else if err != nil {
		return err
	}
	return r.Render(title, batchPage(view))
}

func batchFields(r *console.Request) []web.Field {
	fields := []web.Field{{Name: "run", Type: "hidden"}}
	if r.Query("run") == "" {
		fields = []web.Field{
			{Name: "from", Label: web.T(r, "Issued from"), Type: "date", Required: true},
			{Name: "to", Label: web.T(r, "Issued until"), Type: "date", Required: true},
		}
	}
	// The choice is left out for a user who may not list the entities.
	var sellers api.List[entities.Entity]
	if r.Get("/v1/entities", &sellers) == nil && len(sellers.Items) > 1 {
		choice := web.Field{Name: "entity", Label: web.T(r, "Legal entity")}
		for _, e := range sellers.Items {
			choice.Options = append(choice.Options, web.Option{Value: e.ID, Label: e.Name})
		}
		fields = append(fields, choice)
	}
	forms := []web.Option{{Label: web.T(r, "Default form")}}
	for _, e := range sellers.Items {
		for _, form := range taxdoc.Of(e.Address.Country).Forms {
			option := web.Option{Value: form.ID, Label: web.T(r, form.Title)}
			if !form.Replaces && !slices.Contains(forms, option) {
				forms = append(forms, option)
			}
		}
	}
	if len(forms) > 1 {
		fields = append(fields, web.Field{Name: "form", Label: web.T(r, "Form"), Options: forms})
	}
	return append(fields, web.Field{Name: "unpaid", Label: web.T(r, "Only unpaid"), Type: "checkbox"},
		web.Field{Name: "duplex", Label: web.T(r, "For printing on both sides"), Type: "checkbox"})
}
