package suite_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/sales/changes"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
)

const changesRoute = "/v1/service-changes"

func (s shop) day(ahead int) string {
	return s.centre.Env.Now().UTC().AddDate(0, 0, ahead).Format(time.DateOnly)
}

func (s shop) change(in body) (made changes.Change) {
	s.T.Helper()
	s.Post(changesRoute, in, &made)
	return made
}

func (s shop) outlook(customer string) (out changes.Outlook) {
	s.T.Helper()
	s.Get("/v1/customers/"+customer+"/service-changes", &out)
	return out
}

func (s shop) commands(sub testkit.Subscriber) int64 {
	return s.Number(`SELECT count(*) FROM orders WHERE subscription = $1`, sub.Subscription)
}

func oneFlow(s shop) {
	sub := s.centre.Subscriber("Flo", "flo", "north", "50.00")
	page, service := "/console/customers/"+sub.Customer, "?service="+sub.Subscription
	old := "/console/sales-orders/new" + service + "&customer=" + sub.Customer + "&process="
	for from, to := range map[string]string{
		old + "plan_change": page + "/change-plan" + service, old + "termination": page + "/terminate" + service, page + "/new-order": page,
		"/console/sales-orders/new?customer=" + sub.Customer: page + "/add-service", "/console/terminations/new" + service: page + "/terminate" + service,
	} {
		s.Equal(from, s.centre.Page(s.agent, from).Header.Get("Location"), to)
	}
	s.refuses(400, "offering", changesRoute, body{"process": "plan_change", "subscription": sub.Subscription, "offering": "home"})
	s.refuses(400, "offering", changesRoute, body{"process": "termination", "subscription": sub.Subscription, "offering": "home", "reason": "price"})
	s.refuses(400, "reason", changesRoute, body{"process": "termination", "subscription": sub.Subscription})
	s.as(s.centre.User("sue", access.Agent, "south").Token).refuses(403, "subscription", changesRoute,
		body{"process": "termination", "subscription": sub.Subscription, "reason": "price"})

	// A step that an admin has switched on cannot be left out.
	identity := func(on bool) {
		s.admin().Post("/v1/sales-processes/termination", body{"steps": []changes.StepSetting{{Step: changes.Identity, Enabled: on, DueHours: 2}}}, nil)
	}
	identity(true)
	s.Contains(s.centre.SubmitPage(s.agent, page+"/terminate"+service, "reason", "price").Text(), "Nothing changes until", "Identity check", "Start the order")
	path := ordersRoute + "/" + s.change(body{"process": "termination", "subscription": sub.Subscription, "reason": "price"}).Order
	s.Want("identity 0", s.order(path).Step, s.commands(sub))
	s.Post(path+"/cancel", body{"reason": "stays"}, nil)
	identity(false)

	// A role without permissions for orders gets the same settlement.
	s.admin().Post("/v1/roles", body{"name": "desk", "permissions": []string{"customers:read", "services:write"}}, nil)
	desk := s.centre.User("dan", "desk")
	s.Contains(s.centre.SubmitPage(desk, page+"/terminate"+service, "reason", "price").Text(), "final invoice", "Open sessions are disconnected")
	s.Equal("commands after the preview", s.commands(sub), 0)
	for range 2 {
		s.Equal("status", s.centre.SubmitPage(desk, page+"/terminate"+service, "_key", "end", "_step", "confirm",
			"reason", "price").Status, http.StatusSeeOther)
	}
	s.Want("1 price", s.commands(sub), s.Text(`SELECT reason FROM terminations WHERE account = $1`, sub.Account))
}

