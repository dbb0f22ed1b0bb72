package runs

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func cycleOptions(ctx context.Context) []web.Option {
	return []web.Option{{Value: HalfMonthly, Label: web.T(ctx, "Twice a month")}, {Value: Monthly, Label: web.T(ctx, "Every month")},
		{Value: Quarterly, Label: web.T(ctx, "Every quarter")}, {Value: Yearly, Label: web.T(ctx, "Every year")}}
}

func languageOptions() []web.Option {
	return db.Column(web.Languages(), func(l web.Language) web.Option { return web.Option{Value: l.Code, Label: l.Name} })
}

func accountPath(p *AccountBilling, page string) string {
	return web.Path("/console/accounts", p.Account, page)
}

func tabPath(p *AccountBilling) string { return frame.Link(p.Customer, "billing") }

// customerPage is the customer's tab with each account's billing profile.
func customerPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	sellers, err := entityOptions(r)
	if err != nil {
		return err
	}
	parts := []templ.Component{frame.Top(r, o), when(len(o.Accounts) == 0, web.Empty(web.T(r, "This customer has no account to bill.")))}
	for _, a := range o.Accounts {
		var p AccountBilling
		if err := r.Get(web.Path("/v1/accounts", a.ID, "billing-profile"), &p); err != nil {
			return err
		}
		parts = append(parts, profileCard(r, &p, web.T(r, "Account {number}", a.Label()), sellers))
	}
	return r.Render(frame.Title(r, o), parts...)
}

func profileCard(r *console.Request, p *AccountBilling, title string, sellers []web.Option) templ.Component {
	issue, own := r.Can(access.InvoicesIssue), p.BilledBy == ""
	actions := []web.Action{
		{Label: web.T(r, "Invoices"), Href: web.URL(invoicesPath, "account", cmp.Or(p.BilledBy, p.Account))},
		{Label: web.T(r, "Invoice now"), Href: accountPath(p, "invoice-now"), Hide: !issue || !own || p.Held != ""},
		{Label: web.T(r, "Pro-forma invoice"), Href: accountPath(p, "pro-forma"), Hide: !issue},
		{Label: web.T(r, "Change"), Href: accountPath(p, "billing-profile"), Hide: !issue},
	}
	billed, anchor := web.Text(web.T(r, "Not billed yet")), web.T(r, "By the calendar")
	if p.BilledUntil != nil {
		billed = web.TimeCell(r, *p.BilledUntil)
	}
	if p.Anniversary != "" {
		anchor = web.T(r, "Counted from {date}", web.Day(r, p.Anniversary))
	}
	fact := func(label string, value web.Cell) web.Fact { return web.Fact{Label: label, Value: value, Hide: !own} }
	missing := db.Column(p.Missing, func(m invoices.MissingDetail) string {
		return web.Sentence(web.T(r, m.Message) + ": " + web.T(r, m.Remedy))
	})
	return card(title, actions,
		when(len(missing) > 0, web.Notice(web.Warn, web.T(r, "The tax documents lack details."), strings.Join(missing, " "))),
		when(p.Held != "",
			web.Notice(web.Warn, "", web.T(r, "An invoice differs much from the previous cycle and is held. The account is not billed until somebody decides."),
				draftActions(r, p.Held, tabPath(p), issue && !r.User.Limited())...)),
		when(!own, web.Notice(web.Info, "", web.T(r, "This account is on its company's invoice, and follows the company's billing profile."))),
		web.Facts(fact(web.T(r, "Billing cycle"), web.Text(labelOf(cycleOptions(r), p.Cycle)).WithNote(web.Join(r, anchor, web.LTR(r, p.Zone)))),
			web.Fact{Label: web.T(r, "Billed up to"), Value: billed},
			fact(web.T(r, "The cycle ends"), web.Text(web.Day(r, p.NextInvoice.Add(-time.Second).Format(time.DateOnly)))),
			fact(web.T(r, "Payment term in days"), web.Text(web.Number(r, p.TermDays))),
			fact(web.T(r, "Legal entity"), web.Text(labelOf(sellers, p.Entity))),
			fact(web.T(r, "Language of invoices"), web.Text(labelOf(languageOptions(), p.Language))),
			web.Fact{Label: web.T(r, "Tax exemption"), Value: web.Text(p.Exemption), Hide: !own || p.Exemption == ""},
			web.Fact{Label: web.T(r, "Other accounts on this invoice"), Value: web.Text(web.Number(r, p.Branches)), Hide: !p.Consolidated}))
}

