package pages

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/staff/inbox"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func invoicePage(r *console.Request, d *detail) error {
	notice := missingNotice(r, d)
	if d.State == invoices.Draft {
		decide := func(label, action string) web.Action {
			return web.Action{Label: label, Post: true, Hide: !r.Can(access.InvoicesIssue) || r.User.Limited(),
				Href: web.URL(web.Path("/console/billing/drafts", d.ID, action), "back", web.URL(listPath, "state", string(invoices.Draft)))}
		}
		notice = web.Notice(web.Info, web.T(r, "This is a draft."), web.T(r, "It has no number and is not owed until it is issued."),
			decide(web.T(r, "Release"), "release"), decide(web.T(r, "Discard"), "discard"),
			web.Action{
				Label: web.T(r, "Billing run"), Href: web.Path("/console/billing/runs", d.Run), Hide: d.Run == "" ||
					!r.CanOpen("/console/billing/runs/{id}"),
			})
	}
	main, side := lineCards(r, d), []templ.Component{inside(web.Card(web.T(r, "Details")), facts(r, d))}
	if forms := taxForms(r, d); forms != nil {
		side = append(side, forms)
	}
	if !d.Kind.IsDocument() {
		main, side, notice = side, nil, itemNotice(r, d)
	}
	if len(d.Taxes) > 0 {
		main = append(main, inside(web.Card(web.T(r, "Tax")), taxTable(r, d)))
	}
	if len(d.Allocations) > 0 {
		main = append(main, inside(web.Card(web.T(r, "Settled by")), allocationTable(r, d)))
	}
	if len(d.Notes) > 0 {
		shown := columns(r, false)
		for i := range shown {
			shown[i].Sort = ""
		}
		main = append(main, inside(web.Card(web.T(r, "Credit and debit notes")), web.Table(shown, d.Notes, "")))
	}
	if d.PreviousBalance != "" {
		side = append(side, inside(web.Card(web.T(r, "Account at issue")), accountSummary(r, d)))
	}
	requests := inbox.About(r, d.Customer, "invoices/"+d.ID)
	return r.Render(web.Plain(title(r, &d.InvoiceSummary)), header(r, d), notice, requests.Notices(r), tiles(r, d),
		inside(web.Columns(), inside(web.Stack(), main...), inside(web.Stack(), side...)))
}

func header(r *console.Request, d *detail) templ.Component {
	form := func(label, name string, has bool) web.Action {
		return web.Action{Label: label, Href: web.Path(listPath, d.ID, name), Hide: !has || d.Total == "" || !r.CanOpen(listPath+"/{id}/"+name)}
	}
	open, personal := nonZero(d.Open), r.Can(access.PersonalRead) && d.Kind.IsDocument()
	back := web.Action{Label: web.T(r, "Invoices"), Href: listPath}
	if !d.Kind.IsDocument() && r.Can(access.CustomersRead) { // the list of invoices does not have it
		back = web.Action{Label: web.T(r, "Customer"), Href: frame.Link(d.Customer, "")}
	}
	writeOff := form(web.T(r, "Write off"), "write-off", open && d.Kind != invoices.KindDeposit)
	writeOff.Danger = true
	return web.Header(web.Head{
		Title: title(r, &d.InvoiceSummary), Tags: []web.Cell{stateTag(r, d.State)}, Back: back,
		Details: []string{d.CustomerName, cycleText(r, d.PeriodFrom, d.PeriodTo)},
		Actions: []web.Action{
			{Label: web.T(r, "Take payment"), Href: frame.Link(d.Customer, "pay", "account", d.Account, "amount", d.Open, "reference", d.Number), Primary: true,
				Hide: !open || !r.Can(access.PaymentsTake)},
			form(web.T(r, "PDF"), "pdf", personal), form(web.T(r, "Issue credit note"), "credit", d.Creditable != ""),
		},
		More: []web.Action{
			form(web.T(r, "Dispute a charge"), "dispute", d.Creditable != ""),
			form(web.T(r, "Printable page"), "html", personal),
			form(web.T(r, "E-invoice (UBL)"), "ubl", personal && d.State != invoices.Draft && d.Kind != invoices.KindProForma),
			form(web.T(r, "Itemised usage (CSV)"), "usage", personal && d.Kind == invoices.KindInvoice),
			form(web.T(r, "Issue debit note"), "debit", payable(&d.InvoiceSummary) && d.Kind.IsDocument()),
			form(web.T(r, "Assign a payment"), "assign", open || d.WrittenOff != ""), writeOff,
		},
	})
}