func scheduledChanges(s shop) {
	sub := s.centre.Subscriber("Sid", "sid", "north", "50.00")
	page, customer := "/console/customers/"+sub.Customer, portaltest.New(s.T, s.centre).SignIn(sub.Customer)
	in := body{"process": "plan_change", "subscription": sub.Subscription, "offering": "northern"}
	for _, in["date"] = range []any{s.day(-1), s.day(366), "soon", "2027-02-30"} {
		s.refuses(400, "date", changesRoute, in)
	}
	form, fields := page+"/change-plan?service="+sub.Subscription, []string{"offering", "northern", "date", s.day(40)}
	s.Contains(s.centre.SubmitPage(s.agent, form, fields...).Text(), "It will be carried out on", "Fees until then", "Schedule for")
	s.centre.SubmitPage(s.agent, form, append(fields, "_step", "confirm")...)
	s.Contains(s.page(page), "Plan change", "Northern", "Scheduled for", "Cancel the order")
	s.Lacks(s.page(page), "is in progress")
	in["date"] = ""
	s.refuses(409, "subscription", changesRoute, in)
	first := s.outlook(sub.Customer).Scheduled[0]
	s.Equal("in the role's queue", s.queued("queue=role", ordersRoute+"/"+first.Order), false)
	s.centre.SubmitPage(s.agent, page+"/cancel-change?order="+first.Order)
	s.Equal("state", s.order(ordersRoute+"/"+first.Order).State, changes.Cancelled)

	cancel := func() body {
		var list api.List[services.ScheduledChange]
		customer.Get("/my/api/scheduled", &list)
		return body{"account": sub.Account, "number": list.Items[0].Number}
	}
	mine := "/my/services/" + sub.Subscription + "/plan?offering=northern&date=period_end"
	s.Contains(customer.Page(mine).Text(), "If you change on")
	customer.SubmitPage(mine, "_step", "confirm")
	s.Contains(customer.Page("/my/services").Text(), "What comes next", "New plan: Northern")
	customer.Post("/my/api/scheduled/cancel", cancel(), nil)
	ending := s.change(body{"process": "termination", "subscription": sub.Subscription, "reason": "non_payment", "date": s.day(3)})
	customer.Refused(http.StatusConflict, http.MethodPost, "/my/api/scheduled/cancel", cancel())
	s.Equal("commands before any date", s.commands(sub), 0)

	// The order's page shows the cost of another date before it accepts it.
	path := ordersRoute + "/" + ending.Order
	redate := func(priced string) {
		s.centre.SubmitPage(s.agent, strings.Replace(path, "/v1/", "/console/", 1), "at", "activation", "date", s.day(5), "priced", priced)
	}
	redate(s.day(3))
	s.Equal("the date", s.order(path).Date, s.day(3))
	redate(s.day(5))
	s.Equal("the time", s.order(path).ScheduledAt.UTC().Format(time.DateTime), s.day(5)+" 23:45:00")

	// A connection keeps its login, and returns to the clerks if it breaks a rule on its date.
	line := body{
		"process": "new_connection", "customer": sub.Customer, "region": "north", "offering": "home", "login": "sid2",
		"password": "secret", "date": s.day(2),
	}
	connection := s.change(line)
	s.refuses(409, "login", changesRoute, line)
	s.Post("/v1/customers/change", body{"customer": sub.Customer, "emails": []string{"sid@example.net"}}, nil)
	s.admin().Post("/v1/blocklist", body{"kind": "email", "value": "sid@example.net", "reason": "fraud"}, nil)
	s.Exec(`UPDATE sales_orders SET scheduled_at = created_at WHERE id = $1`, connection.Order)
	s.Post("/v1/orders", body{"subscription": sub.Subscription, "action": "terminate"}, nil)
	s.answer(sub.Subscription, orders.Executed, "executed")
	s.Await("nothing is scheduled", func() bool { return len(s.outlook(sub.Customer).Scheduled) == 0 })
	s.Equal("the order of an ended service", s.order(path).State, changes.Cancelled)
	s.Contains(s.page(ordersRoute+"/"+connection.Order), "could not be carried out on its date", "blocklist")
	s.Equal("in the role's queue", s.queued("queue=role", ordersRoute+"/"+connection.Order), true)
}

