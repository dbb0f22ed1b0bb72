// Package pages is the customer page with its tabs and actions.
package pages

import (
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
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