// onAccount loads the profile of the account in the path.
func onAccount(page func(*console.Request, *AccountBilling) error) console.Handler {
	return func(r *console.Request) error {
		var p AccountBilling
		if err := r.Get(web.Path("/v1/accounts", r.Param("id"), "billing-profile"), &p); err != nil {
			return err
		}
		return page(r, &p)
	}
}

func accountHeader(r *console.Request, p *AccountBilling, title string) templ.Component {
	head := web.Head{Title: title, Back: web.Action{Label: web.T(r, "Customer"), Href: tabPath(p)}}
	var account struct{ Name string }
	if r.Get(web.Path("/v1/customers", p.Customer), &account) == nil { // the name is only a courtesy
		head.Back.Label = cmp.Or(account.Name, head.Back.Label)
	}
	return web.Header(head)
}

func profilePage(r *console.Request, p *AccountBilling) error {
	f, title := r.Form, web.T(r, "Billing profile")
	if r.Submitted() {
		in := BillingProfileChange{Entity: new(f.Get("entity")), Cycle: new(f.Get("cycle")),
			Anchor: new(f.Get("anchor")), Anniversary: new(f.Get("anniversary")),
			Zone: new(f.Get("zone")), Language: new(f.Get("language")), TermDays: new(-1),
			Exemption: new(f.Get("tax_exemption")), Consolidated: new(f.Checked("consolidated"))}
		if on := f.Checked("reverse_charge"); on != p.ReverseCharge {
			in.ReverseCharge = &on
		}
		if f.Get("term_days") != "" {
			in.TermDays = wholeNumber(r, "term_days")
		}
		if r.Submit(web.Path("/v1/accounts", p.Account, "billing-profile"), in, nil) {
			return r.Redirect(tabPath(p), web.T(r, "The settings are saved."))
		}
	} else {
		f.Fill(p)
		for _, name := range p.Defaults {
			f.Values.Del(name)
		}
	}
	sellers, err := entityOptions(r)
	if err != nil {
		return err
	}
	usual := web.T(r, "Leave it empty for the default.")
	return r.Render(title, accountHeader(r, p, title), formCard(f.Post(""),
		f.Select(web.Field{Name: "cycle", Label: web.T(r, "Billing cycle"), Options: cycleOptions(r), Required: true}),
		f.Radios(web.Field{Name: "anchor", Label: web.T(r, "Cycles begin"), Required: true, Options: []web.Option{
			{Value: Calendar, Label: web.T(r, "By the calendar")}, {Value: Anniversary, Label: web.T(r, "On the anniversary")}}}),
		f.Input(web.Field{
			Name: "anniversary", Label: web.T(r, "Anniversary"), Type: "date",
			Hint: web.T(r, "Leave it empty for the day on which the account was opened."),
		}),
		f.Input(web.Field{Name: "zone", Label: web.T(r, "Time zone"), Code: true, Placeholder: p.Zone, Hint: usual}),
		f.Input(web.Field{Name: "term_days", Label: web.T(r, "Payment term in days"), Type: "numeric", Hint: usual}),
		f.Select(web.Field{
			Name: "entity", Label: web.T(r, "Legal entity"),
			Options: append([]web.Option{{Label: web.T(r, "That of the account's region")}}, sellers...),
		}),
		f.Select(web.Field{
			Name: "language", Label: web.T(r, "Language of invoices"),
			Options: append([]web.Option{{Label: web.T(r, "That of the customer")}}, languageOptions()...),
		}),
		f.Input(web.Field{
			Name: "tax_exemption", Label: web.T(r, "Tax exemption"),
			Hint: web.T(r, "The legal reason, which invoices print. Leave it empty if the account pays tax."),
		}),
		f.Checkbox(web.Field{
			Name: "reverse_charge", Label: web.T(r, "Reverse charge"),
			Hint: web.T(r, "The customer accounts for the VAT. Both VAT numbers are needed."),
		}),
		f.Checkbox(web.Field{
			Name: "consolidated", Label: web.T(r, "One invoice for the company and all its subsidiaries"),
			Hint: web.T(r, "Each subsidiary gets a subtotal."),
		}),
		web.Submit(web.T(r, "Save"), tabPath(p))))
}

