// Package pages is the console's list of invoices, the page of one document, and the forms that correct it.
package pages

import (
	"cmp"
	"context"
	"io"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("invoices/pages")

const (
	listPath = "/console/invoices"
	apiPath  = "/v1/invoices"
)

// Register adds the pages.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.InvoicesRead, listPage)
	p.Get("/console/customers/{id}/invoices", access.InvoicesRead, customerTab)
	console.Extend(p, frame.Tab{Label: web.Mark("Invoices"), Page: "invoices", Order: 30})
	console.Extend(p, frame.Card(owedCard))
	console.Extend(p, frame.Figure(owedTile))
	p.Get(listPath+"/{id}", access.InvoicesRead, onInvoice(invoicePage))
	p.Get(listPath+"/{id}/lines/{line}", access.InvoicesRead, onInvoice(chargesPage))
	p.Form(listPath+"/{id}/credit", access.InvoicesCorrect, onInvoice(creditPage))
	p.Form(listPath+"/{id}/debit", access.InvoicesCorrect, onInvoice(debitPage))
	p.Form(listPath+"/{id}/write-off", access.InvoicesCorrect, onInvoice(writeOffPage))
	p.Form(listPath+"/{id}/assign", access.InvoicesCorrect, onInvoice(assignPage))
	p.Post(listPath+"/{id}/details", access.InvoicesCorrect, addDetailsAction)
	console.Extend(p, care.EventText(invoiceText))
	console.Extend(p, console.Finder{Find: findInvoices, List: func(q string) string { return web.URL(listPath, "number", q) }})
}

type (
	summary = invoices.InvoiceSummary
	detail  = invoices.InvoiceDetail
	line    = invoices.InvoiceLine
)

// onInvoice loads the document that the address names.
func onInvoice(page func(*console.Request, *detail) error) console.Handler {
	return func(r *console.Request) error {
		var d detail
		if err := r.Get(web.Path(apiPath, r.Param("id")), &d); err != nil {
			return err
		}
		return page(r, &d)
	}
}

// inside renders a container of the kit, such as a card or a form, around children.
func inside(container templ.Component, children ...templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		return container.Render(templ.WithChildren(ctx, web.Group(children...)), w)
	})
}

func stateTag(ctx context.Context, state invoices.State) web.Cell {
	tag := map[invoices.State]web.Cell{
		invoices.Draft: web.Tag(web.Neutral, web.Mark("Draft")), invoices.Issued: web.Tag(web.Info, web.Mark("Issued")),
		invoices.PartlyPaid: web.Tag(web.Warn, web.Mark("Partly paid")), invoices.Paid: web.Tag(web.OK, web.Mark("Paid")),
		invoices.Overdue: web.Tag(web.Bad, web.Mark("Overdue")), invoices.Credited: web.Tag(web.Neutral, web.Mark("Credited")),
		invoices.WrittenOff: web.Tag(web.Neutral, web.Mark("Written off")),
	}[state]
	tag.Text = web.T(ctx, tag.Text)
	return tag
}

func title(ctx context.Context, s *summary) string {
	if s.Number == "" {
		return s.Kind.Name(ctx)
	}
	return s.Kind.Name(ctx) + " " + web.LTR(ctx, s.Number)
}

func numberCell(ctx context.Context, s *summary) web.Cell {
	return web.Cell{Text: cmp.Or(s.Number, web.T(ctx, "Draft")), Href: web.Path(listPath, s.ID), Code: s.Number != ""}
}

func dayCell(ctx context.Context, day string) web.Cell {
	if day == "" {
		return web.Cell{}
	}
	return web.Cell{Text: web.Day(ctx, day), Export: day, NoWrap: true}
}

func period(ctx context.Context, from, to string) string {
	switch from {
	case "":
		return ""
	case to:
		return web.Day(ctx, from)
	}
	return web.Day(ctx, from) + " – " + web.Day(ctx, to)
}

// payable reports whether a document is one that the customer must pay.
func payable(s *summary) bool {
	return s.State != invoices.Draft && s.Kind != invoices.KindCreditNote && s.Kind != invoices.KindProForma
}

// nonZero reports whether an amount is present and is not zero.
func nonZero(amount string) bool {
	a, err := money.Parse(amount)
	return err == nil && a != 0
}