func tiles(r *console.Request, d *detail) templ.Component {
	if d.Total == "" {
		return nil
	}
	tile := func(label, amount string) web.Tile {
		return web.Tile{Label: label, Value: web.Money(r, amount, d.Currency), Hide: amount == ""}
	}
	total, open := tile(web.T(r, "Total"), d.Total), tile(web.T(r, "To pay"), d.Open)
	if open.Hide = !payable(&d.InvoiceSummary); d.Kind.IsDocument() {
		total.Note = web.T(r, "including tax of {amount}", web.Money(r, d.Tax, d.Currency))
	}
	if nonZero(d.Open) {
		open.Note = web.T(r, "due {date}", web.Day(r, d.DueDate))
	}
	if d.State == invoices.Overdue {
		open.Tone = web.Bad
	}
	return web.Tiles(total, tile(web.T(r, "Paid"), d.Paid), tile(web.T(r, "Credited"), d.Credited), tile(web.T(r, "Written off"), d.WrittenOff), open)
}

func facts(r *console.Request, d *detail) templ.Component {
	return web.Facts(
		web.Fact{Label: web.T(r, "Customer"), Value: customerCell(r, &d.InvoiceSummary)},
		web.Fact{Label: web.T(r, "Issued to"), Value: web.Text(d.BuyerName), Hide: d.BuyerName == d.CustomerName || !d.Kind.IsDocument()},
		web.Fact{Label: web.T(r, "Account"), Value: web.ID(cmp.Or(d.AccountNumber, d.Account))},
		web.Fact{Label: web.T(r, "Date"), Value: dayCell(r, d.Date)},
		web.Fact{Label: web.T(r, "Due date"), Value: dayCell(r, d.DueDate), Hide: d.Kind == invoices.KindCreditNote},
		web.Fact{Label: web.T(r, "Legal entity"), Value: web.Text(d.SellerName), Hide: !d.Kind.IsDocument()},
		web.Fact{
			Label: web.T(r, "Refers to"), Value: web.Cell{Text: d.CorrectsNumber, Href: web.Path(listPath, d.Corrects),
				Code: true}, Hide: d.Corrects == "",
		},
		web.Fact{Label: web.T(r, "Reason"), Value: web.Text(d.Reason), Hide: d.Reason == "" || !d.Kind.IsDocument()},
		web.Fact{Label: web.T(r, "Old invoice"), Value: web.ID(d.Reason), Hide: d.Reason == "" || d.Kind != invoices.KindOpeningDebt})
}

func accountSummary(ctx context.Context, d *detail) templ.Component {
	fact := func(label, amount string, hide bool) web.Fact {
		return web.Fact{Label: label, Value: web.MoneyCell(ctx, amount, d.Currency), Hide: hide}
	}
	own := web.T(ctx, "This invoice")
	if d.Kind != invoices.KindInvoice {
		own = d.Kind.Name(ctx)
	}
	return web.Facts(fact(web.T(ctx, "Previous balance"), d.PreviousBalance, false), fact(web.T(ctx, "Payments received"), d.Payments, false),
		fact(web.T(ctx, "Adjustments"), d.Adjustments, !nonZero(d.Adjustments)), fact(own, d.Total, false),
		fact(web.T(ctx, "Amount due"), d.AmountDue, false))
}

// lineCards has one card, or one with a subtotal for each account of a company's invoice.
func lineCards(r *console.Request, d *detail) (cards []templ.Component) {
	if len(d.Accounts) < 2 {
		return []templ.Component{inside(web.Card(web.T(r, "Lines")), lineTable(r, d, d.Lines))}
	}
	for _, a := range d.Accounts {
		if lines := slices.DeleteFunc(slices.Clone(d.Lines), func(l line) bool { return l.Account != a.Account }); len(lines) > 0 {
			heading := web.Join(r, a.Name, cmp.Or(a.Number, a.Account), web.T(r, "subtotal {amount}", web.Money(r, a.Total, d.Currency)))
			cards = append(cards, inside(web.Card(heading), lineTable(r, d, lines)))
		}
	}
	return cards
}

