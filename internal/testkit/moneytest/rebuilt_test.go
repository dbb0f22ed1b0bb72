package moneytest

import (
	"strings"
	"testing"
	"time"
)

// TestSubscribersOfARebuiltRegion follows a flat-rate session and a prepaid balance through the loss of their region.
func TestSubscribersOfARebuiltRegion(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.April, 16, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	w.connectThroughRelay()
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	w.post("/v1/offerings", outagePlan("flat", monthlyFee))
	for _, id := range []string{"daily", "short", "limit"} {
		w.post("/v1/offerings", outagePlan(id, "price: 2.00, every: day"))
	}
	w.post("/v1/offerings", "{id: meter, name: Meter, currency: EUR, service: internet, overrun: owed, "+
		"profile: {session_limit: 1, interim: 60s}, reservation: {quota: 1MB, ttl: 180s}, "+
		"usage: [{name: data, unit: bytes, rates: [{price: 1.00 per GB}]}]}")
	w.post("/v1/nas", object{"id": "nas", "region": mainRegion, "address": w.host, "vendor": "generic", "secret": forecastSecret})
	c := &customer{client: w.client(), site: w.sandbox, t: t}
	for _, c.id = range []string{"flat", "meter", "daily", "short", "limit"} {
		c.post("/v1/customers", object{"id": c.id, "kind": "individual", "name": c.id, "emails": []string{c.id + "@example.org"}}, nil)
		c.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": "EUR"}, nil)
		switch c.id {
		case "short":
			c.pay("5.00", "")
		case "limit":
			c.post("/v1/accounts/limit/credit-limit", object{"amount": "50", "kind": "fixed"}, nil)
		default:
			c.pay("50.00", "")
		}
		c.do("/v1/subscriptions", object{
			"id": c.id, "account": c.id, "home": mainRegion, "login": c.id, "password": "secret", "offering": c.id,
		}, nil)
	}
	router := &peers{sandbox: w.sandbox, router: w.host}
	attribute := func(kind byte, value any) []byte { return wire(kind, byte(2+len(wire(value))), value) }
	report := func(status, bytes uint32) {
		w.must(router.account(wire(attribute(1, []byte("flat")), attribute(40, status), attribute(43, bytes),
			attribute(44, []byte("1")), attribute(46, uint32(w.now.Sub(start).Seconds())), attribute(55, uint32(w.now.Unix())))))
	}
	const starts, stops, goesOn = 1, 2, 3
	cause := func() string {
		var page struct{ Services []struct{ Cause string } }
		c.get("/v1/customers/meter/overview", &page)
		w.must(c.err)
		return page.Services[0].Cause
	}

	report(starts, 0)
	w.moveTo(start.Add(20 * time.Minute))
	report(goesOn, 1000)
	w.settle()
	w.setCut(true)
	w.loseRegion()
	w.moveTo(start.Add(40 * time.Minute))
	report(goesOn, 5000)
	var online struct {
		Sessions []struct {
			Login         string
			Disconnecting bool
		}
	}
	w.node(mainRegion).get("/v1/sessions", &online)
	c.want("the sessions", online.Sessions, "[{flat false}]")

	c.want("a login whose money is in suspense", w.admits("meter", "secret"), "false")
	w.moveTo(start.Add(time.Hour))
	c.want("the clerk's diagnosis", cause(), "in_suspense")
	var messages struct{ Items []struct{ Topic string } }
	c.get("/v1/customers/meter/messages", &messages)
	for _, m := range messages.Items {
		c.want("the message "+m.Topic+" asks for money", strings.HasPrefix(m.Topic, "balance."), "false")
	}

	report(stops, 5700)
	served := func() []bool {
		return []bool{w.admits("daily", "secret"), w.admits("short", "secret"), w.admits("limit", "secret")}
	}
	w.moveTo(start.AddDate(0, 0, 1))
	c.want("lines after a fee that the suspense covers", served(), "[true true true]")
	w.moveTo(start.AddDate(0, 0, 2))
	c.want("lines after the next fee", served(), "[true false true]")
	c.id = "short"
	c.pay("1.00", "")
	w.settle()
	c.want("lines after a payment that completes the fee", served(), "[true true true]")
	w.verify()

	for range 2 { // the first call is a proposal
		w.run("ctl", "region", "release-suspense", "--region", mainRegion, "--epoch", "1", "--reason", "fire")
	}
	w.settle()
	c.want("the login after the release", w.admits("meter", "secret"), "true")
	w.moveTo(start.AddDate(0, 0, 3))
	c.want("lines after the release", served(), "[true false true]")
	c.want("balances after daily fees", []amount{c.balance("daily"), c.balance("short"), c.balance("limit")},
		"[42.00 0.00 -8.00]")
	c.want("balances", []amount{c.balance("flat"), c.balance("meter")}, "[32.00 50.00]")
	w.verify()
}

// TestARebuildServesAtOnce loses a region that has charged 4.00 of 10.00 while offline. The provider bears that.
func TestARebuildServesAtOnce(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), regions: 1, now: start}
	w.connectThroughRelay()
	w.post("/v1/offerings", "{id: sms, name: sms, currency: EUR, usage: [{name: messages, unit: events, rates: [{price: 1.00}]}]}")
	c, node := &customer{client: w.client(), site: w.sandbox, t: t, id: "ann"}, w.node(mainRegion)
	w.open(c.client, &account{id: c.id, currency: currencies()[0], strict: true})
	c.post("/v1/subscriptions", object{
		"id": c.id, "account": c.id, "home": mainRegion, "login": c.id, "password": "secret", "offering": "sms",
	}, nil)
	c.pay("10.00", "")
	w.moveTo(start.Add(time.Hour))
	w.settle()
	spend := func(id string, messages int) {
		event := object{"id": id, "subscription": c.id, "usage": "messages", "quantity": messages, "at": w.now}
		node.post("/v1/events", event, nil)
		w.must(node.err)
	}
	w.setCut(true)
	w.awaitOutage(node)
	spend("lost", 4)
	w.run("ctl", "region", "rebuild", "--region", mainRegion, "--reason", "fire")
	disk := w.replaceDisk()
	w.moveTo(start.Add(2 * time.Hour))
	spend("new", 7)
	w.settle()
	c.want("the balance after the rebuild", c.balance(c.id), "3.00")
	w.settleDisk(disk)
	c.want("the balance after the late entries", c.balance(c.id), "3.00")
	w.advance(object{"by": "2days"})
	c.bill()
	c.want("the invoice", c.newest("invoice").Total, "7.00")
	c.want("the balance after the invoice", c.balance(c.id), "3.00")
	w.verify()
}
