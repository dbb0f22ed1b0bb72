package suite_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/records"
	"meridian/central/office/sales/changes"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
)

func TestOrders(t *testing.T) {
	t.Parallel()
	s := openShop(t)
	s.run(t, "a lead becomes a service", leadToService)
	s.run(t, "invalid data passes no step", invalidData)
	s.run(t, "duplicates, blocklist and credit", checks)
	s.run(t, "send back and cancel", sendBackAndCancel)
	s.run(t, "plan change", planChange)
	s.run(t, "a minimum term binds self-care", minimumTerm)
	s.run(t, "one flow for each task", oneFlow)
	s.run(t, "scheduled changes", scheduledChanges)
	s.run(t, "a fee for leaving early", exitFee)
	s.run(t, "the blocklist closes every door", blockedEverywhere)
	s.run(t, "relocation", relocation)
	s.run(t, "termination", terminate)
	s.run(t, "personal data", personalData)
	s.run(t, "forms", forms)
	s.run(t, "settings, owners and queues", settings) // last, because it changes the process
}

func leadToService(s shop) {
	var hook atomic.Value
	tv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		hook.Store(string(text))
	}))
	defer tv.Close()
	smtp := mailtest.Start(s.T)
	var lead, endpoint struct{ ID string }
	s.admin().Post("/v1/webhooks", body{"name": "TV", "url": tv.URL, "events": []string{"sales_order.provisioned"}}, &endpoint)
	defer s.admin().Post("/v1/webhooks/"+endpoint.ID+"/delete", nil, nil)
	s.admin().Post("/v1/notification-channels/email", body{"enabled": true, "server": smtp.Addr, "security": "none", "from": "hello@example.net"}, nil)
	s.admin().Post("/v1/dealers", body{"code": "SHOP", "name": "Corner Shop", "rules": []body{{"fixed": "15"}}}, nil)
	s.Post("/v1/leads", body{"name": "Lena Lead", "phone": "+447700900999", "email": "lena@example.net", "region": "north", "code": "shop"}, &lead)

	in := body{"process": "new_connection", "lead": lead.ID, "address": address()}
	path := s.start(in)
	s.refuses(409, "lead", ordersRoute, in)
	s.reach(path, changes.Installation)
	s.Post(path+"/installation", body{"equipment": []string{"sn-1"}}, nil)
	s.reach(path, changes.Activation)
	o := s.order(path)
	s.Await("the outside system is told", func() bool { return hook.Load() != nil })
	s.Contains(hook.Load().(string), "sales_order.provisioned", o.ID)
	s.Contains(s.page(path), "until 40.00 EUR is paid") // the fee and the deposit

	s.Post("/v1/deposits", body{"account": o.Account, "amount": "50.00", "method": "cash"}, nil)
	before := s.customer(o.Customer)
	s.Equal("before activation", []any{before.Name, before.Accounts[0].Balance, len(before.Subscriptions)}, "[Lena Lead 50.00 0]")

	statuses := make([]int, 2)
	var wg sync.WaitGroup
	for i, clerk := range []shop{s, s.admin()} {
		wg.Go(func() { statuses[i] = clerk.Do(http.MethodPost, path+"/activation", "", nil).Status })
	}
	wg.Wait()
	slices.Sort(statuses)
	s.Equal("two clerks", statuses, "[201 409]")
	after := s.customer(o.Customer)
	s.Equal("after activation", []any{after.Accounts[0].Balance, len(after.Subscriptions), len(after.Addresses)}, "[20.00 1 1]")
	s.Contains(s.page(path), "Region north does not respond")
	s.refuses(409, "", path+"/cancel", body{"reason": "too late"})
	s.refuses(409, "step", path+"/welcome", nil)

	s.Equal("step", s.await(path).Step, changes.Welcome)
	s.refuses(409, "", path+"/send-back", body{"step": "offer", "reason": "too late"})
	s.Post(path+"/welcome", nil, nil)
	smtp.Wait(s.T, o.Login, "Northern", "https://isp.example/my/")
	done := s.order(path)
	s.Equal("closed", []any{done.State, len(o.Password), len(done.Password)}, "[done 12 0]")
	s.Contains(s.page("/console/customers/"+o.Customer+"/history"), "First contact", "Order started", "Order carried out", "Equipment handed over")
	s.Contains(s.admin().Do(http.MethodGet, "/v1/dealers", "", nil).Body, `"accrued":"15.00"`)
}