func describe(ctx context.Context, l *line) string {
	if l.Kind == invoices.LineRounding {
		return web.T(ctx, "Rounding")
	}
	return l.Description
}

func lineTable(r *console.Request, d *detail, lines []line) templ.Component {
	return web.Table([]web.Column[line]{
		{Title: web.T(r, "Description"), Cell: func(l line) web.Cell {
			return web.Custom(lineText(describe(r, &l), web.Join(r, l.Service, l.Login, period(r, l.PeriodFrom, l.PeriodTo))))
		}},
		{Title: web.T(r, "Quantity"), Numeric: true, Hide: !slices.ContainsFunc(lines, func(l line) bool { return l.Quantity != 0 }),
			Cell: func(l line) web.Cell { return quantity(r, l.Quantity, l.Unit) }},
		{Title: web.T(r, "Price"), Numeric: true, Hide: !slices.ContainsFunc(lines, func(l line) bool {
			return l.Discount != ""
		}),
			Cell: func(l line) web.Cell { return web.AmountCell(r, l.Price, d.Currency) }},
		{Title: web.T(r, "Discount"), Numeric: true, Hide: !slices.ContainsFunc(lines, func(l line) bool { return l.Discount != "" }),
			Cell: func(l line) web.Cell { return web.AmountCell(r, l.Discount, d.Currency) }},
		{Title: web.T(r, "Tax"), Numeric: true, Cell: func(l line) web.Cell { return web.Text(rate(r, l.TaxCategory, l.TaxPercent)) }},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(l line) web.Cell {
			if l.NetPrice {
				return web.AmountCell(r, l.Amount, d.Currency).WithNote(web.T(r, "plus tax"))
			}
			return web.AmountCell(r, l.Amount, d.Currency)
		}},
		{Hide: d.ID == "", Cell: func(l line) web.Cell {
			n := strconv.Itoa(l.Line)
			return web.Custom(links(web.Action{Label: web.T(r, "Charges"), Href: web.Path(listPath, d.ID, "lines", n), Hide: !l.HasCharges},
				web.Action{Label: web.T(r, "Credit"), Href: web.URL(web.Path(listPath, d.ID, "credit"), "line", n),
					Hide: l.Creditable == "" || l.Kind == invoices.LineRounding || !r.Can(access.InvoicesCorrect)}))
		}},
	}, lines, web.T(r, "There are no lines to show."))
}

func quantity(ctx context.Context, n int64, unit string) web.Cell {
	text := web.Number(ctx, n)
	switch {
	case n == 0:
		return web.Cell{}
	case unit == invoices.UnitBytes:
		text = web.Bytes(ctx, n)
	case unit == invoices.UnitSeconds:
		text = web.Duration(ctx, time.Duration(n)*time.Second)
	case unit == invoices.UnitDays:
		text = web.N(ctx, n, "{n} day", "{n} days")
	}
	return web.Cell{Text: text, NoWrap: true}
}

func rate(ctx context.Context, category, percent string) string {
	switch category {
	case invoices.TaxExempt:
		return web.T(ctx, "Exempt")
	case invoices.TaxReverseCharge:
		return web.T(ctx, "Reverse charge")
	case invoices.TaxOutside:
		return web.T(ctx, "No tax")
	}
	return web.LTR(ctx, web.Decimal(ctx, percent)+"%")
}

func taxTable(ctx context.Context, d *detail) templ.Component {
	type row = invoices.InvoiceTax
	return web.Table([]web.Column[row]{
		{Title: web.T(ctx, "Rate"), Cell: func(t row) web.Cell { return web.Text(rate(ctx, t.Category, t.Percent)).WithNote(t.Exemption) }},
		{Title: web.T(ctx, "Without tax"), Numeric: true, Cell: func(t row) web.Cell { return web.MoneyCell(ctx, t.Net, d.Currency) }},
		{Title: web.T(ctx, "Tax"), Numeric: true, Cell: func(t row) web.Cell { return web.MoneyCell(ctx, t.Tax, d.Currency) }},
	}, d.Taxes, "")
}

