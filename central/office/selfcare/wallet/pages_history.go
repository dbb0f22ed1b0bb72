package wallet

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

func expensesPage(v visit) error {
	locale := web.LocaleOf(v)
	now := locale.Now.In(locale.Zone)
	period := cmp.Or(v.Query("period"), now.Format(monthLayout))
	var e Expenses
	if err := v.Get(paged(v.Request, v.route("expenses"), "period", period), &e); err != nil {
		return err
	}
	tab := func(label, target string) web.NavLink {
		return web.NavLink{Label: label, Href: v.account.link(expensesPath, "period", target), Current: len(target) == len(period)}
	}
	items := db.Column(e.Items, v.expenseItem)
	if len(period) == len(yearLayout) {
		e.Next, items = "", db.Column(e.Months, func(m MonthCharges) portal.Item {
			name, _ := v.periodNavigation(m.Month)
			return portal.Item{Title: name, Value: v.sum(m.Shown), Href: v.account.link(expensesPath, "period", m.Month)}
		})
	}
	name, neighbours := v.periodNavigation(period)
	return v.show(
		web.Tabs(web.T(v, "Period"), tab(web.T(v, "Month"), now.Format(monthLayout)),
			tab(web.T(v, "Year"), now.Format(yearLayout)), tab(web.T(v, "Since last payment"), sincePayment)),
		inside(web.Card(name, neighbours...), figure(web.T(v, "Spent"), v.sum(e.Shown.Charges)), web.Facts(fact(web.T(v, "Balance before"), v.sum(e.Opening)),
			fact(web.T(v, "Paid in"), v.sum(e.Shown.Credits)), web.Fact{
				Label: web.T(v, "Other changes"), Value: web.Text(v.sum(e.Shown.Other)), Hide: e.Shown.Other == "",
			},
			fact(web.T(v, "Balance after"), v.sum(e.Closing)))),
		list("", web.T(v, "No charges or payments in this period."), items), web.Pager(e.Next, false))
}

// periodNavigation names a period, and links the ones before and after it.
func (v visit) periodNavigation(period string) (string, []web.Action) {
	locale := web.LocaleOf(v)
	for layout, step := range periodLengths() {
		from, err := time.ParseInLocation(layout, period, locale.Zone)
		if err != nil {
			continue
		}
		to := func(label string, n int) web.Action {
			start := from.AddDate(n*step[0], n*step[1], n*step[2])
			return web.Action{
				Label: label, Href: v.account.link(expensesPath, "period", start.Format(layout)),
				Hide: start.After(locale.Now) || start.Year() < firstYear,
			}
		}
		name := map[string]string{yearLayout: period, monthLayout: web.Month(v, from), time.DateOnly: web.Date(v, from)}[layout]
		return name, []web.Action{to(web.T(v, "Earlier"), -1), to(web.T(v, "Later"), 1)}
	}
	return "", nil
}

func (v visit) expenseItem(e Expense) portal.Item {
	title, _ := kindWords(v, e.Kind)
	item := portal.Item{Title: title, Note: web.Join(v, web.DateTime(v, e.At), e.Plan, naming.Beside(title, e.Fee)), Value: v.sum(e.Shown)}
	if e.Bytes > 0 {
		item.Title = web.Join(v, item.Title, web.Bytes(v, e.Bytes))
	}
	if e.Reduced != "" {
		item.Note = web.Join(v, item.Note, web.T(v, "{amount} was credited earlier", v.sum(e.Reduced)))
	}
	if amountOf(e.Amount) > 0 {
		item.Value = web.LTR(v, "+"+web.Plain(item.Value))
	}
	switch date := e.At.In(web.LocaleOf(v).Zone).Format(time.DateOnly); {
	case e.Entry != "":
		item.Href = web.URL(whyPath, "entry", e.Entry)
	case e.Payment != "" && v.On(portal.Invoices):
		item.Href = web.Path(paymentsPath, e.Payment)
	case e.Payment == "" && v.Query("period") != date:
		item.Href = v.account.link(expensesPath, "period", date)
	}
	return item
}

func whyPage(r *portal.Request) error {
	if r.Query("entry") == "" {
		return r.Redirect(expensesPath, "")
	}
	var e Explanation
	if err := r.Get(web.URL(whyRoute, "entry", r.Query("entry"), "lang", web.LocaleOf(r).Language), &e); err != nil {
		return err
	}
	title, month := web.T(r, "Why this amount?"), e.At.In(web.LocaleOf(r).Zone).Format(monthLayout)
	return r.Render(title, web.Header(web.Head{
		Title: title, Back: web.Action{Label: web.T(r, "Expenses"),
			Href: web.URL(expensesPath, "account", e.Account, "period", month)},
	}),
		card(e.Title, figure(web.DateTime(r, e.At), sum(r, e.Amount, e.Currency)), paragraphs(e.Sentences...)), buttons(support(r)))
}

func sessionsPage(v visit) error {
	var page api.List[Connection]
	if err := v.Get(paged(v.Request, v.route("sessions")), &page); err != nil {
		return err
	}
	return v.show(list("", web.T(v, "No sessions are recorded yet."), db.Column(page.Items, func(c Connection) portal.Item {
		title := web.DateTime(v, c.StartedAt)
		if c.Seconds > 0 { // flows, and many mobile sessions, report no time
			title = web.Join(v, title, web.Duration(v, time.Duration(c.Seconds)*time.Second))
		}
		return portal.Item{Title: title, Value: web.Bytes(v, c.Download+c.Upload),
			Note: web.Join(v, c.Service, web.T(v, "{down} down, {up} up", web.Bytes(v, c.Download), web.Bytes(v, c.Upload)), c.Login, c.Address)}
	})), web.Pager(page.Next, false), smallPrint(web.T(v, "A session that is still open may be missing or incomplete.")))
}