func invalidData(s shop) {
	for field, value := range (body{"name": " ", "phone": "call me", "email": "nobody", "region": "", "code": "NOPE", "reason": "price"}) {
		in := s.application()
		in[field] = value
		s.refuses(400, field, ordersRoute, in)
	}
	s.refuses(400, "address.street", ordersRoute, body{"process": "new_connection", "name": "A", "phone": "5550100", "region": "north"})
	s.refuses(400, "subscription", ordersRoute, body{"process": "relocation"})
	other := s.centre.Subscriber("Other", "taken", "south", "")
	in := s.application()
	in["region"] = "south"
	path := s.start(in)
	s.refuses(409, "step", path+"/activation", nil)
	s.refuses(400, "document.number", path+"/identity", body{"verified": true})
	s.refuses(400, "verified", path+"/identity", body{"verified": false, "document": body{"number": "X1"}})
	s.refuses(400, "document.expires_on", path+"/identity", body{"verified": true, "document": body{"number": "X1", "expires_on": "2001-01-01"}})
	s.reach(path, changes.Offer)
	s.refuses(400, "offering", path+"/offer", body{"offering": "northern"})
	s.refuses(400, "account", path+"/offer", body{"offering": "home", "account": other.Account})
	s.refuses(409, "", path+"/offer", body{"offering": "home", "version": 1})
	s.Post(path+"/offer", body{"offering": "home"}, nil)
	s.refuses(400, "signed", path+"/contract", body{"signed": true})
	s.reach(path, changes.Installation)
	s.refuses(400, "appointment", path+"/installation", body{"completed": true})
	s.refuses(400, "appointment", path+"/installation", body{"appointment": "9999-12-31T23:00:00Z"})
	s.refuses(400, "installer", path+"/installation", body{"installer": "nobody"})
	s.refuses(400, "equipment[0]", path+"/installation", body{"equipment": []string{"SN404"}})
	s.reach(path, changes.Provisioning)
	s.refuses(409, "login", path+"/provisioning", body{"login": "taken"})
	s.refuses(400, "ip_address", path+"/provisioning", body{"login": "free", "ip_address": "10.0.0"})
}

func checks(s shop) {
	in := s.application()
	first := s.start(in)
	s.reach(first, changes.Credit)
	s.admin().Post("/v1/credit-checks/"+s.order(first).Credit.ID+"/decide", body{"decline": true}, nil)
	s.refuses(409, "", first+"/credit", nil)

	s.refuses(409, "not_duplicate", ordersRoute, in)
	in["not_duplicate"] = true
	second := s.start(in)
	s.admin().Post("/v1/blocklist", body{"kind": "document", "value": "STOLEN-1", "reason": "fraud"}, nil)
	s.Contains(s.Refused(409, http.MethodPost, second+"/identity",
		body{"verified": true, "not_duplicate": true, "document": body{"number": "stolen 1"}}).Message, "blocklist")
	identity := body{"verified": true, "document": body{"number": "HONEST-1"}}
	s.refuses(409, "not_duplicate", second+"/identity", identity)
	identity["not_duplicate"] = true
	s.Post(second+"/identity", identity, nil)
	s.reach(second, changes.Activation)
	s.admin().Post("/v1/blocklist", body{"kind": "document", "value": "HONEST-1", "reason": "fraud"}, nil)
	s.Contains(s.Refused(409, http.MethodPost, second+"/activation", nil).Message, "blocklist")
}

func sendBackAndCancel(s shop) {
	first, second := s.start(s.application()), s.start(s.application())
	router, line := body{"equipment": []string{"SN2"}}, body{"login": "wanted", "ip_address": "10.0.0.7"}
	s.reach(first, changes.Installation)
	s.Post(first+"/installation", router, nil)
	s.reach(first, changes.Provisioning)
	s.Post(first+"/provisioning", line, nil)
	before := s.order(first)

	s.reach(second, changes.Installation)
	s.refuses(409, "equipment[0]", second+"/installation", router)
	s.reach(second, changes.Provisioning)
	s.refuses(409, "login", second+"/provisioning", line)
	s.refuses(409, "ip_address", second+"/provisioning", body{"login": "another", "ip_address": "10.0.0.7"})
	s.refuses(409, "login", changesRoute, body{"process": "new_connection", "customer": before.Customer,
		"region": "north", "offering": "home", "login": "wanted", "password": "secret"})

	s.refuses(400, "step", first+"/send-back", body{"step": "welcome", "reason": "to skip a step"})
	s.admin().Post(first+"/send-back", body{"step": "application", "reason": "wrong house"}, nil)
	s.Contains(s.page(first), "Sent back by admin: wrong house")
	s.Equal("returned to", s.order(first).Assignee, "ann")
	s.Post(first+"/application", body{"region": "north", "address": body{"street": "41 Heron Lane", "city": "Kiel"}}, nil)
	s.reach(first, changes.Provisioning)
	after := s.order(first)
	s.Equal("same account, new contract", []any{after.Account == before.Account, after.Contract != before.Contract,
		after.Login, len(after.Equipment)}, "[true true wanted 1]")

	s.refuses(400, "reason", first+"/cancel", body{"reason": " "})
	s.Post(first+"/cancel", body{"reason": "no cable in the street"}, nil)
	s.refuses(409, "", first+"/provisioning", line)
	s.Equal("balance", s.customer(before.Customer).Accounts[0].Balance, "0.00")
	s.Post(second+"/provisioning", line, nil)
	s.Post(second+"/send-back", body{"step": "installation", "reason": "a router is free now"}, nil)
	s.Post(second+"/installation", router, nil)
}

