package equipment

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("equipment")

const (
	listPath    = "/console/equipment"
	rentalsPath = "/console/equipment-rentals"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.SalesRead, listPage)
	p.Form(listPath+"/new", access.SalesConfigure, addPage)
	p.Get(listPath+"/items/{serial}", access.SalesRead, itemPage)
	p.Form(listPath+"/items/{serial}/edit", access.SalesConfigure, editPage)
	p.Form(rentalsPath+"/{id}/return", access.SalesWrite, returnPage)
	p.Get("/console/customers/{id}/equipment", access.SalesRead, customerPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Equipment"), Page: "equipment", Order: 70})
	p.Form("/console/customers/{id}/rent-equipment", access.SalesWrite, rentPage)
}

func stateTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		InStock: web.Tag(web.OK, web.T(ctx, "In stock")), Reserved: web.Tag(web.Warn, web.T(ctx, "Reserved for an order")),
		OnRent: web.Tag(web.Info, web.T(ctx, "With the customer")), Returned: web.Tag(web.OK, web.T(ctx, "Returned intact")),
		Damaged: web.Tag(web.Bad, web.T(ctx, "Damaged")), Lost: web.Tag(web.Bad, web.T(ctx, "Lost or not returned")),
		Retired: web.Tag(web.Neutral, web.T(ctx, "Retired")),
	}[state]
}

func stateOptions(ctx context.Context, states ...string) []web.Option {
	return db.Column(states, func(state string) web.Option { return web.Option{Value: state, Label: stateTag(ctx, state).Text} })
}

func itemPath(serial string) string { return web.Path(listPath, "items", serial) }

func itemLink(serial string) web.Cell {
	return web.Cell{Text: serial, Href: itemPath(serial), Code: true}
}

func holderLink(ctx context.Context, customer, name string) web.Cell {
	if customer == "" {
		return web.Cell{}
	}
	return web.Cell{Text: cmp.Or(name, web.T(ctx, "Customer page")), Href: frame.Link(customer, "equipment"), Export: customer}
}

func toList(ctx context.Context) web.Action {
	return web.Action{Label: web.T(ctx, "Equipment"), Href: listPath}
}

func listPage(r *console.Request) error {
	return console.List[Item]{
		Title: web.T(r, "Equipment"), Path: itemsRoute, Empty: web.T(r, "There is no equipment yet. Add the items that you rent out."),
		Actions: []web.Action{{Label: web.T(r, "Add equipment"), Href: listPath + "/new", Primary: true, Hide: !r.Can(access.SalesConfigure)}},
		Filters: []web.Field{
			{Name: "q", Label: web.T(r, "Serial number or model")},
			{Name: "state", Label: web.T(r, "Status"), Options: stateOptions(r, InStock, Reserved, OnRent, Damaged, Lost, Retired)},
		},
		Columns: []web.Column[Item]{
			{Title: web.T(r, "Serial number"), Cell: func(i Item) web.Cell { return itemLink(i.Serial) }},
			{Title: web.T(r, "Model"), Cell: func(i Item) web.Cell { return web.Text(i.Model) }},
			{Title: web.T(r, "Deposit"), Numeric: true, Cell: func(i Item) web.Cell { return web.MoneyCell(r, i.Deposit, string(i.Currency)) }},
			{Title: web.T(r, "Status"), Cell: func(i Item) web.Cell { return stateTag(r, i.State) }},
			{Title: web.T(r, "Customer"), Cell: func(i Item) web.Cell { return holderLink(r, i.Customer, i.CustomerName) }},
		},
	}.Serve(r)
}

func addPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Add equipment")
	if r.Submitted() && f.Require(r, "model", "serials") {
		err := r.Post(itemsRoute, web.Bind(r, f, Delivery{}), nil)
		if err == nil {
			return r.Redirect(listPath, web.T(r, "Saved."))
		}
		for _, problem := range fault.List(err) {
			if strings.HasPrefix(problem.Field, "serials[") { // say which line it is
				problem.Message = web.LTR(r, problem.Value) + ": " + web.T(r, problem.Message)
			}
		}
		r.Check(err)
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: toList(r)}), addForm(f))
}

func loadItem(r *console.Request, serial string) (Item, error) {
	var found api.List[Item]
	if err := r.Get(web.URL(itemsRoute, "serial", serial), &found); len(found.Items) == 0 || foldSerial(serial) == "" {
		return Item{}, cmp.Or(err, errNoItem(serial))
	}
	return found.Items[0], nil
}

func itemPage(r *console.Request) error {
	item, err := loadItem(r, r.Param("serial"))
	if err != nil {
		return err
	}
	columns := rentalColumns(r)
	columns[0] = web.Column[Rental]{Title: web.T(r, "Customer"), Cell: func(x Rental) web.Cell { return holderLink(r, x.Customer, "") }}
	edit := web.Action{Label: web.T(r, "Edit"), Href: itemPath(item.Serial) + "/edit", Hide: item.Customer != "" || !r.Can(access.SalesConfigure)}
	return console.List[Rental]{
		Title: item.Serial, Path: web.URL(rentalsRoute, "serial", item.Serial), Columns: columns, Empty: web.T(r, "Nothing is rented."),
		Header: web.Header(web.Head{
			Title: item.Serial, Details: []string{item.Model}, Tags: []web.Cell{stateTag(r, item.State)},
			Back: toList(r), Actions: []web.Action{edit},
		}),
	}.Serve(r)
}

func editPage(r *console.Request) error {
	item, err := loadItem(r, r.Param("serial"))
	if err != nil {
		return err
	}
	if f := r.Form; !r.Submitted() {
		f.Fill(item)
	} else if r.Submit(itemsRoute+"/change", web.Bind(r, f, ItemChange{Serial: item.Serial}), nil) {
		return r.Redirect(itemPath(item.Serial), web.T(r, "Saved."))
	}
	return r.Render(item.Serial, web.Header(web.Head{Title: item.Serial, Back: toList(r)}), editForm(r.Form, item))
}
