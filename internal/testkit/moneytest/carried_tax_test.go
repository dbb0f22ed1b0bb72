package moneytest

import (
	"fmt"
	"strings"
)

func (c *customer) planOrder(offering string) object {
	return object{"subscription": c.id, "action": "change_offering", "offering": offering}
}

// wantChangeRefused wants an order and both previews to refuse an immediate plan change.
func (c *customer) wantChangeRefused(offering, words string) {
	c.t.Helper()
	c.wantRefused("/v1/orders", c.planOrder(offering), words)
	c.wantRefused("/v1/service-changes/preview",
		object{"subscription": c.id, "process": "plan_change", "offering": offering, "date": "now"}, words)
	c.get("/v1/subscriptions/"+c.id+"/order-preview?offering="+offering, nil)
	if !strings.Contains(fmt.Sprint(c.err), words) {
		c.t.Errorf("the order preview of %s: %v, want a refusal with %q", c.id, c.err, words)
	}
	c.err = nil
}

// carriedTaxCases change between net prices and prices with tax. "net-kept" and "net-20th" cost 59.50 with tax, and are
// not refundable.
func carriedTaxCases() []workedCase {
	const why = "between a net price and a price with tax"
	changedOnThe20th := func(c *customer) {
		c.bill()
		invoice := c.newest("invoice")
		c.want("seven days of the new plan, and their tax", []amount{invoice.Total, invoice.Tax}, "[26.87 4.29]")
	}
	return []workedCase{
		{name: "net price, a dearer plan with tax", offering: "net-20th", today: func(c *customer) {
			c.pay("59.50", "")
			c.wantChangeRefused("gross", why)
			c.changeService(object{"process": "plan_change", "offering": "gross"})
			c.want("the changes that wait", c.openOrders(c.id), "1")
			c.wantMoney("0.00", "0.00")
		}, later: changedOnThe20th},
		{name: "net price, an order for the end of the period", offering: "net-20th", today: func(c *customer) {
			c.pay("59.50", "")
			order := c.planOrder("gross")
			order["not_before"] = "2028-01-20T00:00:00Z" // the old plan would be renewed first
			c.wantRefused("/v1/orders", order, why)
			var shown struct{ At string }
			c.post("/v1/service-changes/preview", object{"subscription": c.id, "process": "plan_change", "offering": "gross"}, &shown)
			order["not_before"] = shown.At
			c.do("/v1/orders", order, nil)
			c.get("/v1/subscriptions/"+c.id+"/order-preview?offering=arrears&at=2028-01-22T12:00:00Z", nil) // it follows that order
		}, later: changedOnThe20th},
		{name: "net price, refunded, a plan with tax", offering: "net", today: func(c *customer) {
			c.do("/v1/orders", c.planOrder("gross"), nil)
			c.want("the balance", c.balance(c.id), "-119.00")
		}},
		{name: "net price, runs on under a plan with tax", offering: "net-kept", today: func(c *customer) {
			c.do("/v1/orders", c.planOrder("small"), nil)
			c.wantChangeRefused("gross", why)
			c.do("/v1/orders", c.planOrder("net"), nil)
			c.bill()
			c.want("one month of the dearer net price", c.balance(c.id), "-119.00")
		}},
		{name: "net price in arrears, a plan without fees", offering: "net-arrears", unbilled: true, today: func(c *customer) {
			c.post("/v1/offerings", feePlan("no-fees", "")+"usage: [{name: messages, unit: events, tax: STD, rates: [{price: 1}]}]\n", nil)
			c.do("/v1/orders", c.planOrder("no-fees"), nil)
			c.wantChangeRefused("gross", why)
		}},
	}
}
