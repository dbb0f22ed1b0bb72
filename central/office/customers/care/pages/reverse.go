package pages

import (
	"cmp"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// reversePage takes back the payment that the parameter payment names. Without it, the user chooses one first.
func reversePage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	var list api.List[records.Payment]
	id := r.Query("payment")
	if err := r.Get(web.URL("/v1/payments", "customer", o.ID, "id", id, "after", r.Query("after"), "limit", "20"), &list); err != nil {
		return err
	}
	switch {
	case id == "":
		return choosePayment(r, o, list)
	case len(list.Items) == 0:
		return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such payment."), "")
	}
	f, p, overview := r.Form, &list.Items[0], frame.Link(o.ID, "")
	if p.Method == "cash" && r.Get(web.Path("/v1/cash/receipts", p.ID), new(struct{})) == nil { // its cash must leave a drawer
		return r.Redirect(web.Path("/console/cash/receipts", p.ID), "")
	}
	if !r.Submitted() {
		f.Set("amount", money.Currency(p.Currency).Show(unreversed(p)))
	} else if f.Require(r, "amount", "reason") {
		sum := typedAmount(r, p.Currency).String()
		if r.Submit("/v1/chargebacks", map[string]string{"payment": p.ID, "amount": sum, "reason": f.Get("reason")}, nil) {
			return r.Redirect(overview, web.T(r, "{amount} of the payment was reversed.", web.Money(r, sum, p.Currency)))
		}
	}
	title := web.T(r, "Reverse payment")
	return r.Render(title, subHeader(r, o, title), panel(inside(f.Post(""),
		web.Facts(
			web.Fact{
				Label: web.T(r, "Payment"), Value: web.Text(web.Money(r, p.Amount, p.Currency)).
					WithNote(web.Join(r, methodName(r, p.Method), p.Reference)),
			},
			web.Fact{Label: web.T(r, "Date"), Value: web.TimeCell(r, p.At)},
			web.Fact{Label: web.T(r, "Account"), Value: web.ID(cmp.Or(p.AccountNumber, p.Account))},
			web.Fact{Label: web.T(r, "Already reversed"), Value: web.Text(web.Money(r, p.Reversed, p.Currency)), Hide: p.Reversed == ""}),
		web.Notice(web.Warn, web.T(r, "This cannot be undone."), web.T(r, "The amount is taken from the account. What has already been spent becomes a debt.")),
		f.Input(web.Field{Name: "amount", Label: web.T(r, "Amount"), Type: "decimal", Unit: p.Currency, Required: true}),
		f.Input(web.Field{Name: "reason", Label: web.T(r, "Reason"), Required: true, Autofocus: true,
			Hint: web.T(r, "Such as a typing mistake or a returned transfer. Leave personal data out.")}),
		dangerSubmit(title, overview))))
}

func choosePayment(r *console.Request, o *status.Overview, list api.List[records.Payment]) error {
	type item = records.Payment
	title := web.T(r, "Which payment?")
	return r.Render(title, subHeader(r, o, title), inside(web.Card(""), web.Table([]web.Column[item]{
		{Title: web.T(r, "Date"), Cell: func(p item) web.Cell { return web.TimeCell(r, p.At) }},
		{Title: web.T(r, "Method"), Cell: func(p item) web.Cell { return web.Text(methodName(r, p.Method)).WithNote(p.Reference) }},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(p item) web.Cell { return web.MoneyCell(r, p.Amount, p.Currency) }},
		{Title: web.T(r, "Already reversed"), Numeric: true, Cell: func(p item) web.Cell { return web.MoneyCell(r, p.Reversed, p.Currency) }},
		{Cell: func(p item) web.Cell {
			if unreversed(&p) <= 0 || p.Method == "opening balance" {
				return web.Cell{}
			}
			return web.Link(web.T(r, "Reverse payment"), frame.Link(o.ID, "reverse-payment", "payment", p.ID))
		}},
	}, list.Items, web.T(r, "No payment has been taken yet.")), web.Pager(list.Next, false)))
}

// unreversed is the part of a payment that can still be reversed.
func unreversed(p *records.Payment) money.Amount {
	paid, _ := money.Parse(p.Amount)
	reversed, _ := money.Parse(cmp.Or(p.Reversed, "0"))
	return paid - reversed
}
