package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/feed"
)

const plusPlan = `
id: plus
name: Home Plus
currency: EUR
service: internet
services: [turbo]
recurring: [{name: monthly fee, price: "30.00", every: 30 days}]
usage:
  - {name: data, unit: bytes, rates: [{price: 0.10 per GB}]}
  - {name: speed pack, unit: events, rates: [{price: "3.00"}]}
  - {name: film, unit: events, rates: [{price: "1.00"}]}
  - {name: turbo time, service: turbo, unit: seconds, counted: period, every: day, max_period: "2.00", rates: [{price: 0.50 per 30m, next: 30m}]}
allowances:
  - {name: fair use, unit: bytes, amount: 200GB, every: month, anchor: calendar}
  - {name: full speed, unit: bytes, amount: 5GB, sold_by: speed pack, valid_for: 30 days}
profile: {up: 20Mbit, down: 200Mbit, session_limit: 1, interim: 60s}
profiles: [{name: fast, up: 40Mbit, down: 500Mbit}]
reservation: {quota: 10MB, ttl: 180s}
switches: [{when: [{kind: turbo}], profile: fast}]
overrun: owed
`

type servicesWorld struct{ *world }

func startServices(t *testing.T) servicesWorld {
	w := start(t, func(cfg *central.Config) { cfg.Outside.PublicURL = "https://isp.example" })
	catalog := plusPlan
	for _, terms := range []string{
		"id: web, name: Online Giga, currency: EUR, service: internet, eligibility: {channels: [self-care]}",
		"id: staff, name: Staff, currency: EUR, service: internet, eligibility: {channels: [office]}",
		"id: south, name: South, currency: EUR, service: internet, eligibility: {regions: [south]}",
		"id: vip, name: VIP, currency: EUR, service: internet, eligibility: {segments: [vip]}",
		"id: dollar, name: Dollar, currency: USD, service: internet",
		"id: net, name: Net, currency: EUR, service: internet",
		"id: tv, name: TV, currency: EUR, service: tv",
		"id: bundled, name: Bundled TV, currency: EUR, service: tv, requires: [home]",
	} {
		catalog += "---\n{" + terms +
			`, recurring: [{name: fee, price: "90.00", every: 30 days}], profile: {session_limit: 1, interim: 60s}, overrun: owed}` + "\n"
	}
	w.Post("/v1/offerings", catalog, nil)
	w.Exec(`UPDATE offerings SET opt_in = false`) // as release 0.5.0 published them
	w.Post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true}, nil)
	return servicesWorld{w}
}

// serviceUser is signed in, and has one service and 50.00.
type serviceUser struct {
	*portaltest.Client
	ids         testkit.Subscriber
	route, page string
}

func (w servicesWorld) customer(login, plan string) serviceUser {
	s := w.Sell(testkit.Sale{Name: "Ann Lee", Login: login, Offering: plan, Deposit: "50.00"})
	return serviceUser{w.site.SignIn(s.Customer), s, "/my/api/services/" + s.Subscription, "/my/services/" + s.Subscription}
}

// report gives the centre the region's result of the one open order of an action. A pause's planned end does not count.
func (w servicesWorld) report(c serviceUser, action feed.Action, result string) (order orders.Order) {
	w.T.Helper()
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		open, err := w.Env.DB.Orders(tx).OpenOf(ctx, []string{c.ids.Subscription})
		if err != nil {
			return err
		}
		var answers []orders.Answer
		for _, o := range open {
			if status, _, _ := strings.Cut(result, ":"); o.Action == action && o.ID != feed.PauseEnd(o.To) {
				order, answers = o, append(answers, orders.Answer{Order: o.ID, Status: status, Detail: result, At: w.Env.Now().UnixMicro()})
			}
		}
		if len(answers) != 1 {
			return fmt.Errorf("%d orders to %s are open, want 1", len(answers), action)
		}
		_, err = w.Env.Core.Orders.Answered(ctx, tx, "north", 1, answers)
		return err
	})
	return order
}

// twice submits a form twice, and returns the page to which both lead.
func (w servicesWorld) twice(c serviceUser, path string, fields ...string) string {
	w.T.Helper()
	fields = append(fields, "_key", w.Env.NewID(), "_step", "confirm")
	first, second := c.SubmitPage(path, fields...), c.SubmitPage(path, fields...)
	if to := first.Header.Get("Location"); to == "" || to != second.Header.Get("Location") {
		w.T.Fatalf("%s leads to %q: %s\nand then: %s", path, to, first.Text(), second.Text())
	}
	return first.Header.Get("Location")
}

