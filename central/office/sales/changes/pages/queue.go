package pages

import (
	"cmp"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

func queuePage(r *console.Request) error {
	queue := r.Query("queue")
	tab := func(label, name string) web.NavLink {
		return web.NavLink{Label: label, Href: web.URL(ordersPath, "queue", name), Current: queue == name}
	}
	var processes []web.Option
	for _, p := range changes.Processes() {
		processes = append(processes, web.Option{Value: string(p), Label: processName(r, p)})
	}
	return console.List[changes.Item]{
		Title: web.T(r, "Orders"), Path: ordersAPI, Columns: columns(r, true), Personal: true,
		Empty: web.T(r, "No orders here. Start one from a lead, from a customer's page, or with New connection."),
		Actions: []web.Action{
			{Label: web.T(r, "New connection"), Href: ordersPath + "/new", Primary: true, Hide: !r.Can(access.SalesWrite)},
			{Label: web.T(r, "My visits"), Href: visitsPath, Hide: !r.Can(access.SalesWrite)},
			{Label: web.T(r, "Order settings"), Href: processesPath, Hide: !r.Can(access.SalesConfigure) || r.User.Limited()},
		},
		Above: web.Tabs(web.T(r, "Orders"), tab(web.T(r, "All"), ""), tab(web.T(r, "My orders"), "mine"), tab(web.T(r, "For my role"), "role"),
			tab(web.T(r, "Overdue"), "overdue"), tab(web.T(r, "In progress"), "running")),
		Filters: []web.Field{
			{Name: "queue", Type: "hidden", Required: true}, {Name: "process", Label: web.T(r, "Process"), Options: processes},
			{Name: "number", Label: web.T(r, "Number"), Type: "numeric"},
		},
	}.Serve(r)
}

func columns(r *console.Request, withCustomer bool) []web.Column[changes.Item] {
	return []web.Column[changes.Item]{
		{Title: web.T(r, "Number"), Sort: "number", Cell: func(o changes.Item) web.Cell {
			return web.Link(orderName(r, &o.Order), web.Path(ordersPath, o.ID))
		}},
		{Title: web.T(r, "Process"), Cell: func(o changes.Item) web.Cell { return web.Text(processName(r, o.Process)) }},
		{Title: web.T(r, "Customer"), Hide: !withCustomer, Cell: func(o changes.Item) web.Cell { return customerLink(r, &o) }},
		{Title: web.T(r, "Region"), Cell: func(o changes.Item) web.Cell { return web.Text(o.Region) }},
		{Title: web.T(r, "Status"), Cell: func(o changes.Item) web.Cell { return stateTag(r, &o.Order) }},
		{Title: web.T(r, "Step"), Cell: func(o changes.Item) web.Cell { return ifRunning(&o.Order, web.Text(stepName(r, o.Process, o.Step))) }},
		{Title: web.T(r, "Assigned to"), Cell: func(o changes.Item) web.Cell { return assignee(r, &o.Order) }},
		{Title: web.T(r, "Due"), Sort: "due", Cell: func(o changes.Item) web.Cell { return ifRunning(&o.Order, web.TimeCell(r, o.DueAt)) }},
	}
}

func ifRunning(o *changes.Order, c web.Cell) web.Cell {
	if o.ClosedAt != nil {
		return web.Cell{}
	}
	return c
}

func assignee(r *console.Request, o *changes.Order) web.Cell {
	return ifRunning(o, web.Text(cmp.Or(o.Assignee, web.T(r, "Nobody"))).WithNote(console.RoleName(r, access.Role(o.Owner))))
}

func customerLink(r *console.Request, o *changes.Item) web.Cell {
	cell := web.Text(cmp.Or(o.CustomerName, web.T(r, "Customer")))
	if r.Can(access.CustomersRead) {
		cell.Href = frame.Link(o.Customer, "")
	}
	return cell
}

func customerOrdersPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	return console.List[changes.Item]{
		Title: web.Join(r, frame.Title(r, o), web.T(r, "Orders")), Header: frame.Top(r, o), Path: web.URL(ordersAPI, "customer", o.ID),
		Columns: columns(r, false), Personal: true, Empty: web.T(r, "This customer has no orders yet."),
	}.Serve(r)
}
