// Package pages is the console's flows to connect, change a plan and terminate, the further steps of their orders, the
// queue of orders, and the settings of the processes.
package pages

import (
	"context"
	"io"
	"maps"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("sales/pages")

const (
	ordersPath    = "/console/sales-orders"
	processesPath = "/console/sales-processes"
	visitsPath    = ordersPath + "/visits"
	ordersAPI     = "/v1/sales-orders"
	changesAPI    = "/v1/service-changes"
	processesAPI  = "/v1/sales-processes"
)

// Register adds the pages.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(ordersPath, access.SalesRead, queuePage)
	p.Form(ordersPath+"/new", access.SalesWrite, startPage)
	p.Get(ordersPath+"/{id}", access.SalesRead, onOrder(orderPage))
	p.Post(ordersPath+"/{id}", access.SalesWrite, onOrder(submitStep))
	p.Form(ordersPath+"/{id}/assign", access.SalesWrite, onOrder(assignPage))
	p.Form(ordersPath+"/{id}/send-back", access.SalesWrite, onOrder(sendBackPage))
	p.Form(ordersPath+"/{id}/cancel", access.SalesWrite, onOrder(cancelPage))
	p.Get("/console/customers/{id}/orders", access.SalesRead, customerOrdersPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Orders"), Page: "orders", Order: 50})
	const customer = "/console/customers/{id}"
	p.Form(customer+"/add-service", access.ServicesWrite, addServicePage)
	p.Form(customer+"/change-plan", access.ServicesWrite, carepages.OnService(changePlanPage))
	p.Form(customer+"/terminate", access.ServicesWrite, carepages.OnService(terminatePage))
	p.Form(customer+"/end-part", access.ServicesWrite, carepages.OnService(endPartPage))
	p.Form(customer+"/hand-over", access.ServicesWrite, carepages.OnService(handoverPage))
	p.Form(customer+"/correct", access.ServicesWrite, carepages.OnService(correctPage))
	p.Form("/console/tickets/{id}/visit", access.SalesWrite, repairPage)
	p.Get(visitsPath, access.SalesWrite, visitsPage)
	p.Get(customer+"/relocate", access.SalesWrite, carepages.OnService(relocatePage))
	p.Form(customer+"/cancel-change", access.ServicesWrite, cancelChangePage)
	p.Get(customer+"/new-order", access.SalesWrite, func(r *console.Request) error { return r.Redirect(frame.Link(r.Param("id"), ""), "") })
	console.Extend(p, frame.Card(outlookCard))
	p.Form(processesPath, access.SalesConfigure, settingsPage)
	console.Extend(p, frame.Forecast(forecast))
}

// inside renders a container of the kit, such as a card or a form, around children.
func inside(container templ.Component, children ...templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		return container.Render(templ.WithChildren(ctx, web.Group(children...)), w)
	})
}

// when returns the component if the condition holds, and otherwise nil, which groups skip.
func when(condition bool, parts ...templ.Component) templ.Component {
	if !condition {
		return nil
	}
	return web.Group(parts...)
}

// problem stands in for a part of a page that cannot be read.
func problem(r *console.Request, err error) templ.Component {
	return web.Notice(web.Warn, "", r.Explain(err))
}

// prefill gives an unsubmitted form its values, which come as name, value.
func prefill(r *console.Request, pairs ...string) {
	if !r.Submitted() {
		maps.Copy(r.Form.Values, web.NewForm(pairs...).Values)
	}
}

// fact is hidden if its value is empty.
func fact(label string, value web.Cell) web.Fact {
	return web.Fact{Label: label, Value: value, Hide: value.Text == ""}
}
