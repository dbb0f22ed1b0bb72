package moneytest

import "testing"

// Twenty days at 1.20 are paid with the customer's money, because the goodwill came after their start.
func TestABackdatedFeeSpendsNoLaterGoodwill(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	timely := &customer{client: w.client(), site: w.sandbox, t: t, id: "timely"}
	late := &customer{client: w.client(), site: w.sandbox, t: t, id: "late"}
	start := func(c *customer, date string) {
		c.do("/v1/service-changes", object{"process": "new_connection", "customer": c.id, "account": c.id,
			"region": mainRegion, "offering": "home", "login": c.id, "password": "secret", "date": date}, nil)
	}
	for _, c := range []*customer{timely, late} {
		c.post("/v1/customers", object{"id": c.id, "kind": "individual", "name": c.id}, nil)
		c.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": "EUR"}, nil)
		c.post("/v1/accounts/"+c.id+"/credit-limit", object{"amount": "1000"}, nil)
		c.pay("100.00", "")
	}
	w.moveTo(april(11, 12, 0))
	start(timely, "")
	w.moveTo(april(13, 12, 0))
	timely.adjust("manual_credit", "10.00")
	late.adjust("manual_credit", "10.00")
	start(late, "2028-04-11")
	timely.wantMoney("86.00", "76.00")
	late.wantMoney("86.00", "76.00")
}

// May's invoice has its fee of 36.00, less goodwill of 10.00. The service turns out to have ended in April.
func TestABackdatedEndLeavesTheGoodwillOfItsInvoice(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	c := &customer{client: w.client(), site: w.sandbox, t: t, id: "late"}
	c.open("home")
	c.bill()
	c.pay((-c.balance(c.id)).String(), "")
	c.adjust("manual_credit", "10.00")
	w.moveTo(april(33, 12, 0))
	c.try("/v1/accounts/late/invoices", object{}, nil)
	c.want("May's invoice", c.newest("invoice").Total, "26.00")
	c.changeService(object{"process": "termination", "reason": "moving", "date": "2028-04-30"})
	c.want("the balance", c.balance(c.id), "10.00")
	w.verify()
}