func allocationTable(ctx context.Context, d *detail) templ.Component {
	type row = invoices.InvoiceAllocation
	names := map[string]string{"payment": web.Mark("Payment"), "credit": web.Mark("Credit note"), "write_off": web.Mark("Write-off"),
		"other": web.Mark("Bonuses, transfers or a returned deposit")}
	return web.Table([]web.Column[row]{
		{Title: web.T(ctx, "Date"), Cell: func(a row) web.Cell { return web.TimeCell(ctx, a.At) }},
		{Title: web.T(ctx, "Kind"), Cell: func(a row) web.Cell {
			c := web.Text(web.T(ctx, names[a.Kind])).WithNote(a.Reference)
			if a.Kind == "credit" {
				c.Href = web.Path(listPath, a.Source)
			}
			return c
		}},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(a row) web.Cell { return web.MoneyCell(ctx, a.Amount, d.Currency) }},
	}, d.Allocations, "")
}

// subHeader is the header of a page below a document's, with a link back.
func subHeader(ctx context.Context, d *detail, heading string, details ...string) templ.Component {
	return web.Header(web.Head{Title: heading, Details: details, Back: web.Action{Label: title(ctx, &d.InvoiceSummary), Href: web.Path(listPath, d.ID)}})
}

// roundCharges rounds the days' amounts so that they add up to their line's.
func roundCharges(days []invoices.LineCharge, total string, c money.Currency) {
	parts := make([]money.Amount, len(days))
	sum, err := money.Parse(total)
	for i := 0; i < len(days) && err == nil; i++ {
		parts[i], err = money.Parse(days[i].Amount)
	}
	if err != nil { // the user may not see amounts
		return
	}
	for i, part := range c.RoundParts(sum, parts) {
		days[i].Amount = c.Show(part)
	}
}

// chargesPage lists a line's charges by day. Each day leads to the statement, where every charge has its explanation.
func chargesPage(r *console.Request, d *detail) error {
	var charges invoices.LineCharges
	if err := r.Get(web.Path(apiPath, d.ID, "lines", r.Param("line"), "charges"), &charges); err != nil {
		return err
	}
	n, _ := strconv.Atoi(r.Param("line")) // the route has checked it
	l, heading := &d.Lines[n-1], web.T(r, "Charges")
	roundCharges(charges.Items, l.Amount, money.Currency(d.Currency))
	type row = invoices.LineCharge
	return r.Render(heading, subHeader(r, d, heading, describe(r, l), l.Service, web.Money(r, l.Amount, d.Currency)),
		inside(web.Card(""), web.Table([]web.Column[row]{
			{Title: web.T(r, "Date"), Cell: func(c row) web.Cell { return dayCell(r, c.Day) }},
			{Title: web.T(r, "Quantity"), Numeric: true, Cell: func(c row) web.Cell { return quantity(r, c.Quantity, c.Unit) }},
			{Title: web.T(r, "Discount"), Numeric: true, Hide: l.Discount == "",
				Cell: func(c row) web.Cell { return web.MoneyCell(r, c.Discount, d.Currency) }},
			{Title: web.T(r, "Amount"), Numeric: true, Cell: func(c row) web.Cell { return web.MoneyCell(r, c.Amount, d.Currency) }},
			{Hide: !r.Can(access.CustomersRead), Cell: func(c row) web.Cell {
				return web.Link(web.T(r, "Why this amount?"), frame.Link(charges.Customer, "statement", "account",
					l.Account, "service", l.Subscription, "period", c.Day))
			}},
		}, charges.Items, web.T(r, "This line has no charges in the ledger."))))
}

// cycleText names the time in which a document's charges were made. Its fees may be for later days.
func cycleText(r *console.Request, from, to string) string {
	if from == "" {
		return ""
	}
	return web.T(r, "Billing cycle: {period}", period(r, from, to))
}