// bind changes a service's plan with a contract.
func (s shop) bind(sub testkit.Subscriber, offering string, contract body) {
	s.T.Helper()
	path := ordersRoute + "/" + s.change(body{"process": "plan_change", "subscription": sub.Subscription, "offering": offering, "all_steps": true}).Order
	s.refuses(400, "exit_fee", path+"/contract", body{"exit_fee": "10.00"})
	s.refuses(400, "exit_fee", path+"/contract", body{"term_months": 12, "exit_fee": "-1"})
	s.Equal("above the agent's limit", s.Do(http.MethodPost, path+"/contract", "", body{"term_months": 12, "exit_fee": "5000"}).Status, http.StatusAccepted)
	s.Post(path+"/contract", contract, nil)
	s.reach(path, changes.Activation)
	s.Post(path+"/activation", nil, nil)
	s.answer(sub.Subscription, orders.Executed, "executed")
	s.await(path)
}

func exitFee(s shop) {
	sub := s.centre.Subscriber("Eve", "eve", "north", "50.00")
	s.bind(sub, "northern", body{"term_months": 12, "exit_fee": "60"})
	s.Contains(s.Do(http.MethodGet, "/v1/customers/"+sub.Customer+"/export", "", nil).Body, "The fee for leaving early is")
	s.bind(sub, "home", body{"term_months": 1, "exit_fee": "5"}) // it does not replace the first
	page, service := "/console/customers/"+sub.Customer, "?service="+sub.Subscription
	for _, text := range []string{
		s.page(page), s.page(page + "/service" + service), portaltest.New(s.T, s.centre).SignIn(sub.Customer).
			Page("/my/services").Text(),
	} {
		s.Contains(text, "Leaving early costs 60.00 EUR")
	}
	s.Contains(s.centre.SubmitPage(s.agent, page+"/terminate"+service, "reason", "price").Text(), "Fee for leaving early 60.00")

	waive, why := "/v1/subscriptions/"+sub.Subscription+"/waive-exit-fee", body{"reason": "no coverage"}
	s.Refused(http.StatusForbidden, http.MethodPost, waive, why)
	s.admin().Post("/v1/roles", body{
		"name": "junior", "permissions": []string{"customers:read", "balances:adjust"},
		"limits": body{"balances:adjust": "59.99"},
	}, nil)
	asked := s.centre.User("jun", "junior").Do(http.MethodPost, waive, "", why)
	s.Equal("above the limit", asked.Status, http.StatusAccepted)
	var held struct{ Proposal struct{ ID string } }
	testkit.Must(s.T, json.Unmarshal([]byte(asked.Body), &held))
	s.admin().Post("/v1/proposals/decide", body{"id": held.Proposal.ID, "outcome": "rejected", "reason": "ask Fay"}, nil)
	s.Equal("the fee", s.outlook(sub.Customer).Terms[0].ExitFee, "60.00")
	s.centre.SubmitPage(s.centre.User("fay", access.Finance), page+"/waive-fee"+service, "reason", "no coverage")
	s.Equal("the waived fee", s.outlook(sub.Customer).Terms[0].ExitFee, "")
	s.admin().refuses(409, "id", waive, why)
}

func blockedEverywhere(s shop) {
	sub := s.centre.Subscriber("Bo", "bo", "north", "50.00")
	s.Post("/v1/customers/change", body{"customer": sub.Customer, "emails": []string{"bo@example.net"}}, nil)
	customer := portaltest.New(s.T, s.centre).SignIn(sub.Customer)
	s.admin().Post("/v1/blocklist", body{"kind": "email", "value": "bo@example.net", "reason": "fraud"}, nil)
	for _, door := range []struct {
		path string
		in   body
	}{
		{changesRoute, body{"process": "new_connection", "customer": sub.Customer, "region": "north",
			"offering": "home", "login": "bo2", "password": "secret"}},
		{changesRoute + "/preview", body{"process": "plan_change", "subscription": sub.Subscription, "offering": "northern"}},
		{"/v1/subscriptions", body{"account": sub.Account, "home": "north", "offering": "home", "login": "bo2", "password": "secret"}},
	} {
		s.Contains(s.Refused(http.StatusConflict, http.MethodPost, door.path, door.in).Message, "blocklist")
	}
	s.Contains(customer.Refused(http.StatusConflict, http.MethodPost, "/my/api/services/"+sub.Subscription+"/plan",
		body{"offering": "northern"}).Message, "cannot be changed here")
	s.Equal("may leave", s.change(body{"process": "termination", "subscription": sub.Subscription, "reason": "price"}).Termination != "", true)
}
