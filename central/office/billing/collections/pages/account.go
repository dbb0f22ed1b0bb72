package pages

import (
	"cmp"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// view is a page about one account of a customer.
type view struct {
	*console.Request
	customer *status.Overview
	account  collections.AccountCollections
}

// onAccount loads the account that the parameter account names, or else the customer's first.
func onAccount(page func(*view) error) func(*console.Request) error {
	return func(r *console.Request) error {
		o, err := frame.Load(r)
		if err != nil {
			return err
		}
		if len(o.Accounts) == 0 {
			return r.Render(frame.Title(r, o), frame.Top(r, o), web.Empty(web.T(r, "Nothing is overdue.")))
		}
		v := &view{Request: r, customer: o}
		if err := r.Get(web.Path("/v1/accounts", cmp.Or(r.Query("account"), o.Accounts[0].ID), "collections"), &v.account); err != nil {
			return err
		}
		if v.account.Customer != o.ID {
			return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such account."), "")
		}
		return page(v)
	}
}

func (v *view) link(page string, pairs ...string) string {
	return frame.Link(v.customer.ID, page, append(pairs, "account", v.account.Account)...)
}

func (v *view) money(amount string) web.Cell { return moneyCell(v, amount, v.account.Currency) }

func accountPage(v *view) error {
	a := &v.account
	parts := []templ.Component{frame.Top(v.Request, v.customer)}
	if len(v.customer.Accounts) > 1 {
		var tabs []web.NavLink
		for _, other := range v.customer.Accounts {
			tabs = append(tabs, web.NavLink{
				Label: other.Label(), Href: frame.Link(v.customer.ID, "collections", "account", other.ID),
				Current: other.ID == a.Account,
			})
		}
		parts = append(parts, accountChoice(tabs))
	}
	parts = append(parts, summaryCard(v, []web.Fact{
		{Label: web.T(v, "Account"), Value: web.ID(cmp.Or(a.Number, a.Account))},
		{Label: web.T(v, "Overdue"), Value: v.money(a.Overdue), Hide: a.Overdue == ""},
		{Label: web.T(v, "Disputed"), Value: v.money(a.Disputed), Hide: a.Disputed == ""},
		{Label: web.T(v, "Stage"), Value: stageCell(v, a.Stage), Hide: a.Stage == ""},
		{Label: web.T(v, "Next step"), Value: outlook(v, &a.Debtor), Hide: a.NextAction == "" && a.Held == "" && a.Problem == ""},
	}), tableCard(web.T(v, "Overdue items"), v.invoiceColumns(), a.Invoices, web.T(v, "Nothing is overdue.")))
	if len(a.Services) > 0 {
		parts = append(parts, tableCard(web.T(v, "Restricted services"), v.serviceColumns(), a.Services, ""))
	}
	if len(a.Holds) > 0 {
		parts = append(parts, tableCard(web.T(v, "Disputes and holds"), v.holdColumns(), a.Holds, ""))
	}
	if len(a.Steps) > 0 {
		parts = append(parts, tableCard(web.T(v, "Steps taken"), v.stepColumns(), a.Steps, ""))
	}
	return v.Render(frame.Title(v, v.customer), parts...)
}

func (v *view) invoiceColumns() []web.Column[collections.OverdueInvoice] {
	type row = collections.OverdueInvoice
	return []web.Column[row]{
		{Title: web.T(v, "Item"), Cell: func(i row) web.Cell {
			if i.LateFee {
				return invoiceCell(i.ID, i.Number).WithNote(web.T(v, "Late fee"))
			}
			if !i.Kind.IsDocument() {
				return invoiceCell(i.ID, i.Number).WithNote(i.Kind.Name(v))
			}
			return invoiceCell(i.ID, i.Number)
		}},
		{Title: web.T(v, "Due date"), Cell: func(i row) web.Cell { return dayCell(v, i.Due) }},
		{Title: web.T(v, "Overdue"), Numeric: true, Cell: func(i row) web.Cell { return v.money(i.Overdue) }},
		{Title: web.T(v, "Disputed"), Numeric: true, Cell: func(i row) web.Cell { return v.money(i.Disputed) }},
		{Title: web.T(v, "Stage"), Cell: func(i row) web.Cell { return stageCell(v, i.Stage) }},
		{Title: web.T(v, "Next step"), Cell: func(i row) web.Cell { return nextCell(v, i.CollectionProgress) }},
		{Hide: !v.Can(access.CollectionsManage), Cell: func(i row) web.Cell {
			return web.Link(web.T(v, "Record a dispute"), v.link("dispute", "invoice", i.ID))
		}},
	}
}

func (v *view) serviceColumns() []web.Column[collections.RestrictedService] {
	type row = collections.RestrictedService
	return []web.Column[row]{
		{Title: web.T(v, "Service"), Cell: func(s row) web.Cell { return web.ID(cmp.Or(s.Login, s.Subscription)) }},
		{Title: web.T(v, "Restriction"), Cell: func(s row) web.Cell {
			waits := web.T(v, "Waits for the region")
			switch {
			case s.Terminating:
				return stageCell(v, collections.Terminate).WithNote(waits)
			case s.Suspension == "scheduled":
				return stageCell(v, collections.Suspend).WithNote(waits)
			case s.Suspension == "active":
				return stageCell(v, collections.Suspend)
			case s.SpeedKbps != 0:
				return stageCell(v, collections.SlowDown).WithNote(web.Speed(v, s.SpeedKbps*1000))
			}
			return web.Text(web.T(v, "The suspension was ended or refused"))
		}},
	}
}

func (v *view) holdColumns() []web.Column[collections.CollectionHold] {
	type row = collections.CollectionHold
	return []web.Column[row]{
		{Title: web.T(v, "Date"), Cell: func(h row) web.Cell { return web.TimeCell(v, h.CreatedAt).WithNote(h.CreatedBy) }},
		{Title: web.T(v, "Item"), Cell: func(h row) web.Cell {
			if h.Invoice == "" {
				return web.Text(web.T(v, "The whole account"))
			}
			return invoiceCell(h.Invoice, h.InvoiceNumber)
		}},
		{Title: web.T(v, "Amount"), Numeric: true, Cell: func(h row) web.Cell { return v.money(h.Amount) }},
		{Title: web.T(v, "Reason"), Cell: func(h row) web.Cell { return web.Text(h.Reason) }},
		{Title: web.T(v, "State"), Cell: func(h row) web.Cell {
			switch {
			case !h.Active:
				return web.Tag(web.Neutral, web.T(v, "Ended"))
			case h.Until != "":
				return web.Tag(web.Info, web.T(v, "Held")).WithNote(web.T(v, "Until {date}", web.Day(v, h.Until)))
			}
			return web.Tag(web.Info, web.T(v, "Held"))
		}},
		{Hide: !v.Can(access.CollectionsManage), Cell: func(h row) web.Cell {
			return web.Custom(web.TextButton(web.Action{Label: web.T(v, "Release"), Href: v.link("release-hold", "hold", h.ID), Post: true, Hide: !h.Active}))
		}},
	}
}

func (v *view) stepColumns() []web.Column[collections.TakenStep] {
	type row = collections.TakenStep
	return []web.Column[row]{
		{Title: web.T(v, "Date"), Cell: func(s row) web.Cell { return web.TimeCell(v, s.At) }},
		{Title: web.T(v, "Step"), Cell: func(s row) web.Cell { return web.Text(actionName(v, s.Action)).WithNote(s.Agency) }},
		{Title: web.T(v, "Item"), Cell: func(s row) web.Cell { return invoiceCell(s.Invoice, s.Number) }},
		{Title: web.T(v, "Amount"), Numeric: true, Cell: func(s row) web.Cell { return v.money(s.Amount) }},
	}
}

func holdPage(v *view) error {
	f, back := v.Form, v.link("collections")
	if v.Submitted() && f.Require(v, "reason") &&
		v.Submit(web.Path("/v1/accounts", v.account.Account, "collection-holds"),
			web.Bind(v, f, collections.HoldRequest{}), nil) {
		return v.Redirect(back, web.T(v, "The account is held, and its restrictions are lifted."))
	}
	title := web.T(v, "Hold collections")
	return v.Render(title, subHeader(title, frame.Title(v, v.customer), back),
		holdForm(f, web.T(v, "No step is taken while the account is held. Slowed and suspended services are restored at once."), "", title, back))
}

func disputePage(v *view) error {
	f, back := v.Form, v.link("collections")
	for _, i := range v.account.Invoices {
		if i.ID != v.Query("invoice") {
			continue
		}
		if !v.Submitted() {
			f.Set("amount", i.Overdue)
		} else if f.Require(v, "reason") &&
			v.Submit(web.Path("/v1/invoices", i.ID, "disputes"), web.Bind(v, f, collections.DisputeRequest{}), nil) {
			return v.Redirect(back, web.T(v, "The dispute was recorded."))
		}
		title := web.T(v, "Dispute of {number}", i.Number)
		return v.Render(title, subHeader(title, frame.Title(v, v.customer), back), holdForm(f,
			web.T(v, "The disputed amount is not collected. Steps continue for the rest, except termination, hand-over and write-off."),
			v.account.Currency, web.T(v, "Record a dispute"), back))
	}
	return fault.New(fault.NotFound, "", "", web.T(v, "This invoice is not overdue."), "")
}

func releaseHold(v *view) error {
	if err := v.Post(web.Path("/v1/accounts", v.account.Account, "collection-holds", cmp.Or(v.Query("hold"), "-"), "release"), struct{}{}, nil); err != nil {
		return err
	}
	return v.Redirect(v.link("collections"), web.T(v, "The hold was released. The next run continues with this account."))
}