// audit returns the audit log, which must have a row for a route.
func (w servicesWorld) audit(route string) string {
	w.T.Helper()
	log := w.auditLog()
	w.Contains(log, route)
	return log
}

func (w servicesWorld) day(ahead int) string {
	return w.Env.Now().UTC().AddDate(0, 0, ahead).Format(time.DateOnly)
}

func (c serviceUser) plans() []string {
	var choices services.PlanChoices
	c.Get(c.route+"/plans", &choices)
	return db.Column(choices.Items, func(p services.ServicePlan) string { return p.ID })
}

func TestSelfCareServices(t *testing.T) {
	t.Parallel()
	w := startServices(t)
	w.planChange()
	w.purchases()
	w.pausesAndBars()
	w.password()
	w.contacts()
	w.choices()
	w.download()
}

func (w servicesWorld) planChange() {
	c := w.customer("plan", "home")
	w.Want("[plus web metered]", c.plans())
	for id := range strings.FieldsSeq("home staff south vip dollar net tv bundled unknown") {
		w.Contains(c.Refused(http.StatusBadRequest, "POST", c.route+"/plan", object{"offering": id}).Message, "not on offer")
		w.Contains(c.Refused(http.StatusBadRequest, "GET", c.route+"/plan-preview?offering="+id, nil).Message, "not on offer")
	}
	w.Contains(c.Page(c.page+"/plan?offering=web").Text(), "To start now, first pay 40.00")
	w.Contains(c.Refused(http.StatusConflict, "POST", c.route+"/plan", object{"offering": "web", "date": "now"}).Message,
		"your balance does not cover this change")
	w.Post("/v1/deposits", object{"account": c.ids.Account, "amount": "40.00", "method": "bank"}, nil)
	w.Contains(c.Page(c.page+"/plan?offering=web").Text(), "Refund for unused days", "Balance afterwards 0.00",
		"This is an estimate", "cannot reach the network")

	order := w.twice(c, c.page+"/plan?offering=web")
	w.Contains(c.Page(order).Text(), "has not confirmed it yet")
	w.Contains(c.Refused(http.StatusConflict, "POST", c.route+"/plan", object{"offering": "plus"}).Message, "under way")
	w.report(c, feed.ActionChange, "refused: service state is at version 7")
	w.Contains(c.Page(order).Text(), "The order was refused. Try again later")
	order = w.twice(c, c.page+"/plan?offering=plus")
	w.report(c, feed.ActionChange, "executed")
	w.Contains(c.Page(order).Text(), "Your plan was changed.")
	w.Want("[home web metered]", c.plans())
	w.Contains(c.Refused(http.StatusConflict, "POST", c.route+"/plan", object{"offering": "home"}).Message, "in the last 31 days")
	w.Contains(c.Page(c.page+"/plan").Text(), "change your plan again from", "then 0.10 EUR per 1 GB")

	c = w.customer("bundle", "home")
	w.Post("/v1/subscriptions", object{"account": c.ids.Account, "home": "north", "login": "tv", "password": "secret", "offering": "bundled"}, nil)
	w.Want("[]", c.plans())
	w.Contains(c.Page("/my/services").Text(), "Home 100", "Bundled TV")

	c = w.customer("former", "home")
	w.Post("/v1/orders", object{"subscription": c.ids.Subscription, "action": "change_offering", "offering": "staff", "channel": "office"}, nil)
	w.report(c, feed.ActionChange, "executed")
	w.Contains(c.Page(c.page+"/plan?offering=home").Text(), "not be able to return")
}

