package pages

import (
	"cmp"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func listPage(r *console.Request) error {
	var entities struct{ Items []struct{ ID, Name string } }
	_ = r.Get("/v1/entities", &entities) // a user who may not list them gets no such filter
	entity := web.Field{Name: "entity", Type: "hidden"}
	if len(entities.Items) > 1 {
		entity = web.Field{Name: "entity", Label: web.T(r, "Legal entity")}
		for _, e := range entities.Items {
			entity.Options = append(entity.Options, web.Option{Value: e.ID, Label: e.Name})
		}
	}
	filters := append([]web.Field{{Name: "number", Label: web.T(r, "Number"), Code: true}}, commonFilters(r)...)
	ids := func(x summary) []string { return []string{x.Customer, x.Account} }
	return idfile.WithIDs(ids, console.List[summary]{
		Title: web.T(r, "Invoices"), Path: apiPath, Columns: columns(r, true), ExportColumns: exportColumns(r, r.Can(access.CustomersExport)),
		Personal: r.Can(access.CustomersExport),
		Filters:  append(filters, entity, web.Field{Name: "run", Type: "hidden"}, web.Field{Name: "account", Type: "hidden"}),
		Empty:    web.T(r, "No invoice has been issued yet. A billing run issues them."),
		Actions: []web.Action{
			{Label: web.T(r, "Print batch"), Href: web.URL(listPath+"/print", "run", r.Query("run")),
				Hide: !r.CanOpen(listPath+"/print") || !r.Can(access.CustomersExport)},
		},
	}).Serve(r)
}

func customerTab(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	return console.List[summary]{
		Title: web.Join(r, frame.Title(r, o), web.T(r, "Invoices")), Header: frame.Top(r, o), Path: web.URL(apiPath, "customer", o.ID),
		Columns: columns(r, false), ExportColumns: exportColumns(r, false), Filters: commonFilters(r),
		Empty: web.T(r, "This customer has no invoice yet. The first one is issued at the end of their billing cycle."),
	}.Serve(r)
}

func commonFilters(r *console.Request) []web.Field {
	states := []web.Option{{Value: "open", Label: web.T(r, "Anything to pay")}}
	for _, s := range []invoices.State{
		invoices.Overdue, invoices.Issued, invoices.PartlyPaid, invoices.Paid, invoices.Credited, invoices.WrittenOff,
		invoices.Draft,
	} {
		states = append(states, web.Option{Value: string(s), Label: stateTag(r, s).Text})
	}
	var kinds []web.Option
	for _, k := range []invoices.Kind{invoices.KindInvoice, invoices.KindCreditNote, invoices.KindDebitNote, invoices.KindProForma} {
		kinds = append(kinds, web.Option{Value: string(k), Label: k.Name(r)})
	}
	return []web.Field{
		{Name: "state", Label: web.T(r, "Status"), Options: states}, {Name: "kind", Label: web.T(r, "Kind"), Options: kinds},
		{Name: "from", Label: web.T(r, "From"), Type: "date"}, {Name: "to", Label: web.T(r, "To"), Type: "date"},
	}
}

func columns(r *console.Request, withCustomer bool) []web.Column[summary] {
	noMoney := !r.Can(access.MoneyRead)
	return []web.Column[summary]{
		{Title: web.T(r, "Number"), Cell: func(s summary) web.Cell {
			if s.Kind == invoices.KindInvoice {
				return numberCell(r, &s)
			}
			return numberCell(r, &s).WithNote(s.Kind.Name(r))
		}},
		{Title: web.T(r, "Date"), Sort: "date", Cell: func(s summary) web.Cell { return dayCell(r, s.Date) }},
		{Title: web.T(r, "Customer"), Hide: !withCustomer, Cell: func(s summary) web.Cell { return customerCell(r, &s).WithNote(s.AccountNumber) }},
		{Title: web.T(r, "Period"), Hide: withCustomer, Cell: func(s summary) web.Cell { return web.Text(period(r, s.PeriodFrom, s.PeriodTo)) }},
		{Title: web.T(r, "Due date"), Cell: func(s summary) web.Cell { return dueCell(r, &s) }},
		{Title: web.T(r, "Status"), Cell: func(s summary) web.Cell { return stateTag(r, s.State) }},
		{Title: web.T(r, "Total"), Numeric: true, Hide: noMoney, Cell: func(s summary) web.Cell { return web.MoneyCell(r, s.Total, s.Currency) }},
		{Title: web.T(r, "To pay"), Numeric: true, Hide: noMoney, Cell: func(s summary) web.Cell {
			if !nonZero(s.Open) {
				return web.Cell{}
			}
			return web.MoneyCell(r, s.Open, s.Currency)
		}},
	}
}

func dueCell(r *console.Request, s *summary) web.Cell {
	if s.Kind == invoices.KindCreditNote {
		return web.Cell{}
	}
	return dayCell(r, s.DueDate)
}

func customerCell(r *console.Request, s *summary) web.Cell {
	c := web.Text(cmp.Or(s.CustomerName, web.T(r, "Customer")))
	if r.Can(access.CustomersRead) {
		c.Href = frame.Link(s.Customer, "invoices")
	}
	return c
}

// exportColumns has customers' names only for a user who may export them.
func exportColumns(r *console.Request, names bool) []web.Column[summary] {
	text := func(title string, get func(summary) string) web.Column[summary] {
		return web.Column[summary]{Title: title, Cell: func(s summary) web.Cell { return web.Text(get(s)) }}
	}
	amount := func(title string, get func(summary) string) web.Column[summary] {
		c := text(title, get)
		c.Numeric, c.Hide = true, !r.Can(access.MoneyRead)
		return c
	}
	customer := text(web.T(r, "Customer"), func(s summary) string { return s.CustomerName })
	customer.Hide = !names
	return []web.Column[summary]{
		text(web.T(r, "Number"), func(s summary) string { return s.Number }), text(web.T(r, "Kind"), func(s summary) string { return s.Kind.Name(r) }),
		text(web.T(r, "Date"), func(s summary) string { return s.Date }), text(web.T(r, "Due date"), func(s summary) string { return s.DueDate }),
		customer, text(web.T(r, "Account"), func(s summary) string { return cmp.Or(s.AccountNumber, s.Account) }),
		text(web.T(r, "Legal entity"), func(s summary) string { return s.Entity }), text(web.T(r, "Region"), func(s summary) string { return s.Region }),
		text(web.T(r, "Status"), func(s summary) string { return stateTag(r, s.State).Text }),
		text(web.T(r, "Currency"), func(s summary) string { return s.Currency }),
		amount(web.T(r, "Without tax"), func(s summary) string { return s.Net }), amount(web.T(r, "Tax"), func(s summary) string { return s.Tax }),
		amount(web.T(r, "Total"), func(s summary) string { return s.Total }), amount(web.T(r, "To pay"), func(s summary) string { return s.Open }),
	}
}
