package termination

import (
	"cmp"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("termination")

const listPath = "/console/terminations"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.SalesRead, listPage)
	p.Get(listPath+"/new", access.SalesWrite, newPage)
	p.Get(listPath+"/{id}", access.SalesRead, detailsPage)
	p.Post(listPath+"/{id}/close", access.SalesWrite, closePage)
	p.Form("/console/customers/{id}/waive-fee", access.BalancesAdjust, waivePage)
}

func listPage(r *console.Request) error {
	states := db.Column([]string{Ending, Invoicing, Equipment, Refund, Closed}, func(s string) web.Option {
		return web.Option{Value: s, Label: stateTag(r, s).Text}
	})
	ids := func(x Listed) []string { return []string{x.Customer, x.Account} }
	return idfile.WithIDs(ids, console.List[Listed]{
		Title: web.T(r, "Terminations"), Path: route, Personal: true, Empty: web.T(r, "There are no terminations. Start one on the customer's page."),
		Filters: []web.Field{
			{Name: "state", Label: web.T(r, "Status"), Options: states},
			{Name: "reason", Label: web.T(r, "Reason"), Options: ReasonOptions(r)},
		},
		Columns: []web.Column[Listed]{
			{Title: web.T(r, "Customer"), Cell: func(t Listed) web.Cell { return web.Link(cmp.Or(t.CustomerName, t.Customer), web.Path(listPath, t.ID)) }},
			{Title: web.T(r, "Date"), Cell: func(t Listed) web.Cell { return web.TimeCell(r, t.RequestedAt) }},
			{Title: web.T(r, "Region"), Cell: func(t Listed) web.Cell { return web.Text(t.Region) }},
			{Title: web.T(r, "Reason"), Cell: func(t Listed) web.Cell { return web.Text(ReasonLabel(r, t.Reason)) }},
			{Title: web.T(r, "Status"), Cell: func(t Listed) web.Cell { return stateTag(r, t.State).WithNote(web.T(r, t.Problem)) }},
		},
	}).Serve(r)
}

// newPage leads an old address to the flow on the customer's page.
func newPage(r *console.Request) error {
	service := r.Query("service")
	if service == "" {
		return r.Redirect(listPath, "")
	}
	var p Preview
	if err := r.Post(route+"/preview", previewRequest{[]string{service}}, &p); err != nil {
		return err
	}
	return r.Redirect(frame.Link(p.Customer, "terminate", "service", service), "")
}

func waivePage(r *console.Request) error {
	o, err := frame.Load(r, "service", r.Query("service"))
	if err != nil {
		return err
	}
	title, back := web.T(r, "Waive the fee"), web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}
	if r.Query("service") == "" || len(o.Services) == 0 {
		return r.Redirect(back.Href, "")
	}
	s := &o.Services[0]
	if r.Submitted() && r.Submit(web.Path("/v1/subscriptions", s.ID, "waive-exit-fee"), waiverRequest{Reason: r.Form.Get("reason")}, nil) {
		return r.Redirect(back.Href, web.T(r, "The fee is waived."))
	}
	return r.Render(title, web.Header(web.Head{Title: title, Details: []string{s.Plan.Name, s.Login}, Back: back}), waiveForm(r.Form, back.Href))
}

func detailsPage(r *console.Request) error {
	var d Details
	if err := r.Get(web.Path(route, r.Param("id")), &d); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Termination"), Details: []string{d.CustomerName, web.DateTime(r, d.RequestedAt), d.RequestedBy},
		Back:    web.Action{Label: web.T(r, "Terminations"), Href: listPath},
		Actions: []web.Action{{Label: web.T(r, "Customer page"), Href: frame.Link(d.Customer, "")}}}
	return r.Render(head.Title, web.Header(head), liveCard(statusView(r, &d)))
}

func closePage(r *console.Request) error {
	if err := r.Post(web.Path(route, r.Param("id"), "close"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(listPath, r.Param("id")), "")
}