func planChange(s shop) {
	sub := s.centre.Subscriber("Paula", "paula", "north", "50.00")
	in := body{"process": "plan_change", "subscription": sub.Subscription}
	path := s.start(in)
	s.refuses(409, "subscription", ordersRoute, in)
	s.refuses(400, "offering", path+"/offer", body{"offering": "home"})
	s.Contains(s.page(path), "cheapest first", "Northern")
	s.reach(path, changes.Activation)
	s.Contains(s.page(path), "Change to Northern")
	s.Post(path+"/activation", nil, nil)
	s.answer(sub.Subscription, orders.Refused, "refused: the offering is unknown")
	s.Equal("after a refusal", s.await(path).State, changes.Open)
	s.Contains(s.page(path), "The region refused", "the offering is unknown")
	s.Post(path+"/activation", nil, nil)
	s.answer(sub.Subscription, orders.Executed, "executed")
	s.Equal("state", s.await(path).State, changes.Done)
	s.Equal("plan", s.customer(sub.Customer).Subscriptions[0].Offering, "northern")
	s.refuses(400, "region", ordersRoute, body{"process": "relocation", "subscription": sub.Subscription, "region": "south", "address": address()})
}

func relocation(s shop) {
	sub := s.centre.Subscriber("Rita", "rita", "north", "50.00")
	path := s.start(body{"process": "relocation", "subscription": sub.Subscription, "address": address()})
	s.reach(path, changes.Activation)
	s.Post(path+"/activation", nil, nil)
	s.Equal("within the region", s.order(path).State, changes.Done)

	north, south := s.as(s.centre.User("nina", access.Agent, "north").Token), s.as(s.centre.User("sam", access.Agent, "south").Token)
	in := body{"process": "relocation", "subscription": sub.Subscription, "region": "south", "address": body{"street": "2 Palm Road", "city": "Ulm"}}
	north.refuses(403, "region", ordersRoute, in)
	south.refuses(403, "subscription", ordersRoute, in)
	path = s.start(in)
	north.Refused(403, http.MethodGet, path, nil)
	north.refuses(403, "id", path+"/cancel", body{"reason": "not mine"})
	s.Equal("listed", []bool{north.queued("", path), south.queued("", path)}, "[false true]")
	south.Post(path+"/installation", body{"equipment": []string{"SN3"}}, nil)
	south.reach(path, changes.Activation)
	south.refuses(403, "customer", path+"/activation", nil)
	s.Contains(s.page(path), "moves from north to south")
	s.Post(path+"/activation", nil, nil)
	s.Equal("no deposit before the move", s.customer(sub.Customer).Accounts[0].Balance, "50.00")
	s.answer(sub.Subscription, orders.Executed, "executed")
	s.Equal("state", s.await(path).State, changes.Done)
	var personal records.Personal
	s.Get("/v1/customers/"+sub.Customer+"/personal", &personal)
	s.Equal("addresses", personal.Addresses, []records.Address{{Kind: "service", Street: "2 Palm Road", City: "Ulm"}})
	s.Equal("balance", s.customer(sub.Customer).Accounts[0].Balance, "20.00")
}

// The account keeps a service, so there is no final invoice, which would need a real region.
func terminate(s shop) {
	sub := s.centre.Subscriber("Tom", "tom", "north", "")
	s.Post("/v1/subscriptions", body{
		"account": sub.Account, "home": "north", "offering": "home", "login": "tom2", "password": "secret",
	}, nil)
	s.refuses(400, "reason", ordersRoute, body{"process": "termination", "subscription": sub.Subscription})
	path := s.start(body{"process": "termination", "subscription": sub.Subscription, "reason": "price"})
	s.Contains(s.page(path), "Step 2 of 2: Termination", "Terminate the service")
	s.Post(path+"/activation", nil, nil)
	s.answer(sub.Subscription, orders.Executed, "executed")
	o := s.await(path)
	s.Equal("state", o.State, changes.Done)
	s.Contains(s.Do(http.MethodGet, "/v1/terminations/"+o.Termination, "", nil).Body, `"reason":"price"`)
	s.refuses(409, "subscription", ordersRoute, body{"process": "plan_change", "subscription": sub.Subscription})
}

