package pages

import (
	"cmp"
	"context"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

func chooseCustomerPage(r *console.Request) error {
	return chooseCustomer(r, web.T(r, "New ticket"), func(id string) string { return frame.Link(id, "new-ticket") })
}

// accountSelect lets the user choose among several accounts, which may have different SLA policies.
func accountSelect(r *console.Request, c *records.Customer) templ.Component {
	if len(c.Accounts) < 2 {
		return nil
	}
	field := web.Field{Name: "account", Label: web.T(r, "Account")}
	for _, a := range c.Accounts {
		field.Options = append(field.Options, web.Option{Value: a.ID, Label: web.Join(r, cmp.Or(a.Number, a.ID), a.Region)})
	}
	return r.Form.Select(field)
}

func requestField(ctx context.Context) web.Field {
	return web.Field{Name: "text", Label: web.T(ctx, "The customer's request"), Rows: 5, Required: true, Hint: web.T(ctx, "The customer sees this text.")}
}

func newPage(r *console.Request) error {
	var c records.Customer
	if err := r.Get(web.Path("/v1/customers", r.Param("id")), &c); err != nil {
		return err
	}
	f, t := r.Form, ticket{}
	if r.Submitted() &&
		r.Submit("/v1/tickets", tickets.NewTicket{Customer: c.ID, Account: f.Get("account"), Channel: tickets.ByAgent,
			Category: f.Get("category"),
			Priority: f.Get("priority"), Assignee: f.Get("assignee"), Subject: f.Get("subject"), Text: f.Get("text"), Files: uploads(r)}, &t) {
		return r.Redirect(web.Path(listPath, t.ID), web.T(r, "Ticket {number} was opened.", t.ID))
	}
	list, err := loadChoices(r)
	if err != nil {
		return err
	}
	assignee, err := assigneeField(r, "")
	if err != nil {
		return err
	}
	back := web.Action{Label: cmp.Or(c.Name, web.T(r, "Customer")), Href: frame.Link(c.ID, "tickets")}
	return formPage(r, web.T(r, "New ticket"), back, f.Upload(""),
		f.Input(web.Field{Name: "subject", Label: web.T(r, "Subject"), Required: true, Autofocus: true}), f.TextArea(requestField(r)), accountSelect(r, &c),
		inside(web.Fieldset(""), f.Select(list.field(r, tickets.Category, "")),
			f.Select(priorityField(r, web.Option{Label: web.T(r, "By category")})), f.Select(assignee)),
		filesInput(f), web.Submit(web.T(r, "Open ticket"), back.Href))
}

func disputePage(r *console.Request) error {
	if !r.Can(access.InvoicesRead) {
		return r.RedirectWith(listPath, web.Warn, web.T(r, "Your role does not show invoices. Ask an agent to record the dispute."))
	}
	var v invoices.InvoiceDetail
	if err := r.Get(web.Path("/v1/invoices", r.Param("id")), &v); err != nil {
		return err
	}
	f, t := r.Form, ticket{}
	line, _ := strconv.Atoi(f.Get("line")) // the route refuses 0
	if r.Submitted() && r.Submit("/v1/tickets/disputes",
		tickets.NewDispute{Invoice: v.ID, Line: line, Amount: f.Decimal("amount"), Channel: tickets.ByAgent, Text: f.Get("text"), Files: uploads(r)}, &t) {
		return r.Redirect(web.Path(listPath, t.ID), web.T(r, "Ticket {number} was opened.", t.ID))
	}
	lines := web.Field{Name: "line", Label: web.T(r, "Invoice line"), Required: true}
	for _, l := range v.Lines {
		if n := strconv.Itoa(l.Line); l.Creditable != "" {
			lines.Options = append(lines.Options, web.Option{Value: n, Label: web.Join(r, n, l.Service, l.Description, web.Money(r, l.Creditable, v.Currency))})
		}
	}
	back := web.Action{Label: cmp.Or(v.Number, web.T(r, "Invoice")), Href: web.Path("/console/invoices", v.ID)}
	return formPage(r, web.T(r, "Dispute a charge"), back, f.Upload(""),
		web.Notice(web.Info, "", web.T(r, "The amount is not collected until the dispute is decided. A line can be disputed once.")), f.Select(lines),
		f.Input(web.Field{
			Name: "amount", Label: web.T(r, "Amount with tax"), Type: "decimal", Unit: v.Currency,
			Hint: web.T(r, "Leave it empty for the whole line."),
		}),
		f.TextArea(requestField(r)), filesInput(f), web.Submit(web.T(r, "Open ticket"), back.Href))
}
