package suite_test

import (
	"fmt"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/office/support/tickets"
)

func queue(f ticketWorld) {
	s, _ := f.customer("queue")
	low, urgent, normal := f.open(s.Customer, "low"), f.open(s.Customer, "low"), f.open(s.Customer, "normal")
	f.agent.Post(route(urgent, "change"), body{"priority": "urgent"}, nil)
	var page api.List[tickets.Ticket]
	for _, want := range []string{urgent, normal, low} {
		f.Get("/v1/tickets?state=open&limit=1&customer="+s.Customer+"&after="+page.Next, &page)
		f.Want(want, page.Items[0].ID)
	}
	f.Want("", page.Next)
}

func breach(f ticketWorld) {
	s, me := f.customer("breach")
	policy := f.gold(s.Account)
	id := f.open(s.Customer, "urgent")
	policy.Targets[0].ResponsePenalty = "99" // the ticket keeps its terms
	f.Post("/v1/sla-policies", policy, nil)
	sees := func(show, alert string) bool {
		page := f.Page(f.finance, "/console/tickets?show="+show).Text()
		return strings.Contains(page, alert) && strings.Contains(page, id)
	}
	f.pass(50 * time.Minute)
	f.pass(time.Minute)
	f.Want("true", sees("warning", "Tickets due soon: "))
	f.pass(10 * time.Minute)
	f.pass(time.Minute)
	d := f.get(id)
	f.Want("[reply response_warning response_breach escalated] finance [{response 10.00 EUR proposed}]", kinds(d), d.Assignee, d.Penalties)
	f.Want("true true", sees("breach", "Overdue tickets: "), sees("penalty", "SLA credits: 1"))
	own, _ := call(f, f.s.Get, me, id)
	f.Want(fmt.Sprint(d.Response, d.Resolution)+" [] [reply]", own.Response, own.Resolution, own.Penalties, kinds(own))

	f.Pass(8 * time.Hour) // closing before the next check does not hide the second breach
	f.agent.Post(route(id, "close"), body{}, nil)
	f.agent.Post(route(id, "reopen"), body{}, nil)
	f.pass(24 * time.Hour)
	f.Want("[closed opened reopened sla_breached sla_breached sla_warning]", f.events(s.Customer))

	grant := route(id, "penalties/response/grant")
	f.agent.Refused(403, "POST", grant, body{})
	f.finance.Refused(400, "POST", grant, body{"amount": "10.01"})
	f.Want("[201 409]", f.twice(grant, body{}))
	f.Want("303", f.SubmitPage(f.finance, "/console/tickets/"+id+"/penalties/resolution/decline", "text", "Nobody was at home").Status)
	f.finance.Refused(409, "POST", route(id, "penalties/resolution/grant"), body{})
	f.Want("10.00 [{response 10.00 EUR granted} {resolution 40.00 EUR declined}]", f.balance(s.Account), f.get(id).Penalties)
}

func waiting(f ticketWorld) {
	s, me := f.customer("wait")
	id, ask := f.open(s.Customer, "urgent"), tickets.Reply{Text: "Which router?", State: tickets.Waiting}
	due := *f.get(id).Resolution.Due
	f.pass(30 * time.Minute)
	f.agent.Post(route(id, "messages"), ask, nil)
	f.pass(48 * time.Hour)
	f.Want("paused ok", f.get(id).Resolution.State, callOn(f, f.s.Reply, me, id, tickets.Reply{Text: "A white one"}))
	f.Want(due.Add(48*time.Hour).String(), f.get(id).Resolution.Due)

	disputed := f.dispute(me, f.bill(s), 1, "")
	f.agent.Post(route(id, "messages"), ask, nil)
	f.agent.Post(route(disputed, "messages"), ask, nil)
	f.pass(tickets.WaitPeriod)
	f.Want("closed met open", f.get(id).State, f.get(id).Resolution.State, f.get(disputed).State)
}
