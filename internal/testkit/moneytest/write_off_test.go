package moneytest

import (
	"testing"

	"meridian/internal/web/webtest"
)

// A fixed limit of 100.00 covers April's fee of 60.00, and May's stops the service.
func TestAWriteOffLeavesAServiceOverItsLimitOff(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, april(1, 6, 0))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	s.post("/v1/offerings", outagePlan("home", "price: 60.00, every: month"))
	all := s.subscribers("home", "invoice account")
	for id := range all {
		s.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "100", "kind": "fixed"})
	}
	s.advance(object{"to": "2028-05-03"})
	for id, c := range all {
		c.want("over the limit", []any{c.state(), c.balance(id)}, "[[{unpaid}] -120.00]")
		if id == "invoice" {
			c.bill()
			c.do("/v1/invoices/"+c.invoice.ID+"/write-off", object{"reason": "hopeless"}, nil)
		} else {
			c.adjust("write_off", "120.00")
			c.bill()
		}
	}
	s.advance(object{"to": "2028-07-03"})
	for id, c := range all {
		c.want("two months after the write-off", []any{c.state(), c.balance(id)}, "[[{suspended}] 0.00]")
		c.pay("10.00", "")
		c.want("after a payment", c.state(), "[{active}]")
	}
	s.wantNoWrongFees()
	s.verify()
}

// The limit is still used up after a write-off of 5.00, so nothing but the limit keeps the service off.
func TestASmallWriteOffSuspendsNothing(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, april(1, 6, 0))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	s.post("/v1/offerings", outagePlan("home", "price: 60.00, every: month"))
	c := s.subscribers("home", "small")["small"]
	s.post("/v1/accounts/small/credit-limit", object{"amount": "100", "kind": "fixed"})
	s.advance(object{"to": "2028-05-03"})
	c.adjust("write_off", "5.00")
	c.want("after the write-off", []any{c.state(), c.balance(c.id)}, "[[{unpaid}] -115.00]")
	c.do("/v1/accounts/small/credit-limit", object{"amount": "200", "kind": "fixed"}, nil)
	c.want("under a higher limit", c.state(), "[{active}]")
	s.verify()
}

func TestTheWriteOffFormLeadsToTheTermination(t *testing.T) {
	t.Parallel()
	const password = "a long enough password"
	s := newSandbox(t, april(1, 6, 0))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	s.post("/v1/offerings", outagePlan("home", "price: 60.00, every: month"))
	s.post("/v1/users", object{"login": "olga", "role": "admin"})
	s.post("/v1/users/olga/sign-in/password", object{"password": password})
	c := s.subscribers("home", "debtor")["debtor"]
	s.post("/v1/accounts/debtor/credit-limit", object{"amount": "100", "kind": "fixed"})
	s.advance(object{"to": "2028-05-03"})
	c.bill()
	b := webtest.New(t, c.url)
	b.Open("/console/sign-in")
	b.Fill("Login", "olga")
	b.Fill("Password", password)
	b.Click("Sign in")
	b.Open("/console/invoices/" + c.invoice.ID + "/write-off")
	b.Fill("Reason", "hopeless")
	b.Click("Continue")
	b.See("stays off until the customer pays something", "On the next page you can terminate it.")
	b.Click("Write off")
	b.See("The amount was written off.")
	c.want("the next page", b.Path(), "/console/customers/debtor/terminate?service=debtor")
	b.Check("after-a-write-off")
}
