package intake

import (
	"cmp"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("intake")

const duplicatesPath = "/console/duplicate-payments"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Form("/console/customers/{id}/payout", access.BalancesAdjust, payoutPage)
	p.Get(duplicatesPath, access.PaymentsReverse, duplicatesPage)
	p.Post(duplicatesPath+"/{payment}/dismiss", access.PaymentsReverse, func(r *console.Request) error {
		if err := r.Post("/v1/deposits/duplicates/dismiss", dismissal{Payment: r.Param("payment")}, nil); err != nil {
			return err
		}
		return r.Redirect(duplicatesPath, web.T(r, "Both payments stay."))
	})
}

func duplicatesPage(r *console.Request) error {
	return console.List[Duplicate]{
		Title: web.T(r, "Duplicate payments"), Path: "/v1/deposits/duplicates", Personal: true,
		Empty: web.T(r, "No payment looks like a repeat of an earlier one."),
		Columns: []web.Column[Duplicate]{
			{Title: web.T(r, "Customer"), Cell: func(d Duplicate) web.Cell { return web.Link(cmp.Or(d.Name, d.Customer), frame.Link(d.Customer, "")) }},
			{Title: web.T(r, "Amount"), Numeric: true, Cell: func(d Duplicate) web.Cell { return web.MoneyCell(r, d.Amount, d.Currency) }},
			{Title: web.T(r, "Reference"), Cell: func(d Duplicate) web.Cell { return web.Text(d.Reference) }},
			{Title: web.T(r, "First payment"), Cell: func(d Duplicate) web.Cell { return web.TimeCell(r, d.EarlierAt) }},
			{Title: web.T(r, "Second payment"), Cell: func(d Duplicate) web.Cell { return web.TimeCell(r, d.At) }},
			{Cell: func(d Duplicate) web.Cell {
				return web.Link(web.T(r, "Reverse payment"), frame.Link(d.Customer, "reverse-payment", "payment", d.Payment))
			}},
			{Cell: func(d Duplicate) web.Cell {
				return web.Custom(web.TextButton(web.Action{
					Label: web.T(r, "Not a duplicate"), Href: web.Path(duplicatesPath, d.Payment, "dismiss"), Post: true,
				}))
			}},
		},
	}.Serve(r)
}

type payoutView struct {
	customer *status.Overview
	account  status.Account
	payable  Payable
	sum      money.Amount // set on the confirmation
}

func payoutPage(r *console.Request) error {
	o, err := frame.Load(r, "account", r.Query("account"))
	if err != nil {
		return err
	}
	f, title, v := r.Form, web.T(r, "Pay out"), payoutView{customer: o}
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}})
	if len(o.Accounts) > 0 {
		v.account = o.Account(cmp.Or(r.Query("account"), o.Accounts[0].ID))
	}
	if v.account.ID == "" {
		return r.Render(title, head, web.Empty(web.T(r, "This customer has no such account.")))
	}
	if err := r.Get(web.Path("/v1/accounts", v.account.ID, "payable"), &v.payable); err != nil {
		return err
	}
	if !r.Submitted() {
		f.Set("amount", v.payable.Amount)
		f.Set("method", "bank")
	} else if !f.WentBack() && f.Require(r, "amount", "reason") {
		sum, err := ParseAmount("amount", f.Decimal("amount"))
		most, _ := money.Parse(v.payable.Amount)
		switch {
		case !r.Check(err):
		case f.Confirmed():
			if r.Submit(payoutRoute(f.Get("method")), payoutRequest{Account: v.account.ID, Amount: sum.String(), Reason: f.Get("reason")}, nil) {
				return r.Redirect(frame.Link(o.ID, ""), web.T(r, "The payout of {amount} is booked. Hand over or transfer the money now.", v.money(r, sum)))
			}
		case sum > most:
			f.Fail("amount", web.T(r, "At most {amount} can be paid out.", v.money(r, most)))
		case f.Get("method") == "cash" && !frame.HasOpenShift(r):
			f.Fail("method", web.T(r, "Cash leaves the drawer of your shift. Open a shift under Cash desk first."))
		default:
			v.sum = sum
			return r.Render(title, head, payoutConfirmation(r, v))
		}
	}
	return r.Render(title, head, payoutForm(r, v))
}

// payoutRoute sends cash through the user's shift.
func payoutRoute(method string) string {
	if method == "cash" {
		return "/v1/cash/payouts"
	}
	return "/v1/payouts"
}

func payoutMethods(r *console.Request) []web.Option {
	return []web.Option{{Value: "bank", Label: web.T(r, "Bank transfer or card")}, {Value: "cash", Label: web.T(r, "Cash from your drawer")}}
}

func (v payoutView) money(r *console.Request, sum money.Amount) string {
	return web.Money(r, sum.String(), v.account.Currency)
}

func (v payoutView) facts(r *console.Request) []web.Fact {
	return []web.Fact{
		{Label: web.T(r, "Account"), Value: web.ID(v.account.Label())},
		{Label: web.T(r, "Can be paid out"), Value: web.MoneyCell(r, v.payable.Amount, v.account.Currency).
			WithNote(web.T(r, "Credit and bonuses are never paid out."))},
		{Label: web.T(r, "Payout"), Value: web.Text(v.money(r, v.sum)).WithNote(r.Form.Get("reason")), Hide: v.sum == 0},
		{Label: web.T(r, "Method"), Value: web.Text(web.T(r, "Cash from your drawer")), Hide: v.sum == 0 || r.Form.Get("method") != "cash"},
	}
}

func (v payoutView) accounts() (tabs []web.NavLink) {
	for _, a := range v.customer.Accounts {
		tabs = append(tabs, web.NavLink{Label: a.Label(), Href: frame.Link(v.customer.ID, "payout", "account", a.ID), Current: a.ID == v.account.ID})
	}
	return tabs
}

func (v payoutView) confirmation(r *console.Request) web.Confirmation {
	c := web.Confirmation{Label: web.T(r, "Pay out {amount}", v.money(r, v.sum)), Danger: true, Back: true, Cancel: frame.Link(v.customer.ID, "")}
	if !r.Within(access.BalancesAdjust, v.account.ID, v.sum) {
		c.Label = web.T(r, "Send {amount} for approval", v.money(r, v.sum))
	}
	return c
}
