package pages

import (
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/terminals"
	"meridian/internal/web"
)

func kindName(ctx context.Context, kind string) string {
	return web.T(ctx, map[string]string{
		terminals.MissingHere: web.Mark("In the registry, but not booked"), terminals.MissingThere: web.Mark("Booked, but not in the registry"),
		terminals.OtherAmount: web.Mark("Different amount"), terminals.OtherAccount: web.Mark("Different account"),
		terminals.Conflict: web.Mark("Sent again with another account or amount, and refused"),
	}[kind])
}

func outcomeTag(ctx context.Context, d *terminals.Difference) web.Cell {
	if d.Outcome == "" {
		return web.Tag(web.Warn, web.T(ctx, "Not settled"))
	}
	return web.Tag(web.Neutral, web.T(ctx, map[string]string{
		terminals.Credited: web.Mark("Credited"), terminals.Reversed: web.Mark("Reversed"), terminals.Dismissed: web.Mark("Closed without booking"),
	}[d.Outcome])).WithNote(web.Join(ctx, d.DecidedBy, d.Note))
}

func differencesPage(r *console.Request, a *terminals.Agent) error {
	type item = terminals.Difference
	currency := string(a.Currency)
	return console.List[item]{
		Title: a.Name, Path: web.Path(agentsAPI, a.ID, "differences"), Header: top(r, a), Personal: true,
		Filters: []web.Field{{Name: "day", Label: web.T(r, "Date"), Type: "date"},
			{Name: "state", Label: web.T(r, "Status"),
				Options: []web.Option{{Value: "open", Label: web.T(r, "Not settled")},
					{Value: "settled", Label: web.T(r, "Settled")}}}},
		Columns: []web.Column[item]{
			{Title: web.T(r, "Date"), Cell: func(d item) web.Cell { return dayCell(r, d.Day) }},
			{Title: web.T(r, "Agent's number"), Cell: func(d item) web.Cell { return web.ID(d.TxnID) }},
			{Title: web.T(r, "Difference"), Cell: func(d item) web.Cell { return web.Link(kindName(r, d.Kind), web.Path(differencesPath, d.ID)) }},
			{Title: web.T(r, "Account"), Cell: func(d item) web.Cell {
				if d.Account == "" {
					return web.ID(d.Payer)
				}
				return accountCell(d.Customer, d.Number, d.Account)
			}},
			{Title: web.T(r, "Booked"), Numeric: true, Cell: func(d item) web.Cell { return web.MoneyCell(r, d.Booked, currency) }},
			{Title: web.T(r, "By the agent"), Numeric: true, Cell: func(d item) web.Cell { return web.MoneyCell(r, d.Listed, currency) }},
			{Title: web.T(r, "Status"), Cell: func(d item) web.Cell { return outcomeTag(r, &d) }},
		},
	}.Serve(r)
}

func differencePage(r *console.Request) error {
	var d terminals.Difference
	var a terminals.Agent
	if err := r.Get(web.Path(differencesAPI, r.Param("id")), &d); err != nil {
		return err
	}
	if err := r.Get(web.Path(agentsAPI, d.Agent), &a); err != nil {
		return err
	}
	list, currency := web.URL(web.Path(agentsPath, a.ID, "differences"), "state", "open"), string(a.Currency)
	if r.Submitted() && decide(r, &d) {
		return r.Redirect(list, web.T(r, "The difference is settled."))
	}
	var move string // the label of the button that moves money
	switch {
	case d.ToCredit != "" && r.Can(access.PaymentsTake):
		move = web.T(r, "Credit {amount}", web.Money(r, d.ToCredit, currency))
	case d.ToReverse != "" && r.Can(access.PaymentsReverse):
		move = web.T(r, "Reverse {amount}", web.Money(r, d.ToReverse, currency))
	}
	title := kindName(r, d.Kind)
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: a.Name, Href: list}}), differenceForm(r.Form, &d, move, list, []web.Fact{
		{Label: web.T(r, "Date"), Value: dayCell(r, d.Day)},
		{Label: web.T(r, "Agent's number"), Value: web.ID(d.TxnID)},
		{Label: web.T(r, "Account"), Value: accountCell(d.Customer, d.Number, d.Account), Hide: d.Account == ""},
		{Label: web.T(r, "Account as the agent gave it"), Value: web.ID(d.Payer), Hide: d.Payer == ""},
		{Label: web.T(r, "Booked"), Value: web.MoneyCell(r, d.Booked, currency)},
		{Label: web.T(r, "By the agent"), Value: web.MoneyCell(r, d.Listed, currency)},
		{Label: web.T(r, "Status"), Value: outcomeTag(r, &d)},
	}))
}

// decide takes the action and the amount from the form, so that a form that is submitted twice sends the same request.
func decide(r *console.Request, d *terminals.Difference) bool {
	f, action := r.Form, "credit"
	if f.Checked("dismiss") || f.Get("credit")+f.Get("reverse") == "" {
		return r.Submit(web.Path(differencesAPI, d.ID, "dismiss"), terminals.Dismissal{Note: f.Get("note")}, nil)
	}
	if f.Get("reverse") != "" {
		action = "reverse"
	}
	return r.Submit(web.Path(differencesAPI, d.ID, action), terminals.Decision{Amount: f.Get(action), Account: f.Get("account"), Note: f.Get("note")}, nil)
}