func (b *Bill) tag(ctx context.Context) web.Cell {
	return translated(ctx, map[string]web.Cell{"unpaid": web.Tag(web.Warn, web.Mark("Unpaid")), "overdue": web.Tag(web.Bad, web.Mark("Overdue")),
		"paid": web.Tag(web.OK, web.Mark("Paid")), "closed": web.Tag(web.Neutral, web.Mark("Closed"))}[b.State])
}

func billsPage(r *portal.Request) error {
	var page api.List[Bill]
	if err := r.Get(paged(r, invoicesRoute), &page); err != nil {
		return err
	}
	title := web.T(r, "Invoices")
	return r.Render(title, web.Header(web.Head{Title: title}), list("", web.T(r, "You have no invoices yet."), db.Column(page.Items, func(b Bill) portal.Item {
		return portal.Item{
			Title: b.Number, Note: web.Join(r, b.Kind.Name(r), web.Day(r, b.Date), b.Branch),
			Value: sum(r, b.Total, b.Currency), Tag: b.tag(r), Href: web.Path(invoicesPath, b.ID),
		}
	})), web.Pager(page.Next, false))
}

func billPage(r *portal.Request) error {
	var b Bill
	if err := r.Get(web.Path(invoicesRoute, r.Param("invoice")), &b); err != nil {
		return err
	}
	head := web.Head{
		Title: b.Number, Details: []string{b.Kind.Name(r), web.Day(r, b.Date), b.Branch},
		Tags: []web.Cell{b.tag(r)}, Back: web.Action{Label: web.T(r, "Invoices"), Href: invoicesPath},
	}
	return r.Render(b.Number, web.Header(head), card("", figure(web.T(r, "Total"), sum(r, b.Total, b.Currency)),
		when(b.Tax != "" || b.Open != "", web.Facts(
			web.Fact{Label: web.T(r, "Tax included"), Value: web.Text(sum(r, b.Tax, b.Currency)), Hide: b.Tax == ""},
			web.Fact{Label: web.T(r, "Due date"), Value: web.Text(web.Day(r, b.DueDate)), Hide: b.Open == ""})),
		buttons(web.Action{
			Label: web.T(r, "Pay {amount}", sum(r, b.Open, b.Currency)),
			Href:  web.URL(payPath, "account", b.Account, "invoice", b.ID), Primary: true, Hide: b.Open == "",
		},
			web.Action{Label: web.T(r, "Download PDF"), Href: web.Path(invoicesPath, b.ID, "pdf")})),
		when(len(b.Forms) > 1, card(web.T(r, "Tax documents"), buttons(b.taxForms(r)...))),
		when(len(b.Lines) > 0, card(web.T(r, "Details"), billLines(&b, r.On(portal.Tickets) && b.State != "" && b.State != "closed"))))
}

// taxForms links to the forms besides the default one.
func (b *Bill) taxForms(ctx context.Context) (actions []web.Action) {
	for i, form := range b.Forms {
		actions = append(actions, web.Action{Label: web.T(ctx, taxdoc.Title(form, b.Kind != invoices.KindInvoice)), Hide: i == 0,
			Href: web.URL(web.Path(invoicesPath, b.ID, "pdf"), "form", form)})
	}
	return actions
}

func (l *BillLine) title(ctx context.Context) string {
	if l.Rounding {
		return web.T(ctx, "Rounding")
	}
	return cmp.Or(l.Description, l.Service, web.T(ctx, "Adjustment"))
}

func (l *BillLine) note(ctx context.Context) string {
	period := web.Day(ctx, l.From)
	if l.To != l.From {
		period += " – " + web.Day(ctx, l.To)
	}
	return web.Join(ctx, l.Branch, l.Service, l.Login, period)
}

func paymentsPage(v visit) error {
	var page api.List[OwnPayment]
	if err := v.Get(paged(v.Request, v.route("payments")), &page); err != nil {
		return err
	}
	return v.show(list("", web.T(v, "You have made no payments yet."), db.Column(page.Items, func(p OwnPayment) portal.Item {
		return portal.Item{
			Title: web.T(v, methodNames()[p.Method]), Note: web.Join(v, web.DateTime(v, p.At), p.reversal(v)),
			Value: v.sum(p.Amount), Href: web.Path(paymentsPath, p.ID),
		}
	})), web.Pager(page.Next, false))
}

func receiptPage(r *portal.Request) error {
	var p PaymentReceipt
	if err := r.Get(web.Path(paymentsRoute, r.Param("payment")), &p); err != nil {
		return err
	}
	title, facts := web.T(r, "Receipt"), p.facts(r)
	return r.Render(title, web.Header(web.Head{
		Title: title, Back: web.Action{Label: web.T(r, "Payments and receipts"),
			Href: web.URL(paymentsPath, "account", p.Account)},
	}),
		when(p.Reversed != "", web.Notice(web.Warn, "", p.reversal(r))),
		card("", figure(facts[0].Label, facts[0].Value.Text), web.Facts(facts[1:]...)),
		buttons(web.Action{Label: web.T(r, "Download PDF"), Href: web.Path(paymentsPath, p.ID, "pdf")}))
}
