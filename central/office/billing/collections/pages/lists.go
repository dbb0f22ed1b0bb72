package pages

import (
	"strings"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/collections"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// classFilter offers the credit classes, and reports whether any has an active policy.
func classFilter(r *console.Request, all string) (field web.Field, active bool, err error) {
	list, err := policies(r)
	field = web.Field{Name: "class", Label: web.T(r, "Credit class"), Options: []web.Option{{Label: all}}}
	for i := range list {
		field.Options, active = append(field.Options, web.Option{Value: list[i].Class, Label: className(r, &list[i])}), active || list[i].Active
	}
	return field, active, err
}

func debtorsPage(r *console.Request) error {
	type row = collections.Debtor
	class, active, err := classFilter(r, web.T(r, "All"))
	if err != nil {
		return err
	}
	ids := func(x row) []string { return []string{x.Customer, x.Account} }
	list := idfile.WithIDs(ids, console.List[row]{
		Title: web.T(r, "Debtors"), Path: "/v1/collections/debtors", Header: top(r), Personal: true, Empty: web.T(r, "Nothing is overdue."),
		Filters: []web.Field{
			class, {Name: "stage", Label: web.T(r, "Stage"), Options: actionOptions(r, web.T(r, "All"))},
			{Name: "state", Label: web.T(r, "State"), Options: []web.Option{
				{Label: web.T(r, "All")}, {Value: "held", Label: web.T(r, "Held")}, {Value: "failed", Label: web.T(r, "The step failed")},
			}},
		},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(d row) web.Cell { return customerCell(d.CollectionAccount) }},
			{Title: web.T(r, "Overdue"), Numeric: true, Cell: func(d row) web.Cell { return moneyCell(r, d.Overdue, d.Currency) }},
			{Title: web.T(r, "Disputed"), Numeric: true, Cell: func(d row) web.Cell { return moneyCell(r, d.Disputed, d.Currency) }},
			{Title: web.T(r, "Days overdue"), Numeric: true, Cell: func(d row) web.Cell { return countCell(r, d.Days) }},
			{Title: web.T(r, "Stage"), Cell: func(d row) web.Cell { return stageCell(r, d.Stage) }},
			{Title: web.T(r, "Next step"), Cell: func(d row) web.Cell { return outlook(r, &d) }},
		},
	})
	if !active {
		list.Above = web.Notice(web.Warn, "", web.T(r, "No policy is on, so debtors are neither reminded nor restricted."),
			web.Action{Label: web.T(r, "Policies"), Href: policiesPath})
	}
	return list.Serve(r)
}

func dryRunPage(r *console.Request) error {
	type row = collections.PlannedCollection
	class, _, err := classFilter(r, web.T(r, "Those with an active policy"))
	if err != nil {
		return err
	}
	return console.List[row]{
		Title: web.T(r, "Dry run"), Path: "/v1/collections/dry-run", Personal: true, Empty: web.T(r, "No step is due."),
		Header:  top(r, web.Action{Label: web.T(r, "Run now"), Href: runPath, Primary: true}),
		Above:   web.Notice(web.Info, "", web.T(r, "This is what a run would do. Nothing is changed. Choose a class to try its policy before you turn it on.")),
		Filters: []web.Field{{Name: "date", Label: web.T(r, "Date"), Type: "date"}, class},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(p row) web.Cell { return customerCell(p.CollectionAccount) }},
			{Title: web.T(r, "Overdue"), Numeric: true, Cell: func(p row) web.Cell { return moneyCell(r, p.Overdue, p.Currency) }},
			{Title: web.T(r, "Days overdue"), Numeric: true, Cell: func(p row) web.Cell { return countCell(r, p.Days) }},
			{Title: web.T(r, "Steps"), Cell: func(p row) web.Cell {
				names := db.Column(p.Actions, func(a collections.Action) string { return actionName(r, a) })
				return web.Text(web.Join(r, names...)).WithNote(strings.Join(p.Invoices, ", "))
			}},
			{Title: web.T(r, "Late fee"), Numeric: true, Cell: func(p row) web.Cell { return moneyCell(r, p.Fee, p.Currency) }},
			{Title: web.T(r, "Services"), Numeric: true, Cell: func(p row) web.Cell { return countCell(r, p.Services) }},
		},
	}.Serve(r)
}

func runPage(r *console.Request) error {
	if r.Submitted() && r.Submit("/v1/collections/runs", struct{}{}, nil) {
		return r.Redirect(debtorsPath, web.T(r, "The run has started. Reload this list in a moment to see its steps."))
	}
	title := web.T(r, "Run now")
	return r.Render(title, subHeader(title, web.T(r, "Dry run"), dryRunPath), runForm(r.Form))
}

func handoversPage(r *console.Request) error {
	type row = collections.Handover
	return console.List[row]{
		Title: web.T(r, "Agency list"), Path: "/v1/collections/handovers", Header: top(r), Personal: true, Empty: web.T(r, "No invoice has been handed over."),
		Above: fileLink(withHandoverFilter(r, handoversPath+"/file"), exportsContacts(r)),
		Filters: []web.Field{
			{Name: "agency", Label: web.T(r, "Agency")}, {Name: "from", Label: web.T(r, "Handed over since"), Type: "date"},
			{Name: "state", Label: web.T(r, "State"), Options: []web.Option{
				{Label: web.T(r, "All")}, {Value: "unpaid", Label: web.T(r, "Unpaid")}, {Value: "paid", Label: web.T(r, "Paid: recall from the agency")},
			}},
		},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(h row) web.Cell { return customerCell(h.CollectionAccount) }},
			{Title: web.T(r, "Item"), Cell: func(h row) web.Cell { return invoiceCell(h.Invoice, h.InvoiceNumber) }},
			{Title: web.T(r, "Due date"), Cell: func(h row) web.Cell { return dayCell(r, h.Due) }},
			{Title: web.T(r, "Agency"), Cell: func(h row) web.Cell { return web.Text(h.Agency).WithNote(web.Date(r, h.At)) }},
			{Title: web.T(r, "Handed over"), Numeric: true, Cell: func(h row) web.Cell { return moneyCell(r, h.Amount, h.Currency) }},
			{Title: web.T(r, "Unpaid"), Numeric: true, Cell: func(h row) web.Cell { return moneyCell(r, h.Open, h.Currency) }},
			{Title: web.T(r, "Unpaid late fees"), Numeric: true, Cell: func(h row) web.Cell { return moneyCell(r, h.Fees, h.Currency) }},
		},
	}.Serve(r)
}

func withHandoverFilter(r *console.Request, path string) string {
	return web.URL(path, "agency", r.Query("agency"), "from", r.Query("from"), "state", r.Query("state"))
}

func exportsContacts(r *console.Request) bool {
	return r.Can(access.CustomersExport) && r.Can(access.PersonalRead) && r.Can(access.MoneyRead)
}

func handoverFile(r *console.Request) error {
	if !exportsContacts(r) {
		return r.RedirectWith(handoversPath, web.Bad, web.T(r, "Your role may not export customers' contacts."))
	}
	return r.Relay(withHandoverFilter(r, "/v1/collections/handovers/file"))
}