func personalData(s shop) {
	path := s.start(s.application())
	s.reach(path, changes.Activation)
	o := s.order(path)
	export := s.Do(http.MethodGet, "/v1/customers/"+o.Customer+"/export", "", nil).Body
	s.Contains(export, "14 Heron Lane")
	s.Equal("the password is exported", strings.Contains(export, o.Password), false)

	stored := testkit.Values[[]byte](s.T, s.Env.DB, `SELECT body FROM idempotency UNION ALL SELECT sealed FROM sales_orders
		UNION ALL SELECT convert_to(object || before || after, 'UTF8') FROM audit_log`)
	auditor := s.as(s.centre.User("audrey", access.ReadOnly).Token)
	seen := string(slices.Concat(stored...)) + auditor.Do(http.MethodGet, path, "", nil).Body
	s.Equal("audited", strings.Contains(seen, "sales-order/"+o.ID), true)
	s.Equal("in clear", []bool{strings.Contains(seen, "Heron Lane"), strings.Contains(seen, o.Password)}, "[false false]")
	cashier := s.as(s.centre.User("carl", access.Cashier).Token)
	s.Equal("in a cashier's history", strings.Contains(cashier.Do(http.MethodGet, "/v1/customers/"+o.Customer+"/history", "", nil).Body, "sales_order"), false)

	s.admin().Post("/v1/customers/"+o.Customer+"/erase", nil, nil)
	erased := s.order(path)
	s.Equal("state", erased.State, changes.Cancelled)
	s.Equal("data", erased.Data, changes.Data{})
	s.centre.Subscriber("Next", o.Login, "north", "")
}

func settings(s shop) {
	const process = "/v1/sales-processes/new_connection"
	step := func(name string, enabled bool, owner string, required ...string) body {
		return body{"steps": []changes.StepSetting{{Step: changes.Step(name), Enabled: enabled, Owner: owner, DueHours: 2, Required: required}}}
	}
	admin, earlier := s.admin(), s.start(s.application())
	admin.Post("/v1/roles", body{"name": "fitter", "permissions": []string{"sales:read", "sales:write", "personal:read"}}, nil)
	user := s.centre.User("fred", "fitter")
	fitter := s.as(user.Token)
	s.Refused(403, http.MethodPost, process, step("credit", false, ""))
	admin.refuses(400, "steps[0].enabled", process, step("activation", false, ""))
	admin.refuses(400, "steps[0].owner", process, step("activation", true, "fitter"))
	admin.refuses(400, "steps[0].required", process, step("offer", true, "", "phone"))
	for _, change := range []body{
		step("application", true, "", "email"), step("identity", false, ""), step("credit", false, ""),
		step("installation", true, "fitter"),
	} {
		admin.Post(process, change, nil)
	}
	s.reach(earlier, changes.Credit)
	s.refuses(400, "email", ordersRoute, s.application())
	path := s.start(body{"process": "new_connection", "name": "Quick", "email": "quick@example.net", "region": "north"})
	s.Equal("step", s.order(path).Step, changes.Offer)
	queues := func(who shop) []bool {
		return []bool{who.queued("queue=mine", path), who.queued("queue=role", path), who.queued("queue=overdue", path)}
	}
	s.Equal("at the offer", [][]bool{queues(s), queues(fitter)}, "[[true true false] [false false false]]")
	s.reach(path, changes.Installation)
	s.Equal("at the installation", [][]bool{queues(s), queues(fitter)}, "[[false false false] [false true false]]")
	s.refuses(403, "owner", path+"/installation", body{"completed": true})
	s.refuses(400, "assignee", path+"/assign", body{"assignee": "ann"})
	s.Post(path+"/assign", body{"assignee": "fred"}, nil)
	s.Contains(s.centre.Page(user, "/console/sales-orders/"+s.order(path).ID).Text(), "Street, house and flat", "The installation is done")
	fitter.refuses(400, "address.street", path+"/installation", body{"completed": true})
	fitter.Post(path+"/installation", body{"address": address(), "appointment": time.Now().Add(-3 * time.Hour)}, nil)
	s.Equal("after a missed appointment", queues(fitter), "[true true true]")
	fitter.Post(path+"/installation", body{"completed": true}, nil)
	fitter.Refused(403, http.MethodPost, path+"/provisioning", body{"login": "free"})

	for _, sort := range []string{"due", "-due", "number", "-number"} {
		var both, first, second api.List[changes.Item]
		s.Get(ordersRoute+"?limit=2&sort="+sort, &both)
		s.Get(ordersRoute+"?limit=1&sort="+sort, &first)
		s.Get(ordersRoute+"?limit=1&sort="+sort+"&after="+first.Next, &second)
		s.Equal("the second page by "+sort, second.Items[0].ID, both.Items[1].ID)
	}
}
