package dealers

import (
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func stateTag(ctx context.Context, state string) web.Cell {
	switch state {
	case stateDue:
		return web.Tag(web.Warn, web.T(ctx, "To pay"))
	case statePaid:
		return web.Tag(web.OK, web.T(ctx, "Paid"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Carried forward"))
}

func commissionColumns(r *console.Request) []web.Column[Commission] {
	kinds := map[string]string{kindActivation: web.T(r, "Activation"), kindPayment: web.T(r, "Payment"), kindReversal: web.T(r, "Reversal or refund"),
		kindCorrection: web.T(r, "Correction"), kindCarried: web.T(r, "Carried forward"), kindCards: web.T(r, "Hotspot cards")}
	return []web.Column[Commission]{
		{Title: web.T(r, "Date"), Cell: func(c Commission) web.Cell { return web.TimeCell(r, c.At) }},
		{Title: web.T(r, "Reason"), Cell: func(c Commission) web.Cell {
			cell := web.Text(web.Join(r, kinds[c.Kind], c.Note))
			if c.Order != "" && r.Can(access.SalesRead) {
				cell.Href = web.Path("/console/sales-orders", c.Order)
			}
			return cell
		}},
		{Title: web.T(r, "Account"), Cell: func(c Commission) web.Cell { return web.ID(c.AccountNumber) }},
		{Title: web.T(r, "Payment"), Numeric: true, Cell: func(c Commission) web.Cell { return web.MoneyCell(r, c.Base, c.Currency) }},
		{Title: web.T(r, "Share, %"), Numeric: true, Cell: func(c Commission) web.Cell { return web.Text(c.Percent) }},
		{Title: web.T(r, "Commission"), Numeric: true, Cell: func(c Commission) web.Cell { return web.MoneyCell(r, c.Amount, c.Currency) }},
	}
}

func statementsPage(r *console.Request) error {
	var states []web.Option
	for _, state := range []string{stateDue, statePaid, stateCarried} {
		states = append(states, web.Option{Value: state, Label: stateTag(r, state).Text})
	}
	title := web.T(r, "Commission statements")
	return console.List[Statement]{Title: title, Path: statementsRoute, Empty: web.T(r, "Statements appear here when a month ends."),
		Header:  web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Dealers"), Href: listPath}}),
		Filters: []web.Field{{Name: "dealer", Label: web.T(r, "Code"), Code: true}, {Name: "state", Label: web.T(r, "Status"), Options: states}},
		Columns: []web.Column[Statement]{
			{Title: web.T(r, "Month"), Cell: func(x Statement) web.Cell {
				return web.Cell{Text: x.Month, Href: web.Path(listPath, x.Dealer, "statements", x.Month), Code: true}
			}},
			{Title: web.T(r, "Dealer"), Cell: func(x Statement) web.Cell { return web.Link(x.DealerName, web.Path(listPath, x.Dealer)) }},
			{Title: web.T(r, "Commission"), Numeric: true, Cell: func(x Statement) web.Cell { return web.MoneyCell(r, x.Total, x.Currency) }},
			{Title: web.T(r, "Currency"), Cell: func(x Statement) web.Cell { return web.Text(x.Currency) }},
			{Title: web.T(r, "Status"), Cell: func(x Statement) web.Cell { return stateTag(r, x.State).WithNote(x.Reference) }},
		}}.Serve(r)
}

func statementPage(r *console.Request) error {
	f, route := r.Form, web.Path(dealersRoute, r.Param("code"), "statements", r.Param("month"))
	var x Statement
	if err := r.Get(route, &x); err != nil {
		return err
	}
	if r.Submitted() && f.Require(r, "reference") && r.Submit(route+"/paid", statementPayment{Reference: f.Get("reference")}, nil) {
		return r.Redirect(web.Path(listPath, x.Dealer, "statements", x.Month), web.T(r, "Saved."))
	}
	head := web.Head{Title: web.Join(r, x.DealerName, web.LTR(r, x.Month)), Tags: []web.Cell{stateTag(r, x.State)},
		Back: web.Action{Label: web.T(r, "Commission statements"), Href: statementsPath}}
	if x.PaidAt != nil {
		head.Details = []string{web.DateTime(r, *x.PaidAt), x.PaidBy, x.Reference}
	}
	return console.List[Commission]{Title: web.Plain(head.Title), Path: web.URL(web.Path(dealersRoute, x.Dealer, "commissions"), "month", x.Month),
		Header: web.Header(head), Above: statementView(f, &x), Columns: commissionColumns(r)}.Serve(r)
}
