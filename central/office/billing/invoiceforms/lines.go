package invoiceforms

import (
	"cmp"
	"slices"

	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// rowKind is also the row's class in the HTML.
type rowKind string

const (
	branchRow   rowKind = "branch"   // one cell
	serviceRow  rowKind = "service"  // one cell
	itemRow     rowKind = "item"     // a cell for each column
	subtotalRow rowKind = "subtotal" // a label and an amount
)

type row struct {
	kind  rowKind
	cells []string
}

// pricing says which columns the lines need.
type pricing struct{ discounts, net, gross bool }

func pricingOf(lines []invoices.Line) (p pricing) {
	for i := range lines {
		l := &lines[i]
		p.discounts = p.discounts || l.Discount != 0
		p.net = p.net || l.TaxRate > 0 && l.NetPrice
		p.gross = p.gross || l.TaxRate > 0 && !l.NetPrice
	}
	return p
}

// lines lists the lines by account, with a heading and a subtotal for each if there are several, and then by service.
func (w wording) lines(f *form) {
	p := pricingOf(w.v.Lines)
	f.columns = []string{web.T(w, "Description"), web.T(w, "Period"), web.T(w, "Quantity")}
	if p.discounts {
		f.columns = append(f.columns, web.T(w, "Price"), web.T(w, "Discount"))
	}
	amount := web.T(w, "Amount")
	switch {
	case p.net && !p.gross:
		amount = web.T(w, "Amount excl. tax")
	case p.gross && !p.net:
		amount = web.T(w, "Amount incl. tax")
	}
	f.columns = append(f.columns, web.T(w, "Tax"), amount)

	byAccount := map[string][]*invoices.Line{}
	for i := range w.v.Lines {
		l := &w.v.Lines[i]
		byAccount[l.Account] = append(byAccount[l.Account], l)
	}
	for _, share := range w.v.Shares {
		lines := byAccount[share.Account]
		if len(lines) == 0 {
			continue
		}
		if len(byAccount) == 1 && share.Account == w.v.Account {
			f.rows = w.services(lines, p)
			break
		}
		name, number := oneLine(cmp.Or(share.Name, w.v.Buyer.Name)), ""
		if share.Number != "" {
			number = web.T(w, "account {number}", share.Number)
		}
		f.rows = append(append(f.rows, row{branchRow, []string{web.Join(w, name, number)}}), w.services(lines, p)...)
		f.rows = append(f.rows, row{subtotalRow, []string{web.T(w, "Subtotal for {branch}", name), w.amount(share.Total - share.AddedTax)}})
		if share.AddedTax != 0 {
			f.rows = append(f.rows, row{subtotalRow, []string{web.T(w, "With tax"), w.amount(share.Total)}})
		}
	}
	if len(f.rows) == 0 {
		f.rows = []row{{serviceRow, []string{web.T(w, "No charges")}}}
	}
}

// services puts a heading wherever the subscription or its service changes.
func (w wording) services(lines []*invoices.Line, p pricing) (rows []row) {
	var subscription, service string
	for _, l := range lines {
		changed := l.Service != service || service != "" && l.Subscription != subscription
		if changed && l.Kind != invoices.LineRounding {
			subscription, service = l.Subscription, l.Service
			rows = append(rows, row{serviceRow, []string{cmp.Or(w.service(l), web.T(w, "Other charges and credits"))}})
		}
		tax := w.rate(l.TaxCategory, l.TaxRate)
		switch mixed := p.net && p.gross && l.TaxRate > 0; {
		case mixed && l.NetPrice:
			tax = web.T(w, "plus {rate}", tax)
		case mixed:
			tax = web.T(w, "incl. {rate}", tax)
		}
		cells := []string{w.description(l), w.period(l.From, l.To), w.quantity(l), tax, w.amount(l.Amount)}
		if p.discounts {
			cells = slices.Insert(cells, 3, w.amount(l.Amount+l.Discount), w.optional(-l.Discount))
		}
		rows = append(rows, row{itemRow, cells})
	}
	return rows
}

// loginOrAddress identifies a line's service. The buyer's address says nothing about the service of a subsidiary.
func (w wording) loginOrAddress(l *invoices.Line) string {
	if l.Login != "" || l.Subscription == "" {
		return oneLine(l.Login)
	}
	for i := range w.v.Shares {
		if share := &w.v.Shares[i]; share.Account == l.Account && share.Name != "" {
			return ""
		}
	}
	return oneLine(joined(", ", w.v.Buyer.Site.Street, w.v.Buyer.Site.City))
}

// service names a line's plan, and its login or address.
func (w wording) service(l *invoices.Line) string {
	which := w.loginOrAddress(l)
	if l.Service == "" || which == "" {
		return oneLine(l.Service)
	}
	return web.Join(w, oneLine(l.Service), which)
}

func (w wording) description(l *invoices.Line) string {
	if l.Kind == invoices.LineRounding {
		return web.T(w, "Rounding")
	}
	return cmp.Or(oneLine(l.Description), oneLine(l.Service), web.T(w, "Other charges and credits"))
}

func (w wording) optional(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return w.amount(a)
}
