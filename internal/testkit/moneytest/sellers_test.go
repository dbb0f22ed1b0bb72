package moneytest

import (
	"maps"
	"strings"
	"testing"
	"time"
)

// wantBooks compares an entity's closing balances in a month. Credits are negative.
func (c *customer) wantBooks(entity, month, want string) {
	c.t.Helper()
	got := map[string]amount{}
	for account, balance := range c.trialBalanceOf("?entity=" + entity + "&from=" + month + "-01") {
		_, name, _ := strings.Cut(account, "/")
		got[name] += balance
	}
	maps.DeleteFunc(got, func(_ string, balance amount) bool { return balance == 0 })
	c.want("the books of "+entity+" in "+month, got, "map["+want+"]")
}

// The entities "old" and "new" serve one region each, and "agency" has none. The default entity sells nothing. The fee
// is 30.00 and 6.00 of tax, for 30 days from 30 January.
func TestMoneyFollowsTheSeller(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 30, 12, 0, 0, 0, berlin()))
	s.post("/v1/regions", object{"name": otherRegion})
	s.stop() // the next start runs the new region
	s.up()
	(&world{sandbox: s}).awaitLinks(2)
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "20", "code": "STD"})
	s.run("ctl", "tax", "set", "--code", "ZERO", "--percent", "0%")
	s.post("/v1/billing/settings", object{"scheduled": false})
	for id, regions := range map[string][]string{"old": {mainRegion}, "new": {otherRegion}, "agency": {}} {
		s.post("/v1/entities", object{"id": id, "name": id, "regions": regions})
	}
	s.post("/v1/offerings", feePlan("home", "{name: fee, tax: STD, price: 36, every: 30 days}"))
	named := func(id string) *customer { return &customer{client: s.client(), site: s, t: t, id: id} }
	early, moved, resold := named("early"), named("moved"), named("resold")

	s.post("/v1/customers", object{"id": "early", "kind": "individual", "name": "early"})
	s.post("/v1/accounts", object{"id": "early", "customer": "early", "currency": "EUR"})
	early.pay("50.00", "")
	moved.open("home")
	moved.bill()
	moved.moveToOtherRegion()
	moved.pay("10.00", "")
	resold.open("home")
	resold.do("/v1/accounts/resold/billing-profile", object{"entity": "agency"}, nil)
	resold.pay("6.00", "")
	named("shared").buysThreeVersions()
	s.advance(object{"to": "2028-02-01T12:00:00Z"})
	january := func() {
		early.wantBooks("default", "2028-01", "cash:50.00 prepaid:-50.00")
		moved.wantBooks("new", "2028-01", "")
		moved.wantBooks("old", "2028-01", "cash:10.00 deferred-revenue:-28.00 receivable:26.00 recurring:-36.00 "+
			"revenue:28.00 tax-included:6.00 tax-payable:-6.00")
		resold.wantBooks("agency", "2028-01", "cash:6.00 deferred-revenue:-28.00 receivable:30.00 recurring:-36.00 "+
			"revenue:28.00 tax-accrued:-6.00 tax-included:6.00")
	}
	january()
	s.post("/v1/books/periods/2028-01/close", object{})

	// The early payer moves with 14.00 of credit, which the old entity then owes to the new one.
	early.do("/v1/subscriptions", object{"id": "early", "account": "early", "home": mainRegion, "login": "early",
		"password": "secret", "offering": "home"}, nil)
	early.wantBooks("default", "2028-02", "")
	early.bill()
	early.moveToOtherRegion()
	moved.pay("20.00", "")
	moved.writeOff()
	resold.do("/v1/accounts/resold/adjustments",
		object{"kind": "manual_charge", "amount": "12.00", "reason": "visit", "tax_code": "STD"}, nil)
	resold.bill()
	resold.do("/v1/invoices/"+resold.invoice.ID+"/debit-notes", object{"reason": "cable", "amount": "6.00"}, nil)
	resold.do("/v1/accounts/resold/billing-profile", object{"entity": ""}, nil) // the documents still decide
	resold.pay("48.00", "")

	january()
	early.wantBooks("default", "2028-02", "")
	moved.wantBooks("new", "2028-02", "other-entities:14.00 prepaid:-14.00")
	moved.wantBooks("old", "2028-02", "bad-debt:6.00 cash:80.00 deferred-revenue:-56.00 other-entities:-14.00 "+
		"recurring:-72.00 revenue:56.00 tax-included:12.00 tax-payable:-12.00")
	resold.wantBooks("agency", "2028-02", "cash:54.00 debit-notes:-6.00 deferred-revenue:-27.00 manual-charges:-12.00 "+
		"recurring:-36.00 revenue:27.00 tax-included:9.00 tax-payable:-9.00")
	resold.rentsFrom("agency")
	named("bundled").takesItsSharesTo("reseller")
	named("shared").wantSharesByVersion()
	sellTwoVersionsOnOneDay(named("kiosk"), named("shop"))
	s.verify()
}

// takesItsSharesTo sells a bundle of 40.00 without tax, with a bonus of 5.00. A partner gets 80 % of its television.
func (c *customer) takesItsSharesTo(entity string) {
	before := c.trialBalanceOf("?entity=old&from=2028-02-01")
	c.site.post("/v1/entities", object{"id": entity, "name": entity, "regions": []string{}})
	c.site.post("/v1/offerings", feePlan("bundle", `{name: fee, tax: ZERO, price: 40, every: day, parts: [
  {name: internet, service: internet, percent: 75%},
  {name: television, service: tv, percent: 25%, shares: [{partner: cinema, percent: 80%}]}]}`)+
		"services: [tv]\nallowances: [{name: bonus, unit: money, amount: 5, priority: -1}]\n")
	c.open("bundle")
	c.do("/v1/accounts/"+c.id+"/billing-profile", object{"entity": entity}, nil)
	after := c.trialBalanceOf("?entity=old&from=2028-02-01")
	sold := c.trialBalanceOf("?entity=" + entity + "&from=2028-02-01")
	for account, want := range map[string]string{"income/recurring": "0.00", "income/bundles/internet": "-30.00",
		"income/bundles/tv": "-2.00", "liability/partner": "-8.00", "expense/allowance": "5.00"} {
		c.want("the seller's "+account, sold["EUR "+account], want)
		c.want("the change of the region's "+account, after["EUR "+account]-before["EUR "+account], "0.00")
	}
}

// rentsFrom wants an unpaid deposit among the receivables of the billing profile's entity.
func (c *customer) rentsFrom(entity string) {
	c.post("/v1/accounts/"+c.id+"/billing-profile", object{"entity": entity}, nil)
	c.post("/v1/equipment", object{"serials": []string{"SN1001"}, "model": "router", "deposit": "150.00"}, nil)
	c.do("/v1/equipment-rentals", object{"serial": "SN1001", "subscription": c.id}, nil)
	var owed struct{ Items []struct{ Total amount } }
	c.get("/v1/books/receivables?entity="+entity, &owed)
	c.want("the receivables of "+entity, owed.Items, "[{150.00}]")
}

func (c *customer) moveToOtherRegion() {
	c.do("/v1/orders", object{"subscription": c.id, "action": "move", "to": otherRegion}, nil)
	c.site.advance(object{"by": "20minutes"})
	var service struct{ Home string }
	c.get("/v1/subscriptions/"+c.id, &service)
	c.want("the region of "+c.id, service.Home, otherRegion)
}