func (w servicesWorld) purchases() {
	c, pack := w.customer("packs", "plus"), object{"name": "speed pack", "price": "3.00"}
	w.Contains(c.Page(c.page+"/packs").Text(), "5 GB for 30 days", "3.00")
	var turbo struct{ Items []services.Extra }
	c.Get(c.route+"/turbo", &turbo)
	w.Want("[1800s 0.50 3600s 1.00 10800s 2.00]", db.Column(turbo.Items, func(x services.Extra) string { return fmt.Sprint(x.Quantity, "s ", x.Price) }))
	for _, bad := range []object{{"name": "film", "price": "1.00"}, {"name": "turbo time", "quantity": 1800, "price": "0.50"},
		{"name": "speed pack", "quantity": -1, "price": "3.00"}, {"name": "speed pack", "price": "three"}} {
		c.Refused(http.StatusBadRequest, "POST", c.route+"/packs", bad)
	}
	w.Contains(c.SubmitPage(c.page+"/packs?name=speed+pack&quantity=1", "price", "2.99").Text(), "The price has changed", "Buy for 3.00")

	order := w.twice(c, c.page+"/turbo?name=turbo+time&quantity=3600", "price", "9.00")
	c.Refused(http.StatusConflict, "POST", c.route+"/packs", pack)
	o := w.report(c, feed.ActionBuy, "refused: balance used up")
	w.Want("plus 3600 turbo time 1.00 true", o.Offering, o.To, o.Amount, o.Expires > 0)
	w.Contains(c.Page(order).Text(), "Your balance is too low", "Top up")
	w.Refused(http.StatusBadRequest, "POST", "/v1/orders", object{
		"subscription": c.ids.Subscription, "action": "buy", "offering": "plus", "to": "1 speed pack", "amount": "3.00",
	})

	w.site.SwitchOff(portal.Packs)
	c.Refused(http.StatusForbidden, "POST", c.route+"/packs", pack)
	w.Lacks(c.Page(c.page).Text(), "Buy a pack")
	w.site.SwitchOff()
}

func (w servicesWorld) pausesAndBars() {
	c := w.customer("pause", "plus")
	for _, bad := range [][3]string{
		{"from", w.day(0), w.day(5)}, {"from", "soon", w.day(5)}, {"from", w.day(400), w.day(405)},
		{"until", w.day(3), w.day(3)}, {"until", w.day(3), w.day(190)},
	} {
		w.Want(bad[0], c.Refused(http.StatusBadRequest, "POST", c.route+"/pauses", object{"from": bad[1], "until": bad[2]}).Field)
	}
	w.Contains(c.SubmitPage(c.page+"/pause", "from", w.day(2), "until", w.day(9)).Text(), "Refund for unused days", "Schedule the pause")
	w.twice(c, c.page+"/pause", "from", w.day(2), "until", w.day(9))
	w.Contains(c.SubmitPage(c.page+"/pause", "from", w.day(4), "until", w.day(12)).Text(), "You have a pause in these days")
	holiday := w.report(c, feed.ActionPause, "executed")

	blocked := func(why string) {
		w.T.Helper()
		for path, in := range map[string]object{
			"/plan": {"offering": "home"}, "/packs": {"name": "speed pack", "price": "3.00"},
			"/pauses": {"from": w.day(20), "until": w.day(22)},
		} {
			w.Contains(c.Refused(http.StatusConflict, "POST", c.route+path, in).Message, why)
		}
	}
	var debt pauses.Pause
	w.Post("/v1/subscriptions/"+c.ids.Subscription+"/pauses", object{"cause": "debt", "reason": "never pays"}, &debt)
	blocked("suspended for debt")
	w.report(c, feed.ActionPause, "executed")
	w.Post("/v1/orders", object{"subscription": c.ids.Subscription, "action": "bar", "reason": "sends spam"}, nil)
	blocked("we have blocked")
	bar := w.report(c, feed.ActionBar, "executed")
	for _, id := range []string{debt.ID, bar.ID} {
		c.Refused(http.StatusConflict, "POST", c.route+"/pauses/"+id+"/end", object{})
		c.Refused(http.StatusNotFound, "GET", "/my/api/orders/"+id, nil)
	}
	w.Lacks(c.Do("GET", c.route, "", nil).Body, debt.ID, "never pays", "sends spam")

	w.Contains(c.Page(w.twice(c, c.page+"/pause/"+holiday.ID)).Text(), "It ends when the network receives")
	w.Want(holiday.ID, w.report(c, feed.ActionResume, "executed").To)
	blocked("we have blocked")
}

func (w servicesWorld) password() {
	const secret = "seven green kites"
	c := w.customer("password", "home")
	w.Contains(c.SubmitPage(c.page+"/password", "password", secret, "again", "other").Text(), "passwords differ")
	for _, bad := range []string{"short", strings.Repeat("x", 300)} {
		w.Want("password", c.Refused(http.StatusBadRequest, "POST", c.route+"/password", object{"password": bad}).Field)
	}
	w.twice(c, c.page+"/password", "password", secret, "again", secret)
	w.Tx(func(ctx context.Context, tx store.Tx) error {
		sub, err := w.Env.Core.Accounts.Subscription(ctx, tx, "", c.ids.Subscription)
		w.Want("2", sub.Version)
		return err
	})
	w.Lacks(w.audit(c.route+"/password"), secret)
}
