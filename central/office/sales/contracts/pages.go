package contracts

import (
	"cmp"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("contracts")

const (
	listPath      = "/console/contracts"
	templatesPath = "/console/contract-templates"
)

// PDFPath is the console's address of a contract's file. It needs customers:reveal.
func PDFPath(id string) string { return web.Path(listPath, id, "pdf") }

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	console.Extend(p, console.Finder{Find: findContracts, List: func(q string) string { return web.URL(listPath, "number", q) }})
	p.Get(listPath, access.SalesRead, listPage)
	p.Get(listPath+"/{id}/pdf", access.CustomersReveal, pdfPage)
	p.Get("/console/customers/{id}/contracts", access.SalesRead, customerPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Contracts"), Page: "contracts", Order: 80})
	p.Form(templatesPath+"/{language}", access.SalesConfigure, templatePage)
	p.Get(templatesPath+"/{language}/pdf", access.SalesConfigure, func(r *console.Request) error {
		return r.Relay(web.Path(templatesRoute, r.Param("language"), "sample"))
	})
}

// findContracts finds a whole number, such as C-2027-000012. A part of one is likelier an account or a phone.
func findContracts(r *console.Request, q string) (cells []web.Cell) {
	if !r.Can(access.SalesRead) || !strings.HasPrefix(strings.ToUpper(q), "C-") || strings.Count(q, "-") != 2 {
		return nil
	}
	var found api.List[Listed]
	_ = r.Get(web.URL(route, "number", q, "limit", "5"), &found) // the search for customers reports failures
	for _, k := range found.Items {
		cells = append(cells, web.Link(k.Number, frame.Link(k.Customer, "contracts")).WithNote(k.CustomerName))
	}
	return cells
}

func pdfPage(r *console.Request) error {
	if r.HTTP.Header.Get("Sec-Fetch-Site") == "cross-site" { // another site must not use up the user's limit
		return r.Redirect(listPath, "")
	}
	return r.Relay(web.Path(route, r.Param("id"), "pdf"))
}

func listOf(r *console.Request, customer string) console.List[Listed] {
	return console.List[Listed]{
		Title: web.T(r, "Contracts"), Path: web.URL(route, "customer", customer), Personal: true,
		Empty: web.T(r, "There are no contracts yet. Orders issue them."),
		Columns: []web.Column[Listed]{
			{Title: web.T(r, "Number"), Cell: func(k Listed) web.Cell { return web.ID(k.Number) }},
			{Title: web.T(r, "Customer"), Hide: customer != "", Cell: func(k Listed) web.Cell {
				return web.Link(cmp.Or(k.CustomerName, k.Customer), frame.Link(k.Customer, ""))
			}},
			{Title: web.T(r, "Date"), Cell: func(k Listed) web.Cell { return web.TimeCell(r, k.IssuedAt) }},
			{Title: web.T(r, "Status"), Cell: func(k Listed) web.Cell {
				if k.VoidedAt != nil {
					return web.Tag(web.Neutral, web.T(r, "Void since {date}", web.Date(r, *k.VoidedAt)))
				}
				return web.Tag(web.OK, web.T(r, "Issued"))
			}},
			{Hide: !r.Can(access.CustomersReveal), Cell: func(k Listed) web.Cell {
				if k.Erased {
					return web.Cell{}
				}
				return web.Link("PDF", PDFPath(k.ID))
			}},
		},
	}
}

func listPage(r *console.Request) error {
	list := listOf(r, "")
	list.Filters = []web.Field{{Name: "number", Label: web.T(r, "Number"), Code: true}}
	list.Actions = []web.Action{
		{Label: web.T(r, "Contract text"), Href: web.Path(templatesPath, web.LocaleOf(r).Language),
			Hide: !r.Can(access.SalesConfigure)},
	}
	return list.Serve(r)
}

func customerPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	list := listOf(r, o.ID)
	list.Title, list.Header, list.NoExport = frame.Title(r, o), frame.Top(r, o), true
	return list.Serve(r)
}

func templatePage(r *console.Request) error {
	f, here, target := r.Form, web.Path(templatesPath, r.Param("language")), web.Path(templatesRoute, r.Param("language"))
	var t Template
	if err := r.Get(target, &t); err != nil {
		return err
	}
	if !r.Submitted() {
		f.Set("text", t.Text)
	} else if err := CheckTemplate(f.Get("text")); err != nil {
		f.Fail("text", web.Join(r, fault.List(err)[0].Value, r.Explain(err)))
	} else if r.Submit(target, templateChange{Text: f.Get("text")}, nil) {
		return r.Redirect(here, web.T(r, "Saved. Issued contracts keep their text."))
	}
	head := web.Head{Title: web.T(r, "Contract text"), Back: web.Action{Label: web.T(r, "Contracts"), Href: listPath},
		Actions: []web.Action{{Label: web.T(r, "Saved text as PDF"), Href: here + "/pdf"}}}
	tabs := db.Column(web.Languages(), func(l web.Language) web.NavLink {
		return web.NavLink{Label: l.Name, Href: web.Path(templatesPath, l.Code)}
	})
	return r.Render(head.Title, web.Header(head), web.Tabs(web.T(r, "Language"), tabs...), templateForm(f, &t))
}
