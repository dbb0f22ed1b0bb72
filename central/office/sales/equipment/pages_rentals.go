package equipment

import (
	"cmp"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func rentalColumns(r *console.Request) []web.Column[Rental] {
	return []web.Column[Rental]{
		{Title: web.T(r, "Serial number"), Cell: func(x Rental) web.Cell { return itemLink(x.Serial).WithNote(x.Model) }},
		{Title: web.T(r, "Since"), Cell: func(x Rental) web.Cell { return web.TimeCell(r, x.StartedAt) }},
		{Title: web.T(r, "Equipment deposit"), Numeric: true, Cell: func(x Rental) web.Cell {
			cell := web.MoneyCell(r, x.Deposit, x.Currency)
			if x.Charge != "" {
				cell.Note = web.T(r, "{amount} kept", web.Money(r, x.Charge, x.Currency))
			}
			return cell
		}},
		{Title: web.T(r, "Status"), Cell: func(x Rental) web.Cell {
			if x.EndedAt != nil {
				return stateTag(r, x.State).WithNote(web.Date(r, *x.EndedAt))
			}
			return stateTag(r, x.State)
		}},
		{Hide: !r.Can(access.SalesWrite), Cell: func(x Rental) web.Cell {
			if x.State != OnRent {
				return web.Cell{}
			}
			return web.Link(web.T(r, "Take back"), web.URL(web.Path(rentalsPath, x.ID, "return"), "back", web.Here(r)))
		}},
	}
}

// RentalsView is a table of rentals, with links that end them.
func RentalsView(r *console.Request, rentals []Rental) templ.Component {
	return web.Table(rentalColumns(r), rentals, web.T(r, "Nothing is rented."))
}

func customerPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	list := console.List[Rental]{Title: frame.Title(r, o), Path: web.URL(rentalsRoute, "customer", o.ID), Header: frame.Top(r, o),
		Columns: rentalColumns(r), Empty: web.T(r, "Nothing is rented."), NoExport: true}
	if r.Can(access.SalesWrite) && len(o.Active()) > 0 {
		list.Above = rentButton(frame.Link(o.ID, "rent-equipment"))
	}
	return list.Serve(r)
}

func rentPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	f, title, back := r.Form, web.T(r, "Hand over equipment"), frame.Link(o.ID, "equipment")
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: back}})
	in := web.Bind(r, f, NewRental{})
	var services []web.Option
	var currency string
	for _, s := range o.Active() {
		if services = append(services, web.Option{Value: s.ID, Label: web.Join(r, s.Plan.Name, s.Login)}); s.ID == in.Subscription {
			currency = s.Plan.Currency
		}
	}
	switch {
	case !r.Submitted() || f.WentBack() || !f.Require(r, "subscription", "serial"):
	case !f.Confirmed():
		item, err := loadItem(r, in.Serial)
		if err != nil && !fault.Is(err, fault.NotFound) {
			return err
		}
		if deposit, err := postpaid.ParseSum("deposit", cmp.Or(in.Deposit, item.Deposit, "0"), money.Currency(currency)); r.Check(err) {
			return r.Render(title, head, confirm(f, title, back,
				web.Fact{Label: web.T(r, "Serial number"), Value: web.ID(foldSerial(in.Serial)).WithNote(cmp.Or(item.Model, in.Model))},
				web.Fact{Label: web.T(r, "Taken from the balance"), Value: web.MoneyCell(r, deposit.String(), currency)}))
		}
	case r.Submit(rentalsRoute, in, nil):
		return r.Redirect(back, web.T(r, "Saved."))
	}
	return r.Render(title, head, rentForm(f, services, back, r.Can(access.SalesConfigure)))
}

func returnPage(r *console.Request) error {
	var x Rental
	route := web.Path(rentalsRoute, r.Param("id"))
	if err := r.Get(route, &x); err != nil {
		return err
	}
	f, title, back := r.Form, web.T(r, "Take back"), r.Query("back")
	if !web.IsLocal(back) {
		back = frame.Link(x.Customer, "equipment")
	}
	head := web.Header(web.Head{Title: title, Details: []string{x.Model, x.Serial}, Back: web.Action{Label: web.T(r, "Back"), Href: back}})
	taxes, err := invoices.LoadTaxCodes(r)
	if err != nil {
		return err
	}
	in := web.Bind(r, f, Return{})
	switch {
	case f.Confirmed():
		if r.Submit(route+"/return", in, nil) {
			return r.Redirect(back, web.T(r, "The rental has ended."))
		}
	case x.State != OnRent:
		return errNotRented(x.ID)
	case !r.Submitted():
		f.Set("condition", Returned)
		f.Set("tax_code", taxes.Default)
	case !f.WentBack():
		deposit, _ := money.Parse(x.Deposit) // zero for a user who sees no money
		if charge, err := in.charge(deposit, money.Currency(x.Currency)); r.Check(err) {
			return r.Render(title, head, confirm(f, title, back,
				web.Fact{Label: web.T(r, "Condition"), Value: stateTag(r, in.Condition)},
				web.Fact{Label: web.T(r, "Kept of the deposit"), Value: web.MoneyCell(r, charge.String(), x.Currency), Hide: charge == 0},
				web.Fact{Label: web.T(r, "Returned to the balance"), Value: web.MoneyCell(r, (deposit - charge).String(), x.Currency), Hide: x.Deposit == ""}))
		}
	}
	return r.Render(title, head, returnForm(f, &x, taxes, back))
}