// issuedRedirect leads to a new document.
func issuedRedirect(r *console.Request, p *AccountBilling, out *Billed) error {
	if out.ID == "" {
		return r.RedirectWith(tabPath(p), web.Info, web.T(r, "There is nothing to bill."))
	}
	return r.Redirect(web.Path(invoicesPath, out.ID), web.T(r, "{number} is issued.", out.Number))
}

func offCyclePage(r *console.Request, p *AccountBilling) error {
	f, title := r.Form, web.T(r, "Invoice now")
	var out Billed
	if r.Submitted() && r.Submit(web.Path("/v1/accounts", p.Account, "invoices"), offCycleRequest{Until: f.Get("until")}, &out) {
		return issuedRedirect(r, p, &out)
	}
	var v InvoicePreview
	if err := r.Post(web.Path("/v1/accounts", p.Account, "invoice-preview"), nil, &v); err != nil {
		return r.RedirectWith(tabPath(p), web.Bad, r.Explain(err))
	}
	if len(v.Lines) == 0 {
		return r.Render(title, accountHeader(r, p, title), incompleteNotice(r, v.Incomplete), card("", nil, web.Empty(web.T(r, "There is nothing to bill."))))
	}
	f.Set("until", v.Until.Format(time.RFC3339Nano))
	amounts := r.Can(access.MoneyRead)
	lines := web.Table([]web.Column[PreviewLine]{
		{Title: web.T(r, "Description"), Cell: func(l PreviewLine) web.Cell {
			if l.Kind == invoices.LineRounding {
				return web.Text(web.T(r, "Rounding"))
			}
			return web.Text(l.Description).WithNote(l.Service)
		}},
		{Title: web.T(r, "Period"), Cell: func(l PreviewLine) web.Cell { return periodCell(r, l.From, l.To) }},
		{Title: web.T(r, "Tax rate"), Numeric: true, Cell: func(l PreviewLine) web.Cell { return percentCell(r, l.TaxRate) }},
		{Title: web.T(r, "Amount"), Numeric: true, Hide: !amounts, Cell: func(l PreviewLine) web.Cell { return web.MoneyCell(r, l.Amount, v.Currency) }},
	}, v.Lines, "")
	return r.Render(title, accountHeader(r, p, title), incompleteNotice(r, v.Incomplete), missingTaxNotice(r),
		when(v.Final, web.Notice(web.Info, "", web.T(r, "All services are terminated, so this is the final invoice."))), card("", nil, lines),
		wideForm(f.Post(""), f.Hidden("until"),
			web.Facts(web.Fact{Label: web.T(r, "Up to"), Value: web.TimeCell(r, v.Until)},
				web.Fact{Label: web.T(r, "Tax"), Value: web.MoneyCell(r, v.Tax, v.Currency), Hide: !amounts},
				web.Fact{Label: web.T(r, "Total"), Value: web.MoneyCell(r, v.Total, v.Currency), Hide: !amounts}),
			web.Submit(web.T(r, "Issue the invoice"), tabPath(p))))
}

func periodCell(ctx context.Context, from, to string) web.Cell {
	switch from {
	case "":
		return web.Cell{}
	case to:
		return web.Text(web.Day(ctx, from))
	}
	return web.Text(web.Day(ctx, from) + " – " + web.Day(ctx, to))
}

func proFormaPage(r *console.Request, p *AccountBilling) error {
	f, title := r.Form, web.T(r, "Pro-forma invoice")
	var out Billed
	if r.Submitted() && f.Require(r, "amount") &&
		r.Submit(web.Path("/v1/accounts", p.Account, "pro-formas"), ProFormaRequest{Amount: f.Decimal("amount"), Description: f.Get("description")}, &out) {
		return issuedRedirect(r, p, &out)
	}
	return r.Render(title, accountHeader(r, p, title), formCard(f.Post(""),
		paragraph(web.T(r, "A pro-forma asks the customer to pay in advance. It creates no debt.")),
		f.Input(web.Field{Name: "amount", Label: web.T(r, "Amount with tax"), Type: "decimal", Unit: p.Currency, Required: true, Autofocus: true}),
		f.Input(web.Field{Name: "description", Label: web.T(r, "Description"), Placeholder: web.Plain(web.T(r, "Prepayment"))}),
		web.Submit(web.T(r, "Issue the invoice"), tabPath(p))))
}
