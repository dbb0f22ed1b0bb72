// Package pages is the customer page with its tabs and actions.
package pages

import (
	"context"
	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/staff/inbox"
	"meridian/internal/web"
)

const textContext = web.Context("care/pages")

// Register adds the pages.
func Register(c *console.Console) {
	frame.Register(c)
	p := c.Pages(textContext)

	const customer = "/console/customers/{id}"
	p.Get(customer, access.CustomersRead, overviewPage)
	p.Get(customer+"/service", access.CustomersRead, onService(servicePage))
	p.Get(customer+"/statement", access.MoneyRead, statementPage)
	p.Get(customer+"/why", access.MoneyRead, whyPage)
	p.Get(customer+"/sessions", access.SessionsRead, sessionsPage)
	p.Get(customer+"/history", access.CustomersRead, historyPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Overview"), Page: "", Order: 10})
	console.Extend(p, frame.Tab{Label: web.Mark("Statement"), Page: "statement", Order: 20})
	console.Extend(p, frame.Tab{Label: web.Mark("Sessions"), Page: "sessions", Order: 40})
	console.Extend(p, frame.Tab{Label: web.Mark("History"), Page: "history", Order: 140})
	console.Extend(p, frame.Alert(approvalNotices))

	p.Form(customer+"/note", access.CustomersWrite, notePage)
	p.Form(customer+"/pay", access.PaymentsTake, payPage)
	p.Form(customer+"/reverse-payment", access.PaymentsReverse, reversePage)
	p.Form(customer+"/discount", access.BalancesAdjust, onService(discountPage))
	p.Form(customer+"/bar", access.ServicesWrite, onService(barPage))
	p.Form(customer+"/renew", access.ServicesWrite, onService(renewPage))
	p.Form(customer+"/unbar", access.ServicesWrite, onService(unbarPage))
	p.Form(customer+"/password", access.ServicesWrite, onService(passwordPage))
	p.Form(customer+"/disconnect", access.SessionsDisconnect, onService(disconnectPage))
}

// approvalNotices says what waits for approval, and who has decided in the last month.
func approvalNotices(_ context.Context, r *console.Request, o *status.Overview) templ.Component {
	return inbox.About(r, o.ID, "").Since(web.LocaleOf(r).Now.AddDate(0, -1, 0)).Notices(r)
}
