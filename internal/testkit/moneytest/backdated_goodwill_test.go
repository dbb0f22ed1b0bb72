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
	c.wantMoney("10.00", "0.00")
	w.verify()
}

// Each customer has 100.00 left of an earlier payment, is charged 24.00 from 11 April, and gets goodwill of 20.00 before
// or after that. A refund of 18.00 or a credit note of 24.00 follows.
func TestGoodwillThatPaidAChargeComesBackAsGoodwill(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.post("/v1/offerings", outagePlan("refundable", monthlyFee+", cancel: unused"))
	cases := []struct {
		id               string
		before, note     bool
		balance, payable string
		*customer
	}{
		{id: "refund", before: true, balance: "114.00", payable: "100.00"},
		{id: "note", before: true, note: true, balance: "120.00", payable: "100.00"},
		{id: "later-refund", balance: "114.00", payable: "94.00"},
		{id: "later-note", note: true, balance: "120.00", payable: "100.00"},
	}
	for i := range cases {
		x := &cases[i]
		x.customer = &customer{client: w.client(), site: w.sandbox, t: t, id: x.id}
		x.post("/v1/customers", object{"id": x.id, "kind": "individual", "name": x.id}, nil)
		x.post("/v1/accounts", object{"id": x.id, "customer": x.id, "currency": "EUR"}, nil)
		x.post("/v1/accounts/"+x.id+"/credit-limit", object{"amount": "1000"}, nil)
		x.pay("136.00", "")
		x.adjust("manual_charge", "36.00")
		if x.before {
			x.adjust("manual_credit", "20.00")
		}
	}
	w.moveTo(april(11, 12, 0))
	services := map[string]string{}
	for _, x := range cases {
		var made struct{ Subscription string }
		x.do("/v1/service-changes", object{"process": "new_connection", "customer": x.id, "account": x.id,
			"region": mainRegion, "offering": "refundable", "login": x.id, "password": "secret"}, &made)
		services[x.id] = made.Subscription
	}
	w.moveTo(april(15, 12, 0))
	for _, x := range cases {
		if !x.before {
			x.adjust("manual_credit", "20.00")
		}
		if x.note {
			x.bill()
			invoice := x.newest("invoice").ID
			x.post("/v1/invoices/"+invoice+"/credit-notes", object{"reason": "a slip", "lines": []object{{"line": 1}}}, nil)
		} else {
			x.do("/v1/service-changes", object{"process": "termination", "subscription": services[x.id], "reason": "moving"}, nil)
		}
		x.wantMoney(x.balance, x.payable)
	}
	w.verify()
}

// Goodwill of 50.00 exceeds May's fee of 36.00, so May's bill is a credit note. The fee can still be given back: for ten
// days of outage, after an end in April, by a clerk, or by the region for the 27 days after 4 May.
func TestAFeeOnACreditNoteCanBeGivenBack(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	w.post("/v1/offerings", outagePlan("refundable", monthlyFee+", cancel: unused"))
	all := map[string]*customer{}
	for _, id := range []string{"outage", "ended", "clerk", "refund"} {
		c := &customer{client: w.client(), site: w.sandbox, t: t, id: id}
		c.open("refundable")
		c.bill()
		c.pay((-c.balance(id)).String(), "")
		c.adjust("manual_credit", "50.00")
		all[id] = c
	}
	w.moveTo(april(34, 12, 0))
	bills := map[string]string{}
	for id, c := range all {
		c.try("/v1/accounts/"+id+"/invoices", object{}, nil)
		c.want("May's bill", c.credited(), "[14.00]")
		bills[id] = c.newest("credit_note").ID
	}
	all["ended"].changeService(object{"process": "termination", "reason": "moving", "date": "2028-04-30"})
	all["refund"].changeService(object{"process": "termination", "reason": "moving"})
	line := object{"reason": "a slip", "lines": []object{{"line": 1}}}
	all["clerk"].do("/v1/invoices/"+bills["clerk"]+"/credit-notes", line, nil)
	again := all["clerk"].try("/v1/invoices/"+bills["clerk"]+"/credit-notes", line, nil)
	all["clerk"].want("a second credit of the fee is accepted", again, "false")
	w.moveTo(april(46, 12, 0))
	all["outage"].lose(april(35, 0, 0), april(45, 0, 0))
	for id, balance := range map[string]string{"outage": "25.61", "ended": "50.00", "clerk": "50.00", "refund": "45.35"} {
		all[id].wantMoney(balance, "0.00")
	}
	w.verify()
}
